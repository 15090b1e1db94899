package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.paxos.slot.UnappliedBytes;
import io.quorate.core.paxos.synod.NoOpFiller;

import java.util.ArrayList;
import java.util.List;

/** Passes chosen values to the state machine in order, once they are on this node's disk. */
final class ApplyQueue {

    /** The size limit of one apply batch. A single value may exceed it. */
    private static final int APPLY_BYTES_MAX = 4 << 20;

    private final PaxosContext context;
    private final Learner learner;
    private final UnappliedBytes applying = new UnappliedBytes();
    private LogId last;
    private long applied;
    private boolean isStateDiscarded;

    /** The id of the pending read of the next values from the journal; 0 if there is none. */
    private long fetchTicket;

    ApplyQueue(PaxosContext context, Learner learner, LogId base) {
        this.context = context;
        this.learner = learner;
        last = base;
        applied = base.index();
    }

    long applied() {
        return applied;
    }

    void applied(long slot) {
        applied = slot;
        applying.removeThrough(slot);
    }

    /** The bytes passed to the state machine but not yet applied. */
    long backlogBytes() {
        return applying.bytes();
    }

    boolean isBehind() {
        return backlogBytes() > context.withinShare(context.bounds.backlogBytesMax());
    }

    /** Stops applying until a snapshot is installed. The node still accepts and learns. */
    void stateDiscarded() {
        isStateDiscarded = true;
        fetchTicket = 0;
        applying.removeThrough(last.index());
    }

    void snapshotInstalled(LogId base) {
        if (isStateDiscarded || base.index() > last.index()) last = base;
        isStateDiscarded = false;
        fetchTicket = 0;
        applied(base.index());
    }

    void turnEnds() {
        while (hasWork()) {
            long next = last.index() + 1;
            long end = learner.written();
            if (isNextInMemory()) deliver(learner.chosen.values(next, end, APPLY_BYTES_MAX));
            else fetchTicket = context.fetch(next, end, (int) context.withinShare(APPLY_BYTES_MAX));
        }
        learner.trim(last.index());
    }

    void arm(Alarm alarm) {
        if (hasWork()) alarm.atOnce();
    }

    private boolean hasWork() {
        if (isStateDiscarded || fetchTicket != 0 || last.index() >= learner.written()) return false;
        return isNextInMemory() ? !isBehind() : applied == last.index();
    }

    private boolean isNextInMemory() {
        return learner.chosen.first() <= last.index() + 1;
    }

    void fetched(long ticket, List<Entry> values) {
        if (ticket != fetchTicket) return;
        fetchTicket = 0;
        InvariantViolation.require(
                !values.isEmpty(), "the journal lacks the learned slot after %s", last);
        deliver(values);
    }

    private void deliver(List<Entry> values) {
        var entries = new ArrayList<Entry>(values.size());
        for (Entry value : values) {
            Entry entry = NoOpFiller.unlessInOrder(last, value);
            entries.add(entry);
            applying.add(entry);
            last = entry.id();
        }
        context.emit(new Effect.Apply(entries));
    }
}
