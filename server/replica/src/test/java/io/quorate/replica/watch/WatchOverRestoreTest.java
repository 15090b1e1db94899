package io.quorate.replica.watch;

import static io.quorate.replica.watch.WatchedMachine.key;
import static io.quorate.replica.watch.WatchedMachine.put;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/**
 * A cluster was saved at revision 2 and went on; another was restored, and its clients come to it
 * with what they have seen. After etcd-io/etcd#1225.
 */
class WatchOverRestoreTest {

    private static final long SELDOM = 60_000_000_000L;
    private static final long SAVED = 2;

    private final WatchedMachine machine = new WatchedMachine(WatchLimits.defaults());
    private long restored;

    @BeforeEach
    void restore() {
        machine.apply(put("a", "1"), put("a", "2"));
        assertTrue(machine.state.beginEpoch(0, Members.NONE, 0));
        restored = machine.state.revision();
        var next = CommandCodec.encode(put("a", "new"));
        var entry = Entry.command(1, machine.state.applied().index() + 1, next);
        assertTrue(machine.state.apply(List.of(entry)).isPresent());
    }

    @Test
    void aWatcherAheadOfTheBackupIsRefused() {
        for (long from : new long[] {SAVED + 2, SAVED + 1_000, restored - 1}) {
            RecordingSink sink = RecordingSink.endless();
            assertEquals(Optional.empty(), machine.hub.open(key("a"), from, SELDOM, sink));
            assertEquals(Optional.of(new WatchEnd.Compacted(from, restored)), sink.end());
        }
    }

    @Test
    void aWatcherWithinTheBackupResumes() {
        for (long from : new long[] {1, SAVED, SAVED + 1, restored}) {
            RecordingSink sink = RecordingSink.endless();
            machine.hub.open(key("a"), from, SELDOM, sink);
            machine.settle();
            assertEquals(Optional.empty(), sink.end());
            assertEquals(machine.all(key("a"), from), sink.events());
            assertEquals(restored + 1, sink.events().getLast().change().revision());
        }
    }
}
