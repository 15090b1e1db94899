package io.quorate.core.paxos;

import io.quorate.core.engine.Incarnations;
import io.quorate.core.engine.RecoveredState;

/** The Paxos components that a node keeps across ballots, such as its acceptor and learner. */
record Roles(
        PaxosContext context,
        StableStorage storage,
        LeaderStickiness stickiness,
        Acceptor acceptor,
        Learner learner,
        CommitIndexRecorder commitRecorder,
        ApplyQueue applyQueue,
        JournalRepair repair,
        Incarnations incarnations) {

    static Roles recover(PaxosContext context, RecoveredState recovered) {
        var storage = new StableStorage(context);
        var stickiness = new LeaderStickiness(context, recovered.hardState().leasePromiseNanos());
        var acceptor = new Acceptor(storage, stickiness, recovered);
        var learner = new Learner(context, storage, acceptor.open, recovered);
        var commitRecorder = new CommitIndexRecorder(context, storage, learner);
        var applyQueue = new ApplyQueue(context, learner, recovered.base());
        var repair = new JournalRepair(context, storage, commitRecorder, recovered);
        return new Roles(
                context,
                storage,
                stickiness,
                acceptor,
                learner,
                commitRecorder,
                applyQueue,
                repair,
                new Incarnations());
    }

    /** Starts the acceptor and its helpers in the engine's first step, once the time is known. */
    void start() {
        stickiness.start();
        acceptor.start();
        commitRecorder.record(); // The record also marks the log as a Paxos log.
        repair.start();
    }

    /** Whether the disk or the state machine lags so far that the node takes no more values. */
    boolean isCongested() {
        return applyQueue.isBehind()
                || storage.backlogBytes() > context.withinShare(context.bounds.windowBytesMax());
    }
}
