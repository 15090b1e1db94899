package io.quorate.client;

import java.time.Duration;

/**
 * A lease.
 *
 * @param lease its id
 * @param ttl how long it lasts after each renewal
 * @param left how long it still lasts
 */
public record LeaseResult(Header header, long lease, Duration ttl, Duration left)
        implements CallResult {}
