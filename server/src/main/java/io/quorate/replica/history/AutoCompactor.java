package io.quorate.replica.history;

import io.quorate.core.command.Command;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.RevisionTimeMarks;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Automatic compaction: decides when a leader compacts history because of its age or length. The
 * ages are known from the state, so a new leader continues in the same way. The compaction is a
 * command like any other.
 */
public final class AutoCompactor {

    /**
     * How many marks there are within the retention time. History may get older than requested by
     * this part of the time.
     */
    private static final int MARKS = 32;

    /** The least time between two such commands. */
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
     * A command is due if some history is old enough, or if there are new revisions and the last
     * mark is old enough.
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
