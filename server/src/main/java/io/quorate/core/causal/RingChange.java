package io.quorate.core.causal;

/**
 * A change of a ring's membership, which a replica proposes to the directory. A change that is late
 * or repeated has no effect.
 */
public sealed interface RingChange {

    /** Replicas that are no members begin to leave, and other members take the free places. */
    record Follow() implements RingChange {}

    /** A new replica has merged the rows of all others. */
    record Joined(int seat) implements RingChange {}

    /** A leaving replica has handed off its writes, or is given up. */
    record Left(int seat) implements RingChange {}

    /**
     * The directory takes a later version from a replica. Versions spread with the ring's messages,
     * so a sole survivor may know one whose entries in the log were lost with the other members.
     */
    record Adopt(Ring later) implements RingChange {}

    /**
     * All replicas have this version, and the writes of earlier ones. So an alteration takes its
     * next step. From cluster version 7 on.
     */
    record Advance(long version) implements RingChange {}
}
