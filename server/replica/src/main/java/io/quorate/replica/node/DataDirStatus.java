package io.quorate.replica.node;

import io.quorate.core.NodeId;

/**
 * Whether a node's data directory is known to hold all votes and entries that the node ever
 * acknowledged. The node cannot tell by itself: an empty directory looks the same on a new node and
 * on one that lost its disk.
 */
public sealed interface DataDirStatus {

    /** All members have accepted this data directory, or it has been used in the cluster before. */
    record Confirmed() implements DataDirStatus {}

    /**
     * The data directory is new. Some members have not yet said whether they knew this node with an
     * older directory, which would mean that it has lost its disk.
     */
    record New() implements DataDirStatus {}

    /**
     * The node takes part in the cluster, but it may have lost its disk. Some members have yet to
     * confirm that they know of no earlier data directory of this node.
     */
    record Unconfirmed() implements DataDirStatus {}

    /**
     * Another member refused this node, because that member remembers a different data directory id
     * for it. So this node has lost its disk, and with it its votes and its log.
     */
    record Refused(NodeId by) implements DataDirStatus {}

    /**
     * This node would begin an empty cluster, but a node in its {@code --initial-cluster} holds the
     * data of another cluster, and refuses it. The status lasts only while that node refuses.
     */
    record Blocked(NodeId by) implements DataDirStatus {}
}
