package io.quorate.verify;

/** The condition of a conditional put. */
public sealed interface Condition {

    /** The key does not exist. */
    record IsAbsent() implements Condition {}

    /** The key was last changed at this revision, which is at least 1. */
    record HasRevision(long modRevision) implements Condition {}

    /** The key holds this value. */
    record HasValue(String value) implements Condition {}
}
