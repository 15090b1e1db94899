package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.Optional;
import java.util.SortedMap;

/**
 * A copy of an engine's state at one moment.
 *
 * @param round the node's term or ballot round
 * @param leader the leader that the node knows, which may be the node itself
 * @param commitIndex the highest index that it knows to be committed
 * @param lastIndex the last index of its log, durable or not. A Paxos log ends at its first gap
 * @param lastTerm the highest term in that log (under Paxos, the highest origin round). Logs are
 *     compared by this first, then by length
 * @param matchIndexes on a leader: the highest index known to be durable on each other member
 * @param members the membership in force
 * @param membersIndex the index of that membership's entry; 0 if the group began with it
 * @param openSlots under Paxos: the slots that are accepted but not yet known to be chosen
 */
public record EngineStatus(
        Role role,
        long round,
        Optional<NodeId> leader,
        long commitIndex,
        long lastIndex,
        long lastTerm,
        SortedMap<NodeId, Long> matchIndexes,
        Members members,
        long membersIndex,
        OpenSlots openSlots)
        implements EngineView {

    /** The roles of a node, in terms that fit every engine. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        LEARNER,
        /**
         * The node's write-ahead log lost records. It neither votes nor leads until it has
         * recovered them from other members. Quorum sizes do not change.
         */
        MENDING,
        /** The node is not a member: it was not added yet, or it was removed. */
        OUTSIDER
    }
}
