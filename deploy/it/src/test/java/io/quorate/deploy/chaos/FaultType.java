package io.quorate.deploy.chaos;

/** The kinds of faults that can be injected into one member and then healed. */
enum FaultType {
    /** SIGKILL; healed by a start. */
    KILL,
    /** SIGTERM, and an orderly end; healed by a start. */
    STOP,
    /** It stands still, and its connections stay open; healed by resuming it. */
    PAUSE,
    /** No packet reaches it or leaves it; healed by a connected network. */
    CUT,
    /** No packet of others, or of one of them, reaches it, and its own reach them. */
    DEAF,
    /** No packet of its own reaches another member, and theirs reach it. */
    MUTE,
    /** Its bandwidth is limited; healed by lifting the limit. */
    SLOW,
    /** Its wall clock is hours ahead, all at once, and then right again. */
    AHEAD,
    /** Its wall clock is hours behind, all at once, and then right again. */
    BEHIND,
    /** Its disk has no space left; healed by freeing space. */
    FULL
}
