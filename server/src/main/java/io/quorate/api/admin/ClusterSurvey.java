package io.quorate.api.admin;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.directory.GroupAvailability;
import io.quorate.core.directory.RingAvailability;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.v1.Group;
import io.quorate.v1.ListGroupsResponse;
import io.quorate.v1.Role;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the nodes have reported about their consensus groups and quorum keyspaces, over several
 * rounds of polling.
 *
 * <p>A member counts as caught up in a group once it has applied the log entries that were
 * committed at the time of the first round. Later commits are ignored, because the members of a
 * busy group are never all at the same index.
 */
final class ClusterSurvey {

    private final SortedMap<NodeId, ListGroupsResponse> responses = new TreeMap<>();
    private final Map<Integer, Long> committed = new TreeMap<>();
    private final Set<NodeId> olderReleases;

    /**
     * @param olderReleases the nodes that run a release too old to report their groups' write
     *     quorum sizes, or which quorum keyspaces they serve
     */
    ClusterSurvey(Map<NodeId, ListGroupsResponse> firstRound, Set<NodeId> olderReleases) {
        this.olderReleases = olderReleases;
        responses.putAll(firstRound);
        for (ListGroupsResponse response : firstRound.values()) {
            for (Group group : response.getGroupsList())
                committed.merge(group.getNumber(), group.getCommitIndex(), Math::max);
        }
    }

    /**
     * Records the responses of a later round of polling. A node that was queried but did not
     * respond counts as down.
     */
    void update(Set<NodeId> queried, Map<NodeId, ListGroupsResponse> round) {
        responses.keySet().removeAll(queried);
        responses.putAll(round);
    }

    SortedSet<NodeId> responders() {
        return new TreeSet<>(responses.keySet());
    }

    /** The nodes that still lag in one of their groups. A later poll may find them caught up. */
    SortedSet<NodeId> lagging() {
        Predicate<Group> lags = group -> participates(group) && !isCaughtUp(group);
        return where(response -> response.getGroupsList().stream().anyMatch(lags));
    }

    /** Whether the node accepts plain-text peer connections. The node must have responded. */
    boolean takesPlainPeers(NodeId node) {
        return responses.get(node).getTakesPlainPeers();
    }

    boolean hasCaughtUp(NodeId node, GroupId id) {
        return where(id, this::isCaughtUp).contains(node);
    }

    /**
     * A consensus group's availability; empty if no node has reported the group's voters. The voter
     * list is never taken from a node on an older release, because such a node does not report the
     * group's write quorum size.
     */
    Optional<GroupAvailability> of(GroupId id) {
        SortedSet<NodeId> up = up();
        SortedSet<NodeId> caughtUp = where(id, group -> participates(group) && isCaughtUp(group));
        caughtUp.retainAll(up);
        boolean hasLeader = !where(id, group -> group.getRole() == Role.LEADER).isEmpty();
        return responses.entrySet().stream()
                .filter(response -> !olderReleases.contains(response.getKey()))
                .flatMap(response -> find(response.getValue(), id).stream())
                .filter(group -> group.getVotersCount() > 0)
                .max(Comparator.comparingLong(Group::getAppliedIndex))
                .map(best ->
                        new GroupAvailability(
                                ids(best.getVotersList()),
                                ids(best.getJointVotersList()),
                                best.getWriteQuorum(),
                                hasLeader,
                                up,
                                caughtUp));
    }

    /**
     * The availability of a consensus group about which no node has reported.
     *
     * @param set the members that were chosen to hold the group's replicas
     */
    GroupAvailability ofSilent(ReplicaSet set) {
        return new GroupAvailability(
                NodeId.nodesOf(set.voters()),
                new TreeSet<>(),
                Members.MAJORITY,
                false,
                up(),
                new TreeSet<>());
    }

    /**
     * The availability of a quorum (leaderless) keyspace.
     *
     * <p>A node on an older release does not report which quorum keyspaces it serves. Such a node
     * is assumed to serve this keyspace once its replica has finished joining. If {@code peers}
     * shows that the replica is not serving, that information overrides the assumption.
     *
     * @param ring the keyspace's replicas
     * @param peers what the local replica knows about the other replicas; empty if there is no
     *     local replica
     */
    RingAvailability of(GroupId id, Ring ring, List<RingStatus.Peer> peers) {
        Set<NodeId> assumed = new TreeSet<>(ring.at(Ring.Stage.FULL));
        for (RingStatus.Peer peer : peers) {
            if (peer.condition()
                    .filter(condition -> condition != ReplicaCondition.SERVING)
                    .isPresent()) assumed.remove(peer.node());
        }
        assumed.retainAll(olderReleases);
        SortedSet<NodeId> serving =
                where(response -> response.getServingRingsList().contains(id.value()));
        serving.removeAll(olderReleases);
        serving.addAll(assumed);
        serving.retainAll(up());
        return new RingAvailability(ring, up(), serving);
    }

    /**
     * Whether corruption has left these nodes without usable data for the group. True if at least
     * one node reports a corrupt replica, and each of the other nodes reports either a corrupt
     * replica or an empty replica that has not joined the group yet.
     */
    boolean areAllDamaged(Set<NodeId> nodes, GroupId id) {
        SortedSet<NodeId> unusable =
                where(response -> response.getCorruptGroupsList().contains(id.value()));
        if (Collections.disjoint(nodes, unusable)) return false;
        unusable.addAll(where(id, ClusterSurvey::isEmpty));
        return unusable.containsAll(nodes);
    }

    /**
     * Whether each of these nodes reports an empty replica that has not joined the group yet and
     * knows no leader.
     */
    boolean areAllEmpty(Set<NodeId> nodes, GroupId id) {
        return where(id, group -> isEmpty(group) && group.getLeader().isEmpty()).containsAll(nodes);
    }

    private static boolean isEmpty(Group replica) {
        return replica.getRole() == Role.OUTSIDER && replica.getAppliedIndex() == 0;
    }

    boolean isServed(GroupId ring) {
        return !where(response -> response.getServingRingsList().contains(ring.value())).isEmpty();
    }

    /**
     * Whether a quorum (leaderless) keyspace is known to have no complete replica. A node reports
     * this after it has synced with all other replicas and found that none is complete. One such
     * report is enough.
     */
    boolean isIncomplete(GroupId ring) {
        return !where(response -> response.getIncompleteRingsList().contains(ring.value()))
                .isEmpty();
    }

    private SortedSet<NodeId> up() {
        return where(response -> !response.getCannotWrite());
    }

    private static boolean participates(Group group) {
        return group.getRole() != Role.MENDING && group.getRole() != Role.OUTSIDER;
    }

    private boolean isCaughtUp(Group group) {
        return group.getAppliedIndex() >= committed.getOrDefault(group.getNumber(), 0L);
    }

    private SortedSet<NodeId> where(GroupId id, Predicate<Group> holds) {
        return where(response -> find(response, id).filter(holds).isPresent());
    }

    private SortedSet<NodeId> where(Predicate<ListGroupsResponse> holds) {
        SortedSet<NodeId> nodes = responders();
        nodes.removeIf(node -> !holds.test(responses.get(node)));
        return nodes;
    }

    private static Optional<Group> find(ListGroupsResponse response, GroupId id) {
        return response.getGroupsList().stream()
                .filter(group -> group.getNumber() == id.value())
                .findAny();
    }

    private static SortedSet<NodeId> ids(List<String> names) {
        return names.stream().map(NodeId::new).collect(Collectors.toCollection(TreeSet::new));
    }
}
