package io.quorate.simulation.fault;

import io.quorate.core.NodeId;
import io.quorate.core.command.DigestVerdict;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;

import java.util.Optional;

/** Resolves a divergence of replicas as the manual says: it names a leader whose state is right. */
public final class DivergenceOperator implements ChangeCallback {

    private static final long PERIOD_NANOS = 2_000_000_000L;

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private boolean isAway;

    public DivergenceOperator(SimulatedGroups groups, SimulatedCluster cluster) {
        this.groups = groups;
        this.cluster = cluster;
    }

    /** Looks at all groups, now and for the rest of the run. */
    public void start() {
        for (SimulatedGroup group : groups.all()) {
            for (SimulatedHost host : cluster.hosts()) {
                if (!host.isUp() || host.isPaused()) continue;
                host.replica(group.id()).ifPresent(replica -> choose(group, host, replica));
            }
        }
        groups.first().world().scheduler().after(PERIOD_NANOS, this::start);
    }

    /** An operator who is away chooses nothing. */
    public void setAway(boolean isAway) {
        this.isAway = isAway;
    }

    /** A leader with wrong data transfers leadership, and the next check finds the next leader. */
    private void choose(SimulatedGroup group, SimulatedHost host, SimulatedReplica replica) {
        boolean hasDiverged = replica.state().digestVerdict() instanceof DigestVerdict.Diverged;
        if (isAway || !hasDiverged || !replica.status().engine().leads()) return;
        boolean isRight = !host.storage().states(group.id()).isCorrupt();
        Optional<NodeId> to = isRight ? Optional.of(host.id()) : Optional.empty();
        host.ask(group.id(), new ReplicaInput.Transfer(to, this));
    }

    @Override
    public void done(ReplicaPosition standing, Optional<NodeId> leader) {}

    @Override
    public void failed(Failure failure) {}
}
