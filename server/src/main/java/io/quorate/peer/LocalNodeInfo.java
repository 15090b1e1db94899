package io.quorate.peer;

import io.quorate.core.NodeId;

import java.util.Map;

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
 * @param host the machine that the node runs on; empty if none is configured
 * @param site the node's site, or the default site if none is configured
 * @param capacity how many groups and rings the node can hold
 * @param etcdAddresses where clients reach the ports that serve one keyspace, by its name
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
        String host,
        String site,
        StoreCapacity capacity,
        Map<String, String> etcdAddresses) {}
