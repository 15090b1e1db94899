package io.quorate.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * When a key expires, unless it is put again: with a lease, or after a time to live. In either
 * field, 0 means none.
 */
record KeyExpiry(long lease, long ttlMs) {

    static final KeyExpiry NEVER = new KeyExpiry(0, 0);

    static KeyExpiry of(long lease) {
        return new KeyExpiry(lease, 0);
    }

    /** Refuses a time to live below a millisecond. The server checks the exact bounds. */
    static KeyExpiry of(Duration ttl) {
        long ttlMs = TimeUnit.MILLISECONDS.convert(ttl);
        if (ttlMs < 1) throw KvException.invalid("a time to live is 1 s to 30 days");
        return new KeyExpiry(0, ttlMs);
    }
}
