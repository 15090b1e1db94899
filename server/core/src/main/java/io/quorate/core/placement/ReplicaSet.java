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
 * The desired placement of a placed group (a group that runs on only some members). The actual
 * membership is in the group's own log, and may lag behind.
 *
 * @param copies how many replicas the group should have in each site
 * @param replicas the replica ids. During a move, this includes the leaving replica but not the
 *     joining one. Empty if the group is recorded as lost
 * @param learners the replicas that have no vote, such as those in a standby site
 * @param switchovers the value that the switchover counter in the group's own membership will have
 *     once the group has adopted this set's voters
 * @param moves how many moves and switchovers have begun. This is also the number of the move in
 *     progress
 * @param move the move in progress; a group has at most one
 */
public record ReplicaSet(
        int copies,
        SortedSet<NodeId> replicas,
        SortedSet<NodeId> learners,
        long switchovers,
        long moves,
        Optional<ReplicaMove> move) {

    /**
     * The highest replication factor. More voters would slow writes down, and add little fault
     * tolerance.
     */
    public static final int COPIES_MAX = 7;

    public ReplicaSet {
        replicas = Collections.unmodifiableSortedSet(new TreeSet<>(replicas));
        learners = Collections.unmodifiableSortedSet(new TreeSet<>(learners));
    }

    /**
     * The replica set of a group whose replicas have never moved, so each replica's id is the id of
     * its node.
     */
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

    /**
     * All replicas that must exist on some node: {@code replicas}, plus the replica that a move is
     * adding.
     */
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

    /**
     * Whether a replica is meant to be a learner. A replica that a move is adding takes the role of
     * the replica that it replaces. If it replaces none, it is a learner only in a standby site.
     */
    public boolean isLearner(NodeId replica) {
        return move.filter(running -> running.added().equals(Optional.of(replica)))
                .map(running ->
                        running.old()
                                .map(learners::contains)
                                .orElse(running.reason() == ReplicaMove.Reason.STANDBY))
                .orElse(learners.contains(replica));
    }

    /**
     * Whether a replica may serve calls, given the group's actual membership. The replica must be a
     * voter, or a member that this set lists as a permanent learner.
     */
    public boolean isServedBy(NodeId replica, Members members) {
        return members.hasVote(replica)
                || (learners.contains(replica) && members.find(replica).isPresent());
    }

    /**
     * Whether the move in progress only adds a learner. The group's own log never makes such a move
     * irreversible: a leader that sees the move cancelled may remove the new learner at any later
     * time.
     */
    public boolean onlyAddsLearner() {
        return move.filter(running -> running.old().isEmpty())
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

    /** The replica set after the move in progress has finished, without the move's old replica. */
    public ReplicaSet finish() {
        SortedSet<NodeId> next = holders();
        move.flatMap(ReplicaMove::old).ifPresent(next::remove);
        var nextLearners = new TreeSet<>(next);
        nextLearners.removeIf(replica -> !isLearner(replica));
        return new ReplicaSet(copies, next, nextLearners, switchovers, moves, Optional.empty());
    }

    /**
     * The replica set after the move in progress was rolled back, without the move's new replica.
     */
    public ReplicaSet undo() {
        return new ReplicaSet(copies, replicas, learners, switchovers, moves, Optional.empty());
    }

    /**
     * Whether {@code next} is a large enough voter set: at least as large as the current voter set
     * or the replication factor, whichever is smaller.
     */
    public boolean areEnoughVoters(Set<NodeId> next) {
        return next.size() >= Math.min(copies, voters().size());
    }

    /**
     * A copy of this set in which {@code voters} are the voters, and all other replicas are
     * learners.
     */
    public ReplicaSet withVoters(Set<NodeId> voters) {
        var others = new TreeSet<>(replicas);
        others.removeAll(voters);
        return new ReplicaSet(copies, replicas, others, switchovers + 1, moves + 1, move);
    }

    /**
     * The replica set after a site promotion that keeps only {@code nodes} in the cluster. All
     * replicas on those nodes become voters. Empty if those nodes hold no replica, which means that
     * the group is lost.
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

    /**
     * The group's first membership in the new epoch after a site promotion. {@code left} is the
     * replica set that survives the promotion, as returned by {@link #promoted}.
     */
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

    /** The replica set of a group that lost its data and is recreated with these members. */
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
