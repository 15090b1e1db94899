package io.quorate.replica.standby;

import io.quorate.core.NodeId;

import java.util.OptionalLong;

/**
 * A node's settings for failover between sites (data centers).
 *
 * @param timeoutNanos the length of the lease between sites, which this node sets for the cluster
 *     while it leads group 1; 0 turns leases off, and empty changes nothing
 * @param periodNanos the time between heartbeats, and between measurements of replication lag
 * @param process a random id of this process, new at each start
 */
public record StandbyConfig(
        NodeId self, String site, OptionalLong timeoutNanos, long periodNanos, long process) {

    /** The heartbeat period in production. */
    public static final long PERIOD_NANOS = 500_000_000;

    /**
     * The shortest standby timeout, in heartbeat periods. Leases between sites last for that
     * timeout. A lease can be two periods old when it arrives, so the timeout must be well above
     * two.
     */
    public static final int TIMEOUT_PERIODS_MIN = 6;

    /** A node that sends no heartbeat for this long counts as down. */
    long silenceNanos() {
        return 3 * periodNanos;
    }
}
