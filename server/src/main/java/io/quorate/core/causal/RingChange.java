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
     * Makes the keyspace directory adopt a newer ring version that a replica knows. After recovery
     * from a lost majority, the survivor may have learned a version from its peers' messages that
     * its directory log never received.
     */
    record Adopt(Ring later) implements RingChange {}

    /**
     * Starts the next step of a change of quorums or replicas, once all replicas have this ring
     * version and all writes made under earlier versions. Since cluster version 7.
     */
    record Advance(long version) implements RingChange {}
}
