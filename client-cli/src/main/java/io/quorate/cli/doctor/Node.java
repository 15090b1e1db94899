package io.quorate.cli.doctor;

import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.Member;
import io.quorate.v1.MemberFacts;
import io.quorate.v1.RingReplicaFacts;
import io.quorate.v1.Standing;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A current or former member of the cluster, and what the doctor knows about it.
 *
 * @param listing the node's entry in the cluster's membership; holds only the id if the node is not
 *     listed there
 * @param address the address at which kvctl reaches the node, or else the address that the node
 *     announces; empty if unknown
 * @param facts what the node has reported, or what {@code kvd --inspect} found in its data
 *     directory; otherwise the protobuf default instance
 * @param detail why the node is in this state; may be empty
 */
record Node(Member listing, State state, String address, MemberFacts facts, String detail) {

    enum State {
        UP,
        /** The node answers, but runs an older release that reports only its status. */
        OLDER_RELEASE,
        /** The node is known to be running, but kvctl cannot get a report from it. */
        UNREACHABLE,
        /** The node does not answer, but may come back with its data. */
        SILENT,
        /** The operator has declared with {@code --gone} that the node will never come back. */
        GONE,
        /** The node has lost its data directory. */
        WIPED,
        /**
         * {@code kvd --inspect} shows that the node's data directory is too damaged to start from.
         */
        DAMAGED,
        /**
         * The node is still running, but is no longer a member. It was removed, or was left out by
         * a disaster recovery or by the promotion of a standby site.
         */
        REMOVED
    }

    String id() {
        return listing.getId();
    }

    boolean is(State other) {
        return state == other;
    }

    /** Whether this node is a member and has answered the doctor. */
    boolean isUp() {
        return is(State.UP) || is(State.OLDER_RELEASE);
    }

    /** Whether this node can never rejoin the cluster with its present data. */
    boolean isLost() {
        return is(State.GONE) || is(State.WIPED) || is(State.DAMAGED) || is(State.REMOVED);
    }

    /** Whether the cluster's membership lists this node. */
    boolean isMember() {
        return listing.getStanding() != Standing.STANDING_UNSPECIFIED;
    }

    boolean isVoter() {
        return listing.getStanding() == Standing.STANDING_VOTER;
    }

    /**
     * Whether this node is a member, and will still be one after any membership change in progress.
     */
    boolean stays() {
        return isMember() && listing.getNext() != Standing.STANDING_GONE;
    }

    /** Whether this node is up, is not being removed, and accepts log entries from the leaders. */
    boolean replicates() {
        return is(State.UP) && stays() && !facts().getFrozen();
    }

    Optional<GroupReplicaFacts> replica(int group) {
        return facts.getGroupsList().stream()
                .filter(replica -> replica.getGroup().getNumber() == group)
                .findAny();
    }

    Optional<RingReplicaFacts> ringReplica(int group) {
        return facts.getRingsList().stream()
                .filter(replica -> replica.getGroup() == group)
                .findAny();
    }

    /**
     * The latest epoch that a node has reached, in its state or in its log. A cluster begins a new
     * epoch when it is restored from a backup, goes through disaster recovery, or promotes a
     * standby site.
     */
    static long epochOf(MemberFacts facts) {
        long logged = facts.getGroupsCount() == 0 ? 0 : facts.getGroups(0).getEpoch();
        return Math.max(logged, facts.getStatus().getHeader().getEpoch());
    }

    static List<String> ids(Collection<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    static String names(Collection<Node> nodes) {
        return String.join(", ", ids(nodes));
    }
}
