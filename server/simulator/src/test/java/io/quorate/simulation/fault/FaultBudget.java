package io.quorate.simulation.fault;

import io.quorate.core.NodeId;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.TargetMembership;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.SimulatedGroups;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Limits faults so that every group stays available in a run with several groups. Groups follow the
 * cluster's members late, and by steps of their own. They survive that if at most one node at a
 * time is lost or leaving, and three voters remain.
 */
public final class FaultBudget {

    public static final int VOTERS_MIN = 3;

    private final SimulatedGroups groups;
    private final List<SimulatedHost> hosts;
    private final Set<NodeId> leaving = new TreeSet<>();

    public FaultBudget(SimulatedGroups groups, List<SimulatedHost> hosts) {
        this.groups = groups;
        this.hosts = hosts;
    }

    /** The operator asks for a change, which may happen at any later time. */
    void onRequested(MembershipChange change) {

        if (change instanceof MembershipChange.Remove(var ids)) leaving.addAll(ids);
        if (change instanceof MembershipChange.Replace replace) leaving.add(replace.old());
    }

    public boolean allows(TargetMembership now, TargetMembership next) {
        Set<NodeId> gone = now.ids();
        gone.removeAll(next.ids());
        return next.voters().size() >= VOTERS_MIN && canDoWithout(gone);
    }

    public boolean canDoWithout(Set<NodeId> nodes) {
        Set<NodeId> atRisk = new TreeSet<>(nodes);
        atRisk.addAll(leaving);
        hosts.stream().filter(SimulatedHost::isLost).forEach(host -> atRisk.add(host.id()));
        atRisk.removeIf(this::hasLeftConsensus);
        return atRisk.size() <= 1;
    }

    /** Whether it is certain that no group or ring waits for a node any more. */
    boolean hasLeftAllGroups(NodeId node) {
        return hasLeftConsensus(node)
                && groups.liveRings().stream()
                        .noneMatch(ring -> ring.checks().ring().holders().contains(node));
    }

    /** A ring must keep its data through any number of removals, as long as the nodes run. */
    private boolean hasLeftConsensus(NodeId node) {
        return groups.first().memberships().isCommittedAsRemoved(node)
                && groups.locations().stream()
                        .noneMatch(group -> group.memberships().mayCount(node));
    }
}
