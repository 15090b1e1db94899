package io.quorate.verify.session;

/** The guarantees of sessions (Terry and others 1994, section 3). */
public enum Guarantee {
    /** A read shows the earlier writes of its session. */
    READ_YOUR_WRITES,
    /** A read shows everything that earlier reads of its session showed. */
    MONOTONIC_READS,
    /** A write takes effect after the earlier writes of its session. */
    MONOTONIC_WRITES,
    /** A write takes effect after everything that earlier reads of its session showed. */
    WRITES_FOLLOW_READS
}
