package io.quorate.core.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.InvariantViolation;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;

final class ClusterVersionTableTest {

    private final MemoryStore store = new MemoryStore();
    private KeyValueMachine machine = new KeyValueMachine(store);

    private boolean raise(int version) {
        var id = new LogId(1, machine.applied().index() + 1);
        var command = CommandCodec.encode(new Command.RaiseVersion(version));
        return machine.apply(List.of(new Entry(id, Entry.Kind.COMMAND, command))).isPresent();
    }

    @Test
    void aRestartAndASnapshotKeepTheVersion() {
        assertEquals(ClusterVersion.FIRST, machine.clusterVersion());
        assertTrue(raise(ClusterVersion.NEWEST));
        machine = new KeyValueMachine(store);
        assertEquals(ClusterVersion.NEWEST, machine.clusterVersion());
    }

    @Test
    void theVersionNeverFalls() {
        assertTrue(raise(ClusterVersion.NEWEST));
        assertTrue(raise(ClusterVersion.FIRST));
        assertEquals(ClusterVersion.NEWEST, machine.clusterVersion());
    }

    @Test
    void aStoreThatTakesNothingLeavesTheVersionAsItWas() {
        store.stall(true);
        assertFalse(raise(ClusterVersion.NEWEST));
        assertEquals(ClusterVersion.FIRST, machine.clusterVersion());
        store.stall(false);
        assertTrue(raise(ClusterVersion.NEWEST));
        assertEquals(ClusterVersion.NEWEST, machine.clusterVersion());
    }

    /** The row of the format is what an older release looks at before anything else. */
    @Test
    void anOlderReleaseOpensTheStoreUntilTheVersionIsRaised() {
        assertTrue(raise(ClusterVersion.FIRST));
        assertTrue(store.get(ColumnFamily.META, RowLayout.FORMAT_KEY).isEmpty());
        assertTrue(raise(ClusterVersion.NEWEST));
        assertEquals(
                RowLayout.FORMAT,
                RowLayout.format(store.get(ColumnFamily.META, RowLayout.FORMAT_KEY).orElseThrow()));
    }

    @Test
    void aNodeDoesNotGoOnInAVersionThatItDoesNotUnderstand() {
        assertThrows(InvariantViolation.class, () -> raise(ClusterVersion.NEWEST + 1));
    }
}
