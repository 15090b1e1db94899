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
     * How many time marks (pairs of a time and the newest revision then) are recorded per retention
     * period. History may be kept one mark interval longer than requested.
     */
    private static final int MARKS = 32;

    /** The least time between two compaction commands. */
    private static final long INTERVAL_NANOS_MIN = 1_000_000_000L;

    private final KeyValueMachine state;
    private final HistoryRetention retention;
    private Optional<Long> lastNanos = Optional.empty();

    public AutoCompactor(KeyValueMachine state, HistoryRetention retention) {
        this.state = state;
        this.retention = retention;
    }

    /**
     * The command to propose, if one is due.
     *
     * @param logNanos the time of the log, if this node leads and knows it
     */
    public Optional<Command> due(long nowNanos, OptionalLong logNanos) {
        if (logNanos.isEmpty()) return Optional.empty();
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
     * The compaction by age, if due: when some history has expired, or when there are new revisions
     * and the last time mark (a revision with its time) is old.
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
