package io.quorate.core.planner;

import io.quorate.core.NodeId;

/**
 * What the planner knows of one member.
 *
 * @param site empty if it is not known
 * @param zone empty if it has none
 * @param host the machine that it runs on
 * @param capacity how many groups and rings it can hold, with group 1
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
        /** The node is silent, and may be restarting. It gets no new replica. */
        DOWN,
        /** The node has been silent for so long that a move to it is called off. */
        STALLED,
        /** The node has been silent for so long that its replicas are made again elsewhere. */
        DEAD
    }

    public boolean isUp() {
        return health == Health.UP;
    }
}
