package io.quorate.peer;

import io.quorate.core.NodeId;
import io.quorate.core.placement.Sites;

/**
 * What this node tells clients and peers about itself.
 *
 * @param clusterId the same on all members of a cluster
 * @param incarnation the random id of the data directory
 * @param clientAddress the host:port for clients
 * @param peerAddress the host:port for peers
 * @param version the release
 * @param engine the consensus engine: "raft" or "paxos"
 * @param zone empty if the node has none
 * @param site the default one if the node names none
 * @param capacity how many groups and rings the node can hold
 */
public record LocalNodeInfo(
        long clusterId,
        NodeId node,
        long incarnation,
        String clientAddress,
        String peerAddress,
        String version,
        String engine,
        String zone,
        String site,
        StoreCapacity capacity) {

    /** For a node without a site, and without a limit on groups and rings. */
    public LocalNodeInfo(
            long clusterId,
            NodeId node,
            long incarnation,
            String clientAddress,
            String peerAddress,
            String version,
            String engine,
            String zone) {
        this(
                clusterId,
                node,
                incarnation,
                clientAddress,
                peerAddress,
                version,
                engine,
                zone,
                Sites.DEFAULT,
                StoreCapacity.UNLIMITED);
    }
}
