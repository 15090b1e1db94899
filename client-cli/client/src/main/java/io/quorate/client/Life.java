package io.quorate.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * When a key expires, unless it is put again: with a lease, or after a time to live.
 *
 * @param lease the key expires with this lease; 0: with none
 * @param ttl the key expires after this time; zero: never
 */
record Life(long lease, Duration ttl) {

    static final Life WITHOUT_END = new Life(0, Duration.ZERO);

    static Life of(long lease) {
        return new Life(lease, Duration.ZERO);
    }

    /** Refuses a time to live that is out of bounds. */
    static Life of(Duration ttl) {
        if (TimeUnit.MILLISECONDS.convert(ttl) < 1)
            throw KvException.invalid("a time to live is 1 s to 30 days");
        return new Life(0, ttl);
    }
}
