package io.quorate.adapter.metrics;

import io.quorate.core.store.StoreStats;
import io.quorate.replica.api.ReplicaStatus;

import java.util.Optional;

/**
 * The state of a node at one moment.
 *
 * @param replica the status of group 1
 * @param stats all groups, quorum keyspaces and peers
 * @param mailboxDepth the number of inputs that were queued at the last event loop iteration
 * @param requestsRefused the requests refused because of the limit on requests in flight
 * @param connections the open connections of clients
 * @param connectionsRefused the connections refused on all ports because of their limits
 * @param calls the memory that clients' calls take
 * @param disk the disk usage
 * @param store all open stores together
 */
public record NodeSample(
        ReplicaStatus replica,
        NodeStats stats,
        int mailboxDepth,
        long requestsRefused,
        int connections,
        long connectionsRefused,
        CallsSample calls,
        DiskSample disk,
        Optional<StoreStats> store) {}
