package io.quorate.replica.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

class AutoCompactorTest {

    private static final long SECOND = 1_000_000_000;
    private static final long HOUR = 3_600 * SECOND;

    private final KeyValueMachine state = new KeyValueMachine(new MemoryStore());

    @Test
    void unlimitedRetentionNeverCompacts() {
        var keeping = new AutoCompactor(state, new HistoryRetention.Forever());
        puts(1_000);
        assertEquals(Optional.empty(), keeping.due(0, OptionalLong.of(1_000 * HOUR)));
    }

    @Test
    void onlyALeaderThatKnowsTheLogTimeCompacts() {
        var keeping = new AutoCompactor(state, new HistoryRetention.ByRevisions(10));
        puts(1_000);
        assertEquals(Optional.empty(), keeping.due(0, OptionalLong.empty()));
    }

    @Test
    void soManyRevisionsAreKeptBeforeTheNewest() {
        var keeping = new AutoCompactor(state, new HistoryRetention.ByRevisions(10));
        puts(10);
        assertEquals(Optional.empty(), due(keeping, 0));
        puts(5);
        assertEquals(Optional.of(new Command.Compact(5)), due(keeping, SECOND));
        apply(new Command.Compact(5));
        assertEquals(Optional.empty(), due(keeping, 2 * SECOND));
    }

    @Test
    void theLogIsWrittenToOnceInASecondAtMost() {
        var keeping = new AutoCompactor(state, new HistoryRetention.ByRevisions(10));
        puts(100);
        assertTrue(due(keeping, 5 * SECOND).isPresent());
        assertEquals(Optional.empty(), due(keeping, 6 * SECOND - 1));
        assertTrue(due(keeping, 6 * SECOND).isPresent());
    }

    @Test
    void newRevisionsAreMarkedAtIntervals() {
        var keeping = new AutoCompactor(state, new HistoryRetention.ByAge(32 * HOUR));
        assertEquals(Optional.empty(), due(keeping, 0), "nothing was made");
        puts(1);
        carryOut(keeping, HOUR, 32 * HOUR);
        puts(1);
        assertEquals(Optional.empty(), due(keeping, 2 * HOUR - 1));
        carryOut(keeping, 2 * HOUR, 32 * HOUR);
        assertEquals(Optional.empty(), due(keeping, 4 * HOUR), "nothing is new");
    }

    @Test
    void oldHistoryIsCompactedWithoutNewWrites() {
        var keeping = new AutoCompactor(state, new HistoryRetention.ByAge(32 * HOUR));
        puts(7);
        carryOut(keeping, HOUR, 32 * HOUR);
        assertEquals(Optional.empty(), due(keeping, 33 * HOUR - 1));
        carryOut(keeping, 33 * HOUR, 32 * HOUR);
        assertEquals(7, state.compactedRevision());
        assertEquals(Optional.empty(), due(keeping, 1_000 * HOUR));
    }

    /** A new leader knows no more than what is in the state, and that is enough. */
    @Test
    void anotherLeaderGoesOnWithTheMarksOfTheLast() {
        puts(3);
        carryOut(new AutoCompactor(state, new HistoryRetention.ByAge(HOUR)), HOUR, HOUR);
        var another = new AutoCompactor(state, new HistoryRetention.ByAge(HOUR));
        assertEquals(Optional.empty(), due(another, 2 * HOUR - 1));
        carryOut(another, 2 * HOUR, HOUR);
        assertEquals(3, state.compactedRevision());
    }

    private void carryOut(AutoCompactor keeping, long nanos, long keepNanos) {
        var older = new Command.CompactOlder(keepNanos);
        assertEquals(Optional.of(older), due(keeping, nanos));
        apply(new Command.Clock(nanos));
        apply(older);
    }

    private static Optional<Command> due(AutoCompactor keeping, long nanos) {
        return keeping.due(nanos, OptionalLong.of(nanos));
    }

    private void puts(int count) {
        for (int i = 0; i < count; i++) {
            apply(new Command.Put(1, Bytes.utf8("k"), Bytes.utf8("v")));
        }
    }

    private void apply(Command command) {
        long index = state.applied().index() + 1;
        Entry entry = Entry.command(1, index, CommandCodec.encode(command));
        assertTrue(state.apply(List.of(entry)).isPresent());
    }
}
