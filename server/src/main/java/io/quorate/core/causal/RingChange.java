package io.quorate.core.causal;

/**
 * A change of a ring's membership, which a replica proposes to the directory. A change that is late
 * or repeated has no effect.
 */
public sealed interface RingChange {

    /** Follows a membership change: removed members start to leave, and others replace them. */
    record Follow() implements RingChange {}

    /** A new replica has merged the rows of all others. */
    record Joined(int seat) implements RingChange {}

    /** A leaving replica has handed off its writes, or the ring has stopped waiting for it. */
    record Left(int seat) implements RingChange {}

    /**
     * The directory adopts a newer ring version from a replica. Versions spread with the ring's
     * messages, so a sole surviving member may know one whose log entries were lost with the other
     * members.
     */
    record Adopt(Ring later) implements RingChange {}

    /**
     * Starts the next step of an alteration, once all replicas have this ring version and the
     * writes of earlier ones. Since cluster version 7.
     */
    record Advance(long version) implements RingChange {}
}
