package io.quorate.replica.digest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.digest.ScrubScan;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

class ScrubberTest {

    private static final int ROW_BYTES = 1 << 20;
    private static final int ROWS = 8;
    private static final int TICK_NANOS = 5_000_000;

    @Test
    void waitsForItsTurnAndThenPassesItOn() {
        var state = new KeyValueMachine(new MemoryStore(), 0);
        state.apply(List.of(Entry.noOp(1, 1)));
        Queue<ScrubScan> asked = new ArrayDeque<>();
        DigestLimits limits = DigestLimits.defaults(ROW_BYTES);
        BudgetShare other = BudgetShare.of(1);
        var scrub =
                new Scrubber(
                        state,
                        (scan, _) -> asked.add(scan),
                        limits,
                        limits.newScrubRate(),
                        other.newShare(),
                        _ -> {});
        other.hold(1);
        scrub.tick(0);
        assertEquals(0, asked.size());
        other.hold(0);
        scrub.tick(1);
        assertEquals(0, other.capacity());
        scrub.read(2, asked.remove(), ScrubReads.Progress.CLOSED);
        assertEquals(1, other.capacity());
    }

    /** Its view would keep the space of removed rows for as long as it reads. */
    @Test
    void pausesWhileTheDiskIsFull() {
        var state = new KeyValueMachine(new MemoryStore(), 0);
        state.apply(List.of(Entry.noOp(1, 1)));
        Queue<ScrubScan> asked = new ArrayDeque<>();
        DigestLimits limits = DigestLimits.defaults(ROW_BYTES);
        var scrub =
                new Scrubber(
                        state,
                        (scan, _) -> asked.add(scan),
                        limits,
                        limits.newScrubRate(),
                        BudgetShare.of(1),
                        _ -> {});
        scrub.tick(0);
        scrub.pause();
        scrub.read(1, asked.remove(), ScrubReads.Progress.MORE);
        scrub.tick(2);
        assertEquals(0, asked.size());
        scrub.resume();
        scrub.tick(3);
        assertEquals(1, asked.size());
    }

    /** A row is read whole, however much larger it is than a step. */
    @Test
    void readsLargeRowsNoFasterThanSmallOnes() {
        var state = new KeyValueMachine(new MemoryStore());
        for (int i = 1; i <= ROWS; i++) {
            var put = new Command.Put(1, Bytes.utf8("k" + i), Bytes.wrap(new byte[ROW_BYTES]));
            state.apply(List.of(Entry.command(1, i, CommandCodec.encode(put))));
        }
        Queue<ScrubScan> asked = new ArrayDeque<>();
        List<DigestEvent.Scrubbed> ended = new ArrayList<>();
        var aRowASecond = new DigestLimits(Long.MAX_VALUE, ROW_BYTES, 0);
        var scrub =
                new Scrubber(
                        state,
                        (scan, _) -> asked.add(scan),
                        aRowASecond,
                        aRowASecond.newScrubRate(),
                        BudgetShare.of(1),
                        ended::add);
        for (long now = 0; ended.isEmpty(); now += TICK_NANOS) {
            scrub.tick(now);
            if (asked.isEmpty()) continue;
            ScrubScan scan = asked.poll();
            boolean hasMore = scan.readMore(1);
            scrub.read(now, scan, hasMore ? ScrubReads.Progress.MORE : ScrubReads.Progress.OVER);
        }
        assertEquals(DigestEvent.Result.INTACT, ended.getFirst().result());
        long seconds = ended.getFirst().nanos() / 1_000_000_000L;
        assertTrue(seconds >= ROWS - 1, "took " + seconds + " s");
    }
}
