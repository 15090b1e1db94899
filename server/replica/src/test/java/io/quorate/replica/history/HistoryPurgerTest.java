package io.quorate.replica.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.PurgeRows.PurgePage;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.store.MemoryStore;
import io.quorate.replica.Idle;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

class HistoryPurgerTest {

    private static final int PAGE_ROWS = 10;
    private static final long PAGE_NANOS = 1_000;
    private static final int RANGE_ROWS = 30;
    private static final HistoryLimits LIMITS =
            new HistoryLimits(new HistoryRetention.Forever(), PAGE_ROWS, PAGE_NANOS, RANGE_ROWS);

    private final MemoryStore store = new MemoryStore();
    private final KeyValueMachine state = new KeyValueMachine(store);
    private final ArrayDeque<PurgePageRequest> asked = new ArrayDeque<>();
    private HistoryPurger removal = new HistoryPurger(state, asked::add, LIMITS);
    private long now;

    @Test
    void nothingIsReadWhileNothingIsCompacted() {
        puts(100);
        removal.tick(now);
        assertEquals(0, asked.size());
        assertEquals(Idle.HISTORY, removal.status());
    }

    @Test
    void onePageIsUnderWayAtATimeAndTheNextWaits() {
        puts(100);
        apply(new Command.Compact(95));
        removal.tick(now);
        removal.tick(now + PAGE_NANOS);
        assertEquals(1, asked.size());
        removal.onPageRead(asked.poll().read());
        removal.tick(now + PAGE_NANOS - 1);
        assertEquals(0, asked.size());
        removal.tick(now + PAGE_NANOS);
        assertEquals(1, asked.size());
        asked.poll().view().close();
    }

    @Test
    void compactedHistoryIsPurgedRangeByRange() {
        puts(100);
        apply(new Command.Compact(95));
        run(2);
        assertEquals(new HistoryStatus(95, 0, 0), removal.status());
        assertEquals(94, left());
        run(1);
        assertEquals(new HistoryStatus(95, 31, 30), removal.status());
        assertEquals(64, left());
        run(100);
        assertEquals(new HistoryStatus(95, 95, 94), removal.status());
        assertEquals(0, left());
        removal.tick(now);
        assertEquals(0, asked.size());
    }

    @Test
    void aFloorThatMovesMeanwhileIsReachedToo() {
        puts(60);
        apply(new Command.Compact(20));
        run(1);
        apply(new Command.Compact(45));
        run(100);
        assertEquals(new HistoryStatus(45, 45, 44), removal.status());
        apply(new Command.Compact(60));
        run(100);
        assertEquals(new HistoryStatus(60, 60, 59), removal.status());
        assertEquals(0, left());
    }

    @Test
    void aStalledStoreIsRetried() {
        puts(60);
        apply(new Command.Compact(60));
        run(2);
        store.stall(true);
        run(5);
        assertEquals(59, left());
        store.stall(false);
        run(100);
        assertEquals(0, left());
        assertEquals(60, removal.status().removed());
    }

    @Test
    void whatACrashLeavesOverIsRemovedAfterIt() {
        puts(100);
        apply(new Command.Compact(95));
        assertTrue(store.flush());
        run(4);
        store.crash();
        assertEquals(94, left());
        state.switchStore(store);
        removal = new HistoryPurger(state, asked::add, LIMITS);
        run(100);
        assertEquals(0, left());
        assertEquals(95, removal.status().removed());
    }

    @Test
    void aPageOfAStateThatWasReplacedIsDropped() {
        puts(100);
        apply(new Command.Compact(95));
        run(3);
        removal.tick(now);
        Optional<PurgePage> late = asked.poll().read();
        removal.installed();
        assertEquals(0, removal.status().removed());
        removal.onPageRead(late);
        assertEquals(64, left());
        run(100);
        assertEquals(0, left());
    }

    @Test
    void anInstalledStateIsWalkedFromItsBeginning() {
        puts(100);
        apply(new Command.Compact(95));
        assertTrue(store.flush());
        run(100);
        store.crash();
        state.switchStore(store);
        removal.installed();
        assertEquals(94, left());
        run(100);
        assertEquals(0, left());
    }

    @Test
    void aStoreThatWasClosedUnderAPageIsNoHarm() {
        puts(20);
        apply(new Command.Compact(20));
        removal.tick(now);
        PurgePageRequest work = asked.poll();
        store.close();
        removal.onPageRead(work.read());
        assertEquals(0, removal.status().removed());
    }

    /** So many pages, if there are as many. */
    private void run(int pages) {
        for (int i = 0; i < pages; i++) {
            removal.tick(now);
            now += PAGE_NANOS;
            if (!asked.isEmpty()) removal.onPageRead(asked.poll().read());
        }
    }

    private int left() {
        try (KeyValueView view = state.view()) {
            return view.purgePage(ChangeId.first(0), Integer.MAX_VALUE).rows();
        }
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
