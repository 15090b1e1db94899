package io.quorate.client;

import java.time.Duration;

/** A lease: its id, how long it lasts after each renewal, and how long it still lasts. */
public record LeaseResult(Header header, long lease, Duration ttl, Duration left)
        implements CallResult {}
