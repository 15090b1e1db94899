package io.quorate.core.causal;

/**
 * A change to a quorum keyspace's replica set. A replica proposes it to group 1, which stores all
 * replica sets in the keyspace directory. A late or repeated change has no effect.
 */
public sealed interface RingChange {

    /** Adapts the replica set to the cluster's voters: replicas on removed nodes are replaced. */
    record Follow() implements RingChange {}

    /** A new replica has merged the rows of all others. */
    record Joined(int seat) implements RingChange {}

    /** A leaving replica has handed off its writes, or the ring has stopped waiting for it. */
    record Left(int seat) implements RingChange {}

    /**
     * Updates a ring's configuration in the keyspace directory to a newer version that a replica
     * has. This is needed after recovery from a lost majority. The surviving node may have learned
     * the newer version from its peers, while its own copy of the directory still had the older
     * one.
     */
    record Adopt(Ring later) implements RingChange {}

    /**
     * Starts the next step of a multi-step change of the ring's quorums or replicas. It is proposed
     * once every replica knows ring version {@code version} and has all writes made under earlier
     * ring versions. This command exists since cluster version 7.
     */
    record Advance(long version) implements RingChange {}

    /**
     * The operator lets the replicas go on with the rows that they have, although all have lost
     * some. This command exists since cluster version 10.
     */
    record Recover() implements RingChange {}
}
