package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.JournalRecord;

import java.util.ArrayDeque;

/**
 * Persists the commit index: the slot up to which this node knows all chosen values. Without that
 * record, a restarted node would have to ask the voters of old memberships, who may be gone. The
 * record normally goes with another write. It is written alone only after a membership change or
 * when the group is idle.
 */
final class CommitIndexRecorder {

    private record Mark(long slot, long ticket) {}

    private final PaxosContext context;
    private final StableStorage storage;
    private final Learner learner;
    private final ArrayDeque<Mark> writing = new ArrayDeque<>();
    private long recorded;
    private long durable;
    private long dueNanos;

    CommitIndexRecorder(PaxosContext context, StableStorage storage, Learner learner) {
        this.context = context;
        this.storage = storage;
        this.learner = learner;
        durable = learner.learned();
    }

    /** The last commit index passed to the journal, durable or not. */
    long recorded() {
        return recorded;
    }

    long durable() {
        return durable;
    }

    void persisted() {
        while (!writing.isEmpty() && storage.isDurable(writing.peek().ticket()))
            durable = writing.remove().slot();
    }

    void record() {
        recorded = learner.learned();
        postpone();
        writing.add(new Mark(recorded, storage.record(new JournalRecord.Learned(recorded))));
    }

    private void postpone() {
        long delay = Math.min(context.config.timeoutNanos(), Engine.COMMIT_RECORD_NANOS_MAX);
        dueNanos = context.nowNanos() + delay;
    }

    void turnEnds() {
        if (recorded == learner.learned()) {
            postpone();
            return;
        }
        boolean isUrgent = learner.configuration().slot() > recorded;
        if (isUrgent || storage.isWritingThisTurn() || context.isDue(dueNanos)) record();
    }

    void arm(Alarm alarm) {
        if (recorded < learner.learned()) alarm.at(dueNanos);
    }
}
