package io.quorate.replica.api;

import io.quorate.core.NodeId;

import java.util.Queue;

/**
 * A node's replica of one consensus group or ring, as the node's loop drives it. One loop owns it,
 * and it never blocks.
 */
public interface GroupReplica {

    /**
     * Runs one turn.
     *
     * @param now the loop's monotonic clock, in nanoseconds
     * @param inputs the waiting inputs; empty afterwards
     */
    void turn(long now, Queue<ReplicaInput> inputs);

    /**
     * When the replica needs its next {@link ReplicaInput.Tick}, on the clock of its turns. The
     * loop asks after each turn. The first turn has a tick, and so has every turn for which this
     * time has come. An early tick does no harm.
     */
    long wakeNanos();

    /** Whether this node leads the group. */
    default boolean leads() {
        return false;
    }

    /** Whether a member may be made the group's leader, as far as this node knows. */
    default boolean mayLead(NodeId member) {
        return true;
    }

    /**
     * Whether other groups may act on this replica's state: it is neither corrupt nor in dispute.
     */
    default boolean isStateTrusted() {
        return true;
    }

    /** Takes the node's status among the sites, before a turn in which it is another. */
    default void follow(SiteStatus site) {}

    /** The index up to which a restart would find the log committed. */
    default long durableCommit() {
        return 0;
    }

    /** Whether neither its state nor its log has lost anything, as far as it knows. */
    default boolean isIntact() {
        return true;
    }

    /**
     * Whether it is isolated, and has applied and stored all that it will ever know as committed.
     */
    default boolean isFrozen() {
        return false;
    }

    /** The number of client requests that wait or are in flight. */
    int requestsInFlight();

    /** Refuses a request because the node's limit of requests in flight is reached. */
    void refuse(ReplicaInput.Request request);

    /** The node has not run for long. A turn follows at once. */
    default void wasPaused() {}

    /** The last term or round for which it has campaigned after a timeout; 0 if there was none. */
    default long timedOutTerm() {
        return 0;
    }

    /** From now on it waits so much longer than the election timeout. A turn follows at once. */
    default void setTimeoutSlack(long now, long slackNanos) {}
}
