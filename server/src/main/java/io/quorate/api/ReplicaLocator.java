package io.quorate.api;

import io.grpc.StatusRuntimeException;
import io.quorate.api.forward.CallRoute;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Zones;
import io.quorate.replica.placement.NodeReports;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds the leader and the nearest replica of a consensus group whose replicas are all on other
 * nodes. Relies on the status reports that the other nodes send. Runs on the event loop.
 *
 * @param connected finds another member, if this node is connected to it
 * @param isInOtherSite whether a node is in another site than this one
 */
public record ReplicaLocator(
        NodeId self,
        NodeReports reports,
        Function<NodeId, Optional<Member>> connected,
        Predicate<NodeId> isInOtherSite,
        Supplier<Zones> zones) {

    /**
     * The group's leader, if a node has reported that it leads and this node is connected to it.
     */
    Optional<NodeId> leader(GroupId group, ReplicaSet replicas) {
        return reports.leader(group, replicas)
                .map(NodeReports.Leader::node)
                .filter(node -> connected.apply(node).isPresent());
    }

    /**
     * The node to which to forward a call. That is the leader if one is known, so the call needs no
     * second hop. For a read, however, a live replica in this node's site is preferred to a leader
     * in another site.
     */
    Optional<Member> forwardingTarget(GroupId group, ReplicaSet replicas, boolean isRead) {
        return reports.nodesByPreference(group, replicas).stream()
                .sorted(Comparator.comparing(node -> isRead && !servesThisSite(node)))
                .flatMap(node -> connected.apply(node).stream())
                .findFirst();
    }

    /**
     * Whether the given node is up, is in this node's site, and can probably serve reads. A node
     * that knows no leader of the metadata group (group 1) probably cannot serve reads: it is
     * likely cut off from the site where the leaders run.
     */
    private boolean servesThisSite(NodeId node) {
        return reports.isUp(node) && !isInOtherSite.test(node) && !reports.isCutOff(node);
    }

    /**
     * Whether a call's route is outdated: the node to which the call is forwarded seems to be down,
     * and another node leads the group.
     */
    public boolean isStale(CallRoute.Replica<?, ?> route) {
        return !reports.isUp(route.node().id())
                && leader(route.group(), route.replicas()).isPresent();
    }

    /**
     * The error that redirects a client to the group's leader; empty if no leader is known. Also
     * empty for a read if the leader is in another site, because a nearby replica can serve reads.
     */
    Optional<StatusRuntimeException> redirect(
            ReplicaSet replicas, boolean isRead, GrpcErrors ofGroup) {
        GroupId group = ofGroup.group();
        return leader(group, replicas)
                .filter(node -> !isRead || !isInOtherSite.test(node))
                .map(leader -> ofGroup.redirect(leader, nearest(group, replicas).orElse(leader)));
    }

    /**
     * The nearest live replica: preferably in this node's site, and then in this node's zone.
     * Different nodes break ties differently, which spreads the load.
     */
    private Optional<NodeId> nearest(GroupId group, ReplicaSet replicas) {
        List<NodeId> nodes = new ArrayList<>(NodeId.nodesOf(replicas.replicas()));
        nodes.removeIf(node -> !reports.isUp(node) || connected.apply(node).isEmpty());
        Collections.rotate(nodes, self.name().hashCode() + group.value());
        Zones known = zones.get();
        return nodes.stream()
                .min(
                        Comparator.comparing(isInOtherSite::test)
                                .thenComparing(node -> !known.of(node).equals(known.of(self))));
    }
}
