package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;

/** An entry of the index of times to live: when the first value of a key expires. */
public record Expiry(long millis, Bytes key) implements Comparable<Expiry> {

    /** Before all entries. */
    public static final Expiry FIRST = new Expiry(0, Bytes.EMPTY);

    @Override
    public int compareTo(Expiry other) {
        return millis == other.millis
                ? key.compareTo(other.key)
                : Long.compare(millis, other.millis);
    }
}
