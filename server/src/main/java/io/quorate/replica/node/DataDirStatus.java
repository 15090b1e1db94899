package io.quorate.replica.node;

import io.quorate.core.NodeId;

/**
 * How certain it is that a node's disk holds everything that the node ever promised its cluster. A
 * new data directory looks the same on a new node and on a node that lost an earlier directory.
 */
public sealed interface DataDirStatus {

    /** All members have accepted this data directory, or it has been used in the cluster before. */
    record Confirmed() implements DataDirStatus {}

    /** The data directory is new, and some members have yet to say if they knew an older one. */
    record New() implements DataDirStatus {}

    /**
     * The node takes part, but it did not reach some members, which may still know an earlier
     * directory.
     */
    record Unconfirmed() implements DataDirStatus {}

    /** A member knew this node with an older data directory, whose votes and log are lost. */
    record Refused(NodeId by) implements DataDirStatus {}
}
