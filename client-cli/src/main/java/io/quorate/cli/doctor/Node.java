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
 * A member, or a former one, and what is known of it.
 *
 * @param listing its entry in the cluster's membership; only the id if it has none
 * @param address where kvctl reaches it, or else the address that it announces; empty if unknown
 * @param facts what it has said, or what its inspected directory shows; else the default instance
 * @param detail why it is in this state; may be empty
 */
record Node(Member listing, State state, String address, MemberFacts facts, String detail) {

    enum State {
        UP,
        /** It answers, but its release tells only its status. */
        OLDER_RELEASE,
        /** It runs, and kvctl gets no facts from it. */
        UNREACHABLE,
        /** It does not answer, and may come back with its data. */
        SILENT,
        /** The operator says that it will never come back. */
        GONE,
        /** It has lost its data directory. */
        WIPED,
        /** Its inspected directory is too damaged to start. */
        DAMAGED,
        /** It runs, although the cluster has gone on without it. */
        REMOVED
    }

    String id() {
        return listing.getId();
    }

    boolean is(State other) {
        return state == other;
    }

    /** Whether it is a member that has answered. */
    boolean isUp() {
        return is(State.UP) || is(State.OLDER_RELEASE);
    }

    /** Whether it will never take part again as it is. */
    boolean isLost() {
        return is(State.GONE) || is(State.WIPED) || is(State.DAMAGED) || is(State.REMOVED);
    }

    /** Whether the membership lists it. */
    boolean isMember() {
        return listing.getStanding() != Standing.STANDING_UNSPECIFIED;
    }

    boolean isVoter() {
        return listing.getStanding() == Standing.STANDING_VOTER;
    }

    /** Whether it is a member, and stays one after the change that is under way. */
    boolean stays() {
        return isMember() && listing.getNext() != Standing.STANDING_GONE;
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

    /** The latest epoch that a node has reached, in its state or in its log. */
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
