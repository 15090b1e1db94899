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

    /** The data directory is new, and some members have yet to say if they knew an older one. */
    record New() implements DataDirStatus {}

    /**
     * The node takes part in the cluster, but some members have yet to confirm that they knew no
     * earlier data directory of it.
     */
    record Unconfirmed() implements DataDirStatus {}

    /** A member knew this node with an older data directory, whose votes and log are lost. */
    record Refused(NodeId by) implements DataDirStatus {}
}
