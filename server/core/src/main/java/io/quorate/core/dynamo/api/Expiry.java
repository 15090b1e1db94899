package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;

/** An entry of the expiry index: the earliest time at which one of a key's values expires. */
public record Expiry(long millis, Bytes key) implements Comparable<Expiry> {

    /** Sorts before every real entry, so a scan can start here. */
    public static final Expiry FIRST = new Expiry(0, Bytes.EMPTY);

    @Override
    public int compareTo(Expiry other) {
        int byTime = Long.compare(millis, other.millis);
        return byTime != 0 ? byTime : key.compareTo(other.key);
    }
}
