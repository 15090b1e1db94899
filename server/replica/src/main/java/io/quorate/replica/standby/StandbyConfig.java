package io.quorate.replica.standby;

import io.quorate.core.NodeId;

import java.util.Optional;

/**
 * A node's settings for failover between sites (data centers).
 *
 * @param timeoutNanos the duration of the leases that sites grant each other. This node sets it for
 *     the whole cluster while it leads group 1. 0 turns these leases off; empty keeps the cluster's
 *     current value
 * @param periodNanos the time between heartbeats, and between measurements of replication lag
 * @param process a random id of this process, new at each start
 */
public record StandbyConfig(
        NodeId self, String site, Optional<Long> timeoutNanos, long periodNanos, long process) {

    /** The heartbeat period in production. */
    public static final long PERIOD_NANOS = 500_000_000;

    /**
     * The shortest allowed standby timeout, in heartbeat periods. The standby timeout is the
     * duration of the leases that sites grant each other. A lease may already be two periods old
     * when it arrives, so it must last much longer than that.
     */
    public static final int TIMEOUT_PERIODS_MIN = 6;

    /** A node that sends no heartbeat for this long counts as down. */
    long silenceNanos() {
        return 3 * periodNanos;
    }
}
