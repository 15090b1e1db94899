package io.quorate.core.raft;

import io.quorate.core.Alarm;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.JournalRecord;

import java.util.List;
import java.util.OptionalLong;

/**
 * Keeps a recent commitIndex on the disk. Raft is safe without it (Figure 2), but a server that
 * restarts without a majority could not tell which of its entries it may apply.
 *
 * <p>Nothing waits for commitIndex to be written. A busy server piggybacks it on another write. An
 * idle server writes it once, at the same time as the node's other Raft groups write theirs.
 */
final class CommitIndexRecorder {

    private static final long PERIOD_NANOS = Engine.COMMIT_RECORD_NANOS_MAX / 2;

    private long recorded;

    /**
     * From this time on, the next journal write also records commitIndex. Empty if commitIndex has
     * not changed since it was last recorded.
     */
    private OptionalLong dueNanos = OptionalLong.empty();

    CommitIndexRecorder(long recorded) {
        this.recorded = recorded;
    }

    /** Whether commitIndex has waited so long to be persisted that it needs a write of its own. */
    boolean isOverdue(long nowNanos, long commitIndex) {
        if (commitIndex == recorded) return false;
        if (dueNanos.isEmpty()) dueNanos = OptionalLong.of(nowNanos + PERIOD_NANOS);
        return nowNanos - overdueNanos() >= 0;
    }

    /**
     * If it is time to persist commitIndex, appends a commit record to {@code records}. The commit
     * record goes last, so that the committed entries are written before it.
     */
    void addIfDue(long nowNanos, long commitIndex, List<JournalRecord> records) {
        if (dueNanos.isEmpty() || nowNanos - dueNanos.getAsLong() < 0) return;
        records.add(new JournalRecord.Committed(commitIndex));
        recorded = commitIndex;
        dueNanos = OptionalLong.empty();
    }

    void arm(Alarm alarm) {
        if (dueNanos.isPresent()) alarm.at(overdueNanos());
    }

    private long overdueNanos() {
        return Alarm.nextMultiple(dueNanos.orElseThrow(), PERIOD_NANOS);
    }
}
