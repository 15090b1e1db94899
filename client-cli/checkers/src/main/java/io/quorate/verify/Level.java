package io.quorate.verify;

/** The consistency level of a read. */
public enum Level {
    /** The read shows every write that was acknowledged before it began. */
    LINEARIZABLE,
    /** The read shows at least what the session guarantees require. */
    SESSION,
    /** The read shows some state of the past. */
    EVENTUAL
}
