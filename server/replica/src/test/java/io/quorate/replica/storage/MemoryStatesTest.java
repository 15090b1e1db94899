package io.quorate.replica.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The in-memory fake keeps the contract. */
class MemoryStatesTest extends StatesContract {

    private final Map<String, MemoryStates> all = new TreeMap<>();

    @Override
    protected States states(String name) {
        MemoryStates states = all.computeIfAbsent(name, _ -> new MemoryStates(7));
        return new States(states, states);
    }

    /** A member that gets a second snapshot has most of it in the first. */
    @Test
    void filesThatTheLiveStateHasAreNotRequested() throws Exception {
        try (StateDirectories from = open("from");
                StateDirectories to = open("to")) {
            var donor = new SourceState(from).puts("a", 50);
            Manifest first = from.takeSnapshot().orElseThrow();
            donor.sendTo(first, to);
            assertEquals(Optional.empty(), to.finish(first.id()));
            to.install(first.id());
            to.retire();
            assertEquals(first.files().stream().map(SnapshotFile::bytes).toList(), to.begin(first));

            donor.puts("b", 5);
            Manifest second = from.takeSnapshot().orElseThrow();
            List<Long> held = to.begin(second);
            for (int i = 0; i < held.size(); i++) {
                SnapshotFile file = second.files().get(i);
                boolean isCommon = first.files().contains(file);
                assertEquals(isCommon ? file.bytes() : 0, held.get(i), file.name());
            }
            donor.sendTo(second, to);
            assertEquals(Optional.empty(), to.finish(second.id()));
            var state = new KeyValueMachine(to.install(second.id()));
            assertEquals(Optional.of(Bytes.utf8("b value 4")), SourceState.get(state, "b4"));
        }
    }
}
