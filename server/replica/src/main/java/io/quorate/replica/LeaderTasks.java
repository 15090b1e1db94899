package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.Timed;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.history.AutoCompactor;

/**
 * Proposes the commands that a leader issues by itself: cluster version upgrades, history ids,
 * compactions, and timestamp entries that expire leases and other deadlines. Compactions are not
 * urgent, so they set no timer and run on the heartbeat ticks.
 */
final class LeaderTasks implements Timed {

    /** The delay before a refused command is proposed again, unless an entry is applied sooner. */
    private static final long RETRY_NANOS = 5_000_000;

    private final KeyValueMachine state;
    private final ProposalQueue writes;
    private final AdmissionControl admission;
    private final VersionUpgrader versionUpgrader;
    private final HistoryIdProposer historyIds;
    private final AutoCompactor autoCompactor;
    private final LogTimeProposer logTime;
    private long tickedNanos;
    private long tickedAtIndex;

    LeaderTasks(
            KeyValueMachine state,
            ProposalQueue writes,
            AdmissionControl admission,
            VersionUpgrader versionUpgrader,
            HistoryIdProposer historyIds,
            AutoCompactor autoCompactor,
            LogTimeProposer logTime) {
        this.state = state;
        this.writes = writes;
        this.admission = admission;
        this.versionUpgrader = versionUpgrader;
        this.historyIds = historyIds;
        this.autoCompactor = autoCompactor;
        this.logTime = logTime;
    }

    @Override
    public void tick(long nowNanos) {
        tickedNanos = nowNanos;
        tickedAtIndex = state.applied().index();
        if (admission.whyNotWrite().isPresent()) return;
        versionUpgrader
                .due()
                .ifPresent(command -> writes.enqueue(command, versionUpgrader::finished));
        historyIds
                .due(nowNanos)
                .ifPresent(command -> writes.enqueue(command, historyIds::finished));
        autoCompactor
                .due(nowNanos, logTime.at(nowNanos))
                .map(CommandCodec::encode)
                .ifPresent(command -> writes.enqueue(command, () -> {}));
        logTime.due(nowNanos).ifPresent(command -> writes.enqueue(command, logTime::finished));
    }

    @Override
    public void arm(Alarm alarm) {
        if (admission.whyNotWrite().isPresent()) return;
        boolean isDue = versionUpgrader.isDue() || historyIds.isDue();
        long delay = isDue ? 0 : logTime.nanosUntilDue(alarm.nowNanos());
        boolean wasRefused = delay <= 0 && state.applied().index() == tickedAtIndex;
        if (wasRefused) alarm.at(tickedNanos + RETRY_NANOS);
        else alarm.after(delay);
    }
}
