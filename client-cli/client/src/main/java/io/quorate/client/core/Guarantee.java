package io.quorate.client.core;

/**
 * The guarantees of a session, as Terry and others define them in "Session Guarantees for Weakly
 * Consistent Replicated Data" (1994). A session can have each of them without the others.
 */
public enum Guarantee {
    /** A read shows the session's earlier writes. */
    READ_YOUR_WRITES("read your writes"),
    /** A read shows everything that the session's earlier reads showed. */
    MONOTONIC_READS("monotonic reads"),
    /** A write takes effect after the session's earlier writes. */
    MONOTONIC_WRITES("monotonic writes"),
    /** A write takes effect after everything that the session's earlier reads showed. */
    WRITES_FOLLOW_READS("writes follow reads");

    private final String words;

    Guarantee(String words) {
        this.words = words;
    }

    /** The guarantee's human-readable name, in lower case. */
    public String words() {
        return words;
    }
}
