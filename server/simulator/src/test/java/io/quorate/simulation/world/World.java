package io.quorate.simulation.world;

import io.quorate.core.engine.GroupId;
import io.quorate.replica.Scheduler;
import io.quorate.simulation.SwarmConfig;
import io.quorate.simulation.check.ClientHistoryCheck;
import io.quorate.simulation.check.Invariants;
import io.quorate.simulation.model.CommittedHistory;

/**
 * What all parts of a run share, with the checks and the history of one group.
 *
 * @param randomness what the seed says, by component
 */
public record World(
        GroupId group,
        SwarmConfig swarm,
        Randomness randomness,
        Scheduler scheduler,
        Trace trace,
        CoverageCounts counts,
        Invariants invariants,
        CommittedHistory history,
        ClientHistoryCheck historyCheck) {

    public long nowNanos() {
        return scheduler.nowNanos();
    }

    /** Something happened to a node or client, or to the cluster. */
    public void event(String kind, int who, long fingerprint, Object detail) {
        String named = group.isFirst() ? kind : kind + " g" + group.value();
        trace.event(scheduler.nowNanos(), named, who, fingerprint, detail);
    }

    /** The same for a ring, which has no history of its own. */
    World of(GroupId ring) {
        return new World(
                ring,
                swarm,
                randomness,
                scheduler,
                trace,
                counts,
                invariants,
                history,
                historyCheck);
    }

    public void hit(Situation situation) {
        counts.hit(situation);
    }
}
