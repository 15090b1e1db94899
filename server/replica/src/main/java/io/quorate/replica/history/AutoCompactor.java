package io.quorate.replica.history;

import io.quorate.core.command.Command;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.RevisionTimeMarks;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Automatic compaction: decides when a leader compacts history by age or by number of revisions.
 * The ages are in the replicated state, so a new leader continues where the last one stopped. A
 * compaction is an ordinary command in the log.
 */
public final class AutoCompactor {

    /**
     * How often per retention period the current revision and its time are recorded. Compaction by
     * age stops only at a recorded revision, so history may be kept 1/32 of a period longer.
     */
    private static final int MARKS = 32;

    private static final long INTERVAL_NANOS_MIN = 1_000_000_000L;

    private final KeyValueMachine state;
    private final HistoryRetention retention;
    private Optional<Long> lastNanos = Optional.empty();

    public AutoCompactor(KeyValueMachine state, HistoryRetention retention) {
        this.state = state;
        this.retention = retention;
    }

    /**
     * The compaction command to propose, if one is due. {@code logNanos} is the replicated clock's
     * value, if this node leads and knows it.
     */
    public Optional<Command> due(long nowNanos, OptionalLong logNanos) {
        if (logNanos.isEmpty() || state.loading().isPresent()) return Optional.empty();
        if (lastNanos.isPresent() && nowNanos - lastNanos.get() < INTERVAL_NANOS_MIN) {
            return Optional.empty();
        }
        Optional<Command> due =
                switch (retention) {
                    case HistoryRetention.Forever _ -> Optional.empty();
                    case HistoryRetention.ByRevisions(long revisions) -> byRevisions(revisions);
                    case HistoryRetention.ByAge(long nanos) -> byAge(nanos, logNanos.getAsLong());
                };
        if (due.isPresent()) lastNanos = Optional.of(nowNanos);
        return due;
    }

    private Optional<Command> byRevisions(long revisions) {
        long floor = state.jumps().before(state.revision(), revisions);
        return floor > state.compactedRevision()
                ? Optional.of(new Command.Compact(floor))
                : Optional.empty();
    }

    /**
     * Returns the command that compacts history by age, if one is due. It is due when some history
     * has expired. It is also due when new revisions have no recorded time, because the command
     * records the time of the current revision. That time later gives the revision's age.
     */
    private Optional<Command> byAge(long nanos, long now) {
        RevisionTimeMarks marks = state.historyMarks();
        boolean isOld = isPast(marks.oldest(), now - nanos);
        boolean isSpaced = marks.newest().isEmpty() || isPast(marks.newest(), now - nanos / MARKS);
        boolean wantsMark = marks.hasUnmarkedRevision() && isSpaced;
        return isOld || wantsMark ? Optional.of(new Command.CompactOlder(nanos)) : Optional.empty();
    }

    private static boolean isPast(OptionalLong mark, long nanos) {
        return mark.isPresent() && mark.getAsLong() <= nanos;
    }
}
