package io.quorate.replica.api;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.PeerMessage;

import java.util.List;
import java.util.Queue;

/**
 * A node's replica of one consensus group or ring (quorum keyspace), as the node's event loop
 * drives it. It is confined to that loop, and never blocks.
 */
public interface GroupReplica {

    /**
     * Runs the replica once: takes all waiting inputs and handles them as a batch. {@code now} is
     * the event loop's monotonic clock, in nanoseconds.
     */
    void turn(long now, Queue<ReplicaInput> inputs);

    /**
     * Handles a peer's message without a turn, if it changes nothing in the replica. Returns false
     * if the message needs a turn. Called only while no other input waits. What it sends leaves
     * when the node next runs its replicas, which it does after each message.
     */
    default boolean handleAtOnce(NodeId from, PeerMessage message) {
        return false;
    }

    /**
     * When the replica needs its next {@link ReplicaInput.Tick}, on the event loop's clock. The
     * loop reads this time after each call of {@code turn}, and passes a tick to {@code turn} once
     * the time has come. The first call of {@code turn} also gets a tick. An early tick is
     * harmless.
     */
    long wakeNanos();

    default boolean leads() {
        return false;
    }

    /** Whether a member may be made the group's leader, as far as this node knows. */
    default boolean mayLead(NodeId member) {
        return true;
    }

    /** Whether other groups may act on this replica's state: it is neither corrupt nor diverged. */
    default boolean isStateTrusted() {
        return true;
    }

    /** Whether the replicas have diverged, and the operator has chosen to keep this one's state. */
    default boolean isStateChosen() {
        return false;
    }

    /** Reports a changed status of this node's site. Called before the replica handles inputs. */
    default void follow(SiteStatus site) {}

    /** The commit index that is durable on disk, and so would survive a restart. */
    default long durableCommit() {
        return 0;
    }

    /** Whether the replica's state and log are free of known corruption and loss. */
    default boolean isIntact() {
        return true;
    }

    /**
     * Whether the replica's log can no longer change, as a site promotion requires: the replica is
     * cut off from its group, and has applied and persisted everything that it knows to be
     * committed.
     */
    default boolean isFrozen() {
        return false;
    }

    /**
     * Reads log entries from the journal, starting at {@code from} and ending at {@code to} or
     * before. Returns none until they have arrived, so the caller repeats the call.
     */
    default List<Entry> pollLog(long from, long to) {
        return List.of();
    }

    /** The number of client requests that wait or are in flight. */
    int requestsInFlight();

    /** Refuses a request because the node's limit of requests in flight is reached. */
    void refuse(ReplicaInput.Request request);

    /** Reports a long process pause. The event loop runs the replica right after this call. */
    default void wasPaused() {}

    /** The last term or round in which the replica campaigned after a timeout; 0 if none. */
    default long timedOutTerm() {
        return 0;
    }

    /** Adds {@code slackNanos} to the election timeout. The loop runs the replica right after. */
    default void setTimeoutSlack(long now, long slackNanos) {}
}
