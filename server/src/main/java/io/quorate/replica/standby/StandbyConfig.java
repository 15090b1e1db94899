package io.quorate.replica.standby;

import io.quorate.core.NodeId;

import java.util.OptionalLong;

/**
 * A node's settings for sites.
 *
 * @param timeoutNanos the standby timeout that this node records while it leads group 1; 0 turns it
 *     off, and empty leaves it as it is
 * @param periodNanos between two heartbeats, and between two measurements of the lag
 * @param process a random number that is new at each start
 */
public record StandbyConfig(
        NodeId self, String site, OptionalLong timeoutNanos, long periodNanos, long process) {

    /** The heartbeat period in production. */
    public static final long PERIOD_NANOS = 500_000_000;

    /**
     * The shortest standby timeout (the length of a lease between sites), in heartbeat periods. A
     * lease is already up to two periods old when it arrives.
     */
    public static final int TIMEOUT_PERIODS_MIN = 6;

    /** A node that sends no heartbeat for this long counts as down. */
    long silenceNanos() {
        return 3 * periodNanos;
    }
}
