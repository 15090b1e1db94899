package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.adapter.file.FileStateDisk;
import io.quorate.adapter.rocks.RocksLimits;
import io.quorate.adapter.rocks.RocksStores;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateKind;
import io.quorate.replica.storage.StatesContract;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** RocksDB and the file system keep the contract together, as a node has them. */
class RocksStatesTest extends StatesContract {

    @TempDir Path directory;

    @Override
    protected States states(String name) throws IOException {
        Path path = directory.resolve(name);
        return new States(FileStateDisk.open(path), new RocksStores(path, RocksLimits.DEFAULT));
    }

    /** RocksDB makes a manifest first, and then the file that names it. */
    @Test
    void aNodeThatWasKilledInItsVeryFirstStartBeginsAgain() throws IOException {
        Path first = directory.resolve("new/state-0000000000000001");
        Files.createDirectories(first);
        Files.write(first.resolve("MANIFEST-000001"), new byte[10]);
        States states = states("new");
        try (StateDirectories shelf =
                StateDirectories.open(states.disk(), states.stores(), StateKind.KEY_VALUE)) {
            assertEquals(0, shelf.durableApplied().index());
        }
    }
}
