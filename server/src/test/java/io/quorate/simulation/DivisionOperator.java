package io.quorate.simulation;

import io.quorate.core.NodeId;
import io.quorate.core.command.DigestVerdict;
import io.quorate.replica.Arrival;
import io.quorate.replica.ChangeAnswer;
import io.quorate.replica.Failure;
import io.quorate.replica.Standing;

import java.util.Optional;

/** Resolves a divergence of replicas as the manual says: it names a leader whose state is right. */
final class DivisionOperator implements ChangeAnswer {

    private static final long PERIOD_NANOS = 2_000_000_000L;

    private final Groups groups;
    private final Cluster cluster;

    DivisionOperator(Groups groups, Cluster cluster) {
        this.groups = groups;
        this.cluster = cluster;
    }

    /** Looks at all groups, now and for the rest of the run. */
    void start() {
        for (SimulatedGroup group : groups.all()) {
            for (SimulatedHost host : cluster.hosts()) {
                if (!host.isUp() || host.isPaused()) continue;
                host.replica(group.id()).ifPresent(replica -> choose(group, host, replica));
            }
        }
        groups.first().world().scheduler().after(PERIOD_NANOS, this::start);
    }

    /** A leader with wrong data transfers leadership, and the next check finds the next leader. */
    private void choose(SimulatedGroup group, SimulatedHost host, SimulatedReplica replica) {
        boolean isDivided = replica.state().digestVerdict() instanceof DigestVerdict.Divided;
        if (!isDivided || !replica.status().engine().leads()) return;
        boolean isRight = !host.storage().states(group.id()).isRotten();
        Optional<NodeId> to = isRight ? Optional.of(host.id()) : Optional.empty();
        host.ask(group.id(), new Arrival.Transfer(to, this));
    }

    @Override
    public void done(Standing standing, Optional<NodeId> leader) {}

    @Override
    public void failed(Failure failure) {}
}
