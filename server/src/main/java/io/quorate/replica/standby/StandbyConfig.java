package io.quorate.replica.standby;

import io.quorate.core.NodeId;

import java.util.OptionalLong;

/**
 * A node's settings for failover between sites (data centers).
 *
 * @param timeoutNanos the duration of the leases that sites grant each other. This node sets it for
 *     the whole cluster while it leads group 1, the metadata group. 0 turns these leases off; empty
 *     keeps the cluster's current value
 * @param periodNanos the time between heartbeats, and between measurements of replication lag
 * @param process a random id of this process, new at each start
 */
public record StandbyConfig(
        NodeId self, String site, OptionalLong timeoutNanos, long periodNanos, long process) {

    /** The heartbeat period in production. */
    public static final long PERIOD_NANOS = 500_000_000;

    /**
     * The shortest standby timeout, in heartbeat periods. A lease that one site grants to another
     * lasts for the standby timeout. Up to two periods of it may have passed when the lease
     * arrives, so the timeout must be well above two periods.
     */
    public static final int TIMEOUT_PERIODS_MIN = 6;

    /** A node that sends no heartbeat for this long counts as down. */
    long silenceNanos() {
        return 3 * periodNanos;
    }
}
