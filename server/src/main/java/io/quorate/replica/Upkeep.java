package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.Timed;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.history.Keeping;

/**
 * The commands that a leader proposes by itself: a new cluster version, a compaction of old
 * history, and the time of the log when a lease or another deadline expires. Compactions are in no hurry, so the ticks
 * of the heartbeats are enough for them.
 */
final class Upkeep implements Timed {

    /** The next command follows as soon as an entry is applied. A refused one waits this long. */
    private static final long AGAIN_NANOS = 5_000_000;

    private final KeyValueMachine state;
    private final Proposing writes;
    private final Admission admission;
    private final Raising raising;
    private final Keeping keeping;
    private final Clocking clocking;
    private long tickedNanos;
    private long tickedAtIndex;

    Upkeep(
            KeyValueMachine state,
            Proposing writes,
            Admission admission,
            Raising raising,
            Keeping keeping,
            Clocking clocking) {
        this.state = state;
        this.writes = writes;
        this.admission = admission;
        this.raising = raising;
        this.keeping = keeping;
        this.clocking = clocking;
    }

    @Override
    public void tick(long nowNanos) {
        tickedNanos = nowNanos;
        tickedAtIndex = state.applied().index();
        if (admission.whyNotWrite().isPresent()) return;
        raising.due().ifPresent(command -> writes.gather(command, raising::over));
        keeping.due(nowNanos, clocking.at(nowNanos))
                .map(CommandCodec::encode)
                .ifPresent(command -> writes.gather(command, () -> {}));
        if (clocking.isDue(nowNanos)) writes.gather(clocking.whenDue(nowNanos, writes::own));
    }

    @Override
    public void arm(Alarm alarm) {
        if (admission.whyNotWrite().isPresent()) return;
        long delay = raising.isDue() ? 0 : clocking.nanosUntilDue(alarm.nowNanos());
        boolean wasRefused = delay <= 0 && state.applied().index() == tickedAtIndex;
        if (wasRefused) alarm.at(tickedNanos + AGAIN_NANOS);
        else alarm.after(delay);
    }
}
