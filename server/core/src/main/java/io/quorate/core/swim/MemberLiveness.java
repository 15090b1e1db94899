package io.quorate.core.swim;

/** Whether one member believes another to be alive, suspect or dead. */
public enum MemberLiveness {
    /** The member has not been heard from yet, or is not probed. */
    UNKNOWN,
    ALIVE,
    /** The member has missed a probe, and may still refute the suspicion. */
    SUSPECT,
    /** The member did not refute the suspicion in time. A later refutation makes it alive again. */
    DEAD;

    boolean isSuspectOrDead() {
        return this == SUSPECT || this == DEAD;
    }
}
