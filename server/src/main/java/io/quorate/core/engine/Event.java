package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.Optional;

/** An event that the engine reports to the operator, through logs, metrics and the console. */
public sealed interface Event {

    /** This node's role or round changed. */
    record RoleChanged(EngineStatus.Role role, long round) implements Event {}

    /** The leader that this node knows changed; empty while it knows none. */
    record LeaderChanged(long round, Optional<NodeId> leader) implements Event {}

    /** This node began to ask for votes or promises. */
    record CampaignBegan(long round, String why) implements Event {

        /** The reason given when the election timeout has expired. */
        public static final String TIMED_OUT = "no leader was heard of";
    }

    /** This node gave up leadership. */
    record SteppedDown(long round, String why) implements Event {}

    /** The membership in force on this node changed. Its entry may not be committed yet. */
    record MembersChanged(long index, Members members) implements Event {}

    /** The leader began a leadership transfer. */
    record TransferBegan(long round, NodeId to) implements Event {}

    /** The leadership transfer did not complete in time, so the old leader continues to lead. */
    record TransferFailed(long round, NodeId to) implements Event {}

    /** A member says that this node was removed; it will not ask for votes any more. */
    record Removed(NodeId by) implements Event {}

    /**
     * This node's journal lost records. It enters a term in which it has promised nothing, and
     * takes no part in elections until it is {@link Repaired}.
     *
     * @param last the last entry that its log still has
     */
    record HoleFound(long round, LogId last) implements Event {}

    /**
     * This node has recovered every lost record that still matters to the cluster.
     *
     * @param last where its log ends
     */
    record Repaired(LogId last) implements Event {}

    /** This node dropped a malformed message from a peer. */
    record MalformedMessage(NodeId from, String why) implements Event {}
}
