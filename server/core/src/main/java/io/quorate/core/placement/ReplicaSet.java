package io.quorate.core.placement;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Where a placed group is meant to live. The group's own log says where it does.
 *
 * @param copies how many replicas the group should have in each site
 * @param replicas their ids, with the one that is leaving and without the one that is joining. A
 *     group that is recorded as lost has none
 * @param learners those of them that have no vote, as in a standby site
 * @param switchovers the count that the group's membership has once it has these voters
 * @param moves how many moves and switchovers have begun. The open move has this number
 * @param move the open move; a group has at most one
 */
public record ReplicaSet(
        int copies,
        SortedSet<NodeId> replicas,
        SortedSet<NodeId> learners,
        long switchovers,
        long moves,
        Optional<ReplicaMove> move) {

    /** More voters make writes slower, and survive hardly more failures. */
    public static final int COPIES_MAX = 7;

    public ReplicaSet {
        replicas = Collections.unmodifiableSortedSet(new TreeSet<>(replicas));
        learners = Collections.unmodifiableSortedSet(new TreeSet<>(learners));
    }

    /** A group that has not moved. Its replicas have the ids of their nodes. */
    public static ReplicaSet of(int copies, Members members) {
        return new ReplicaSet(
                copies,
                members.ids(),
                members.learners(),
                members.switchovers(),
                0,
                Optional.empty());
    }

    public SortedSet<NodeId> voters() {
        var voters = new TreeSet<>(replicas);
        voters.removeAll(learners);
        return voters;
    }

    /** The replicas that nodes must hold, with the one that is joining. */
    public SortedSet<NodeId> holders() {
        var all = new TreeSet<>(replicas);
        move.flatMap(ReplicaMove::added).ifPresent(all::add);
        return all;
    }

    /** The nodes of the {@link #holders}. */
    public SortedSet<NodeId> nodes() {
        return NodeId.nodesOf(holders());
    }

    /** The replica that a node must hold, if any. */
    public Optional<NodeId> replicaOn(NodeId node) {
        return holders().stream().filter(replica -> replica.node().equals(node)).findAny();
    }

    /** Whether a holder is to have no vote. A new replica has the role of the one it replaces. */
    public boolean isLearner(NodeId replica) {
        return move.filter(its -> its.added().equals(Optional.of(replica)))
                .map(
                        its ->
                                its.old()
                                        .map(learners::contains)
                                        .orElse(its.reason() == ReplicaMove.Reason.STANDBY))
                .orElse(learners.contains(replica));
    }

    /** Whether a replica with this membership takes calls: it votes, or is a settled learner. */
    public boolean isServedBy(NodeId replica, Members members) {
        return members.hasVote(replica)
                || (learners.contains(replica) && members.find(replica).isPresent());
    }

    /** Whether the open move only adds a learner. The group's log cannot make that final. */
    public boolean onlyAddsLearner() {
        return move.filter(its -> its.old().isEmpty())
                .flatMap(ReplicaMove::added)
                .filter(this::isLearner)
                .isPresent();
    }

    public ReplicaSet withCopies(int wanted) {
        return new ReplicaSet(wanted, replicas, learners, switchovers, moves, move);
    }

    public ReplicaSet begin(ReplicaMove next) {
        return new ReplicaSet(
                copies, replicas, learners, switchovers, moves + 1, Optional.of(next));
    }

    public ReplicaSet cancel() {
        return new ReplicaSet(
                copies, replicas, learners, switchovers, moves, move.map(ReplicaMove::cancelled));
    }

    /** The set after the open move has finished. Its old replica is retired. */
    public ReplicaSet finish() {
        SortedSet<NodeId> next = holders();
        move.flatMap(ReplicaMove::old).ifPresent(next::remove);
        var nextLearners = new TreeSet<>(next);
        nextLearners.removeIf(replica -> !isLearner(replica));
        return new ReplicaSet(copies, next, nextLearners, switchovers, moves, Optional.empty());
    }

    /** The set after the open move was undone. Its new replica is retired. */
    public ReplicaSet undo() {
        return new ReplicaSet(copies, replicas, learners, switchovers, moves, Optional.empty());
    }

    /** Whether these are as many voters as the group has, or as it should have. */
    public boolean areEnoughVoters(Set<NodeId> next) {
        return next.size() >= Math.min(copies, voters().size());
    }

    /** The set in which these replicas vote, and the others learn. */
    public ReplicaSet withVoters(Set<NodeId> voters) {
        var others = new TreeSet<>(replicas);
        others.removeAll(voters);
        return new ReplicaSet(copies, replicas, others, switchovers + 1, moves + 1, move);
    }

    /**
     * The set after a promotion in which only these nodes go on. All holders on them vote. Empty if
     * they have none, so that the group is lost.
     */
    public Optional<ReplicaSet> promoted(Set<NodeId> nodes) {
        SortedSet<NodeId> left = holders();
        left.removeIf(replica -> !nodes.contains(replica.node()));
        if (left.isEmpty()) return Optional.empty();
        return Optional.of(
                new ReplicaSet(
                        copies,
                        left,
                        new TreeSet<>(),
                        switchovers + 1,
                        moves + 1,
                        Optional.empty()));
    }

    /** The membership with which the group begins an epoch, if a promotion leaves that set. */
    public Members membersAfterPromotion(ReplicaSet left, long epoch) {
        SortedSet<NodeId> gone = holders();
        gone.removeAll(left.replicas);
        return new Members(
                Members.Phase.SETTLED,
                Members.withoutAddresses(left.replicas, List.of()).members(),
                List.copyOf(gone),
                Members.MAJORITY,
                left.switchovers,
                epoch);
    }

    public void write(RowWriter to) {
        to.varint(copies).list(replicas, to::node).list(learners, to::node);
        to.varint(switchovers).varint(moves).optional(move, it -> it.write(to));
    }

    public static ReplicaSet read(RowReader from) {
        return new ReplicaSet(
                from.intVarint(),
                new TreeSet<>(from.list(from::node)),
                new TreeSet<>(from.list(from::node)),
                from.varint(),
                from.varint(),
                from.optional(() -> ReplicaMove.read(from)));
    }

    /** The set of a group whose data is lost. No node holds or serves such a group. */
    public ReplicaSet lost() {
        return new ReplicaSet(
                copies, new TreeSet<>(), new TreeSet<>(), 0, moves + 1, Optional.empty());
    }

    /** The set of a lost group that begins again with these members. */
    public ReplicaSet on(Members founders) {
        return new ReplicaSet(
                copies, founders.ids(), founders.learners(), 0, moves + 1, Optional.empty());
    }

    /** Whether the group is recorded as lost. */
    public boolean isLost() {
        return replicas.isEmpty();
    }

    /** Whether no member of the cluster holds a replica. */
    public boolean hasNoReplicaIn(Members cluster) {
        return !cluster.isEmpty() && Collections.disjoint(nodes(), cluster.ids());
    }

    /** Whether half or more of the voters are on nodes that were removed from the cluster. */
    public boolean hasNoMajorityIn(Members cluster) {
        SortedSet<NodeId> left = NodeId.nodesOf(voters());
        left.retainAll(cluster.ids());
        return !cluster.isEmpty() && 2 * left.size() <= voters().size();
    }
}
