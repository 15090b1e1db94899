package io.quorate.replica.node;

import io.quorate.core.NodeId;

/**
 * How certain it is that a node's disk holds everything that the node ever promised its cluster. A
 * new data directory looks the same on a new node and on a node that lost an earlier directory.
 */
public sealed interface DataDirStatus {

    /**
     * Every member has accepted the node with this directory, or the directory has already taken
     * part.
     */
    record Confirmed() implements DataDirStatus {}

    /**
     * The directory is new, and some members have not yet said whether they know an earlier one.
     */
    record New() implements DataDirStatus {}

    /**
     * The node takes part, but it did not reach some members, which may still know an earlier
     * directory.
     */
    record Unconfirmed() implements DataDirStatus {}

    /**
     * A member knows the node by an earlier directory, which is lost together with its promises.
     */
    record Refused(NodeId by) implements DataDirStatus {}
}
