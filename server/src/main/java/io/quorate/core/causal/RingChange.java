package io.quorate.core.causal;

/**
 * A change of a ring's membership, which a replica proposes to the directory. A change that is late
 * or repeated has no effect.
 */
public sealed interface RingChange {

    /** Adapts to the cluster's voters: replicas on removed nodes leave, and others replace them. */
    record Follow() implements RingChange {}

    /** A new replica has merged the rows of all others. */
    record Joined(int seat) implements RingChange {}

    /** A leaving replica has handed off its writes, or the ring has stopped waiting for it. */
    record Left(int seat) implements RingChange {}

    /**
     * Makes the keyspace directory adopt a newer ring version that a replica knows. This is needed
     * after recovery from a lost majority: the survivor may have learned that version from its
     * peers, while its own copy of the directory is older.
     */
    record Adopt(Ring later) implements RingChange {}

    /**
     * Starts the next step of a change of quorums or replicas, once all replicas have this ring
     * version and all writes made under earlier versions. Since cluster version 7.
     */
    record Advance(long version) implements RingChange {}
}
