package io.quorate.replica.history;

import io.quorate.core.Alarm;
import io.quorate.core.Timed;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.PurgeRows.PurgePage;
import io.quorate.core.state.mvcc.PurgeRows.PurgeRange;
import io.quorate.core.state.row.ChangeId;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Purges the rows of compacted history step by step. It reads a page off the event loop, deletes
 * its rows on the loop in a small batch, and then pauses for other work. After a crash or a
 * snapshot install, it restarts at the oldest remaining change, so it misses nothing.
 *
 * <p>Owned by the replica's loop.
 */
public final class HistoryPurger implements Timed {

    private final KeyValueMachine state;
    private final Consumer<PurgePageRequest> reads;
    private final HistoryLimits limits;

    private long removed;
    private ChangeId rangeBegin = ChangeId.first(0);
    private ChangeId next = ChangeId.first(0);
    private int rangeRows;
    private boolean isReading;
    private long notBeforeNanos = Long.MIN_VALUE;
    private long rows;

    /** Whether a snapshot was installed since the last page was requested. */
    private boolean isPageStale;

    /** {@code reads} must read a page off the event loop, and pass it to {@link #onPageRead}. */
    public HistoryPurger(
            KeyValueMachine state, Consumer<PurgePageRequest> reads, HistoryLimits limits) {
        this.state = state;
        this.reads = reads;
        this.limits = limits;
    }

    public HistoryStatus status() {
        return new HistoryStatus(state.compactedRevision(), removed, rows);
    }

    /** Starts reading the next page to purge, if one is due. */
    @Override
    public void tick(long nowNanos) {
        if (!hasWork() || nowNanos < notBeforeNanos) return;
        isReading = true;
        isPageStale = false;
        notBeforeNanos = nowNanos + limits.pageNanos();
        reads.accept(
                new PurgePageRequest(
                        state.view().backTo(state.keptRevision()), next, limits.pageRows()));
    }

    @Override
    public void arm(Alarm alarm) {
        if (!hasWork()) return;
        alarm.at(Math.max(notBeforeNanos, alarm.nowNanos()));
    }

    private boolean hasWork() {
        return !isReading && removed < state.keptRevision();
    }

    /** Deletes a page of old rows, unless a snapshot was installed after the page was read. */
    public void onPageRead(Optional<PurgePage> read) {
        isReading = false;
        if (isPageStale || read.isEmpty()) return;
        PurgePage page = read.get();
        if (!state.purge(page)) return;
        next = page.next();
        rangeRows += page.rows();
        boolean isLast = page.rows() < limits.pageRows();
        if (rangeRows < limits.rangeRows() && !isLast) return;
        if (rangeRows > 0 && !state.purge(new PurgeRange(rangeBegin, next))) return;
        rows += rangeRows;
        rangeRows = 0;
        rangeBegin = next;
        removed = next.revision();
    }

    /** Restarts the purge after a snapshot install: the new state may have other rows to remove. */
    public void installed() {
        isPageStale = true;
        removed = 0;
        rangeRows = 0;
        rangeBegin = ChangeId.first(0);
        next = ChangeId.first(0);
    }
}
