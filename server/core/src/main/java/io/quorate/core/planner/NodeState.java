package io.quorate.core.planner;

import io.quorate.core.NodeId;

/**
 * What the planner knows of one member.
 *
 * @param site the member's site (data center); empty if unknown
 * @param zone the member's zone; empty if it has none
 * @param host the machine that the member runs on
 * @param capacity how many consensus groups and leaderless keyspaces the member can hold, including
 *     the metadata group (group 1)
 */
public record NodeState(
        NodeId id,
        String site,
        String zone,
        String host,
        Health health,
        DiskUsage disk,
        int capacity) {

    public enum Health {
        UP,
        /** The node is not responding, and may be restarting. It gets no new replica. */
        DOWN,
        /**
         * The node has been unresponsive for so long that replica moves to this node are cancelled.
         */
        STALLED,
        /**
         * The node has been unresponsive for so long that its replicas are rebuilt on other nodes.
         */
        DEAD
    }

    public boolean isUp() {
        return health == Health.UP;
    }
}
