package io.quorate.client;

import java.time.Duration;

/** A change of a counter or a set in a quorum keyspace, for {@link Kv#update}. */
public sealed interface Update {

    /** Adds to a counter, which is 0 if it does not exist. The amount may be negative. */
    record Increment(long amount) implements Update {}

    /**
     * Adds an element to a set.
     *
     * @param ttl how long it stays unless it is added again: 1 second to 30 days; zero: no end
     */
    record Add(Bytes element, Duration ttl) implements Update {}

    /** Removes an element from a set. A concurrent addition of it stays. */
    record Remove(Bytes element) implements Update {}
}
