package io.quorate.core.swim;

/** What one member believes about another. */
public enum Verdict {
    /** Nothing was heard of it yet, or it is not probed. */
    UNKNOWN,
    ALIVE,
    /** It has missed a probe, and may still refute that. */
    SUSPECT,
    /** It has not refuted in time. It is alive again as soon as it does. */
    DEAD;

    boolean isDoubt() {
        return this == SUSPECT || this == DEAD;
    }
}
