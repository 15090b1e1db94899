package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.engine.Durable;
import io.quorate.core.engine.Engine;

import java.util.ArrayDeque;

/**
 * Keeps the commit index on the disk: a mark of how far this node has learned. Without it, a restarted node would have to ask
 * the voters of old memberships, who may be gone. The mark travels with other records, and gets a
 * write of its own only after a membership or in a quiet time.
 */
final class Bookmark {

    private record Mark(long slot, long ticket) {}

    private final Seat seat;
    private final StableStorage storage;
    private final Learner learner;
    private final ArrayDeque<Mark> writing = new ArrayDeque<>();
    private long recorded;
    private long kept;
    private long dueNanos;

    Bookmark(Seat seat, StableStorage storage, Learner learner) {
        this.seat = seat;
        this.storage = storage;
        this.learner = learner;
        kept = learner.learned();
    }

    /** The first mark also tells the journal that this group's entries may have gaps. */
    void start() {
        record();
    }

    /** The mark once all that was recorded so far is durable. */
    long recorded() {
        return recorded;
    }

    /** The mark that a crash would leave. */
    long kept() {
        return kept;
    }

    void persisted() {
        while (!writing.isEmpty() && storage.isDurable(writing.peek().ticket()))
            kept = writing.remove().slot();
    }

    void record() {
        recorded = learner.learned();
        postpone();
        writing.add(new Mark(recorded, storage.record(new Durable.Learned(recorded))));
    }

    private void postpone() {
        dueNanos =
                seat.nowNanos()
                        + Math.min(seat.config.timeoutNanos(), Engine.COMMIT_RECORD_NANOS_MAX);
    }

    void turnEnds() {
        if (recorded == learner.learned()) {
            postpone();
            return;
        }
        boolean isUrgent = learner.configuration().slot() > recorded;
        if (isUrgent || storage.isWritingThisTurn() || seat.hasCome(dueNanos)) record();
    }

    void arm(Alarm alarm) {
        if (recorded < learner.learned()) alarm.at(dueNanos);
    }
}
