package io.quorate.adapter.metrics;

import io.quorate.core.swim.SwimStatus;
import io.quorate.replica.ReplicaStatus;

/**
 * The state of a node at a moment.
 *
 * @param replica the replica's status
 * @param liveness what the failure detector knows
 * @param mailboxDepth the number of arrivals that the last turn found
 * @param requestsRefused the requests refused because of the limit on requests in flight
 * @param connections the open connections of clients
 * @param connectionsRefused the connections refused on all ports because of their limits
 * @param calls the memory that clients' calls take
 * @param disk the use of the disk
 */
public record NodeReading(
        ReplicaStatus replica,
        SwimStatus liveness,
        int mailboxDepth,
        long requestsRefused,
        int connections,
        long connectionsRefused,
        CallsReading calls,
        DiskReading disk) {}
