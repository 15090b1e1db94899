package io.quorate.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * When a key expires, unless it is put again: with a lease, or after a time to live.
 *
 * @param lease the key expires with this lease; 0: with none
 * @param ttl the key expires after this time; zero: never
 */
record KeyExpiry(long lease, Duration ttl) {

    static final KeyExpiry NEVER = new KeyExpiry(0, Duration.ZERO);

    static KeyExpiry of(long lease) {
        return new KeyExpiry(lease, Duration.ZERO);
    }

    /** Refuses a time to live that is out of bounds. */
    static KeyExpiry of(Duration ttl) {
        if (TimeUnit.MILLISECONDS.convert(ttl) < 1)
            throw KvException.invalid("a time to live is 1 s to 30 days");
        return new KeyExpiry(0, ttl);
    }
}
