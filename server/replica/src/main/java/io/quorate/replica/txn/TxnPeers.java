package io.quorate.replica.txn;

import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;

import java.util.List;

/** How two-phase commit reaches the groups whose leaders may lack each other's replicas. */
public interface TxnPeers {

    /** The newest directory that this node has seen. */
    Directory directory();

    boolean isPlaced(GroupId group);

    /** The other nodes that hold a group, the likeliest leader first. */
    List<NodeId> nodes(GroupId group);

    /** Sends an update to a node's replica of a group. It may be lost. */
    void send(GroupId group, NodeId to, TxnUpdate update);
}
