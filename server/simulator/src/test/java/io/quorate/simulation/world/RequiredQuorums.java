package io.quorate.simulation.world;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.core.vote.Quorums;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The quorums that a group needs to make progress. */
public interface RequiredQuorums {

    /** The last membership that a node holds committed. */
    Members committedMembers();

    /** The memberships of which a quorum may yet be needed. */
    List<Members> liveMemberships();

    /**
     * Whether these nodes can decide under every membership that may yet count: one that is
     * committed, or stands behind it in some log; of one that is changing, the one it changes to as
     * well.
     */
    default boolean isQuorumOfAllLive(Set<NodeId> these) {
        for (Members members : liveMemberships()) {
            var replicas = new TreeSet<>(members.ids());
            replicas.removeIf(replica -> !these.contains(replica.node()));
            if (!Quorums.of(members).isQuorum(Purpose.ELECT, replicas)) return false;
        }
        return true;
    }

    /** Whether a node is in a membership that may yet count. */
    default boolean mayCount(NodeId node) {
        return Stream.concat(Stream.of(committedMembers()), liveMemberships().stream())
                .anyMatch(members -> NodeId.nodesOf(members.ids()).contains(node));
    }

    /** Whether it is certain that a node was removed, and nobody waits for it any more. */
    default boolean isCommittedAsRemoved(NodeId node) {
        return committedMembers().isRemoved(node);
    }

    /** What kind of step leads from one membership to the next. */
    static Situation change(Members before, Members now) {
        if (hasSameNodes(before, now)) return Situation.INCARNATIONS_RECORDED;
        return switch (now.phase()) {
            case CATCHING_UP -> Situation.MEMBERS_CATCH_UP;
            case JOINT -> Situation.MEMBERS_DECIDE_JOINTLY;
            case SETTLED -> Situation.CONFIGURATION_CHANGED;
        };
    }

    /** Whether they differ in nothing but the incarnations that they know. */
    private static boolean hasSameNodes(Members one, Members other) {
        return one.phase() == other.phase()
                && one.ids().equals(other.ids())
                && one.voters().equals(other.voters())
                && one.target().equals(other.target());
    }
}
