package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.Optional;

/** An event that the engine reports to the operator, through logs, metrics and the console. */
public sealed interface Event {

    /** This node's role or round (Raft term or Paxos ballot number) changed. */
    record RoleChanged(EngineStatus.Role role, long round) implements Event {}

    /** This node's view of the leader changed. {@code leader} is empty if it knows no leader. */
    record LeaderChanged(long round, Optional<NodeId> leader) implements Event {}

    /** This node began to ask for votes or promises. */
    record CampaignBegan(long round, String why) implements Event {

        /** The reason given when the election timeout has expired. */
        public static final String TIMED_OUT = "no leader was heard of";
    }

    record SteppedDown(long round, String why) implements Event {}

    /** The membership in force on this node changed. Its entry may not be committed yet. */
    record MembersChanged(long index, Members members) implements Event {}

    record TransferBegan(long round, NodeId to) implements Event {}

    /** The leadership transfer did not complete in time, so the old leader continues to lead. */
    record TransferFailed(long round, NodeId to) implements Event {}

    /** A member has told this node that it was removed, so this node stops campaigning. */
    record Removed(NodeId by) implements Event {}

    /**
     * This node's log lost records to corruption, and now ends at {@code last}. The node may have
     * forgotten a vote, so it moves to a term in which it cannot have voted. It stays out of
     * elections until it is {@link Repaired}.
     */
    record HoleFound(long round, LogId last) implements Event {}

    /**
     * The repair of this node's corrupt log is complete: it has recovered every lost record that
     * the cluster still needs. {@code last} is the repaired log's last entry.
     */
    record Repaired(LogId last) implements Event {}

    record MalformedMessage(NodeId from, String why) implements Event {}
}
