package io.quorate.simulation;

import io.quorate.core.engine.GroupId;

/**
 * What all parts of a run share, with the checks and the history of one group.
 *
 * @param randomness what the seed says, by component
 */
record World(
        GroupId group,
        Swarm swarm,
        Randomness randomness,
        Scheduler scheduler,
        Trace trace,
        Counts counts,
        Invariants invariants,
        Ledger ledger,
        Recording recording) {

    long nowNanos() {
        return scheduler.nowNanos();
    }

    /** Something happened to a node or client, or to the cluster. */
    void event(String kind, int who, long fingerprint, Object detail) {
        String named = group.isFirst() ? kind : kind + " g" + group.value();
        trace.event(scheduler.nowNanos(), named, who, fingerprint, detail);
    }

    /** The same for a ring, which has no history of its own. */
    World of(GroupId ring) {
        return new World(
                ring, swarm, randomness, scheduler, trace, counts, invariants, ledger, recording);
    }

    void saw(Situation situation) {
        counts.saw(situation);
    }
}
