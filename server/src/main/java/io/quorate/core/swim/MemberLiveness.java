package io.quorate.core.swim;

/** Whether one member believes another to be alive, suspect or dead. */
public enum MemberLiveness {
    /** Nothing was heard of it yet, or it is not probed. */
    UNKNOWN,
    ALIVE,
    /** It has missed a probe, and may still refute that. */
    SUSPECT,
    /** It has not refuted in time. It is alive again as soon as it does. */
    DEAD;

    boolean isSuspectOrDead() {
        return this == SUSPECT || this == DEAD;
    }
}
