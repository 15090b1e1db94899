package io.quorate.cli.verify;

import java.util.Locale;

/** The consistency model that a run checks. */
public enum Model {
    /** Every operation takes effect at one moment between its call and its response. */
    LINEARIZABLE,
    /**
     * Session guarantees: a read reflects the earlier writes and reads of its own session. Also, no
     * read returns a value that was never written.
     */
    SESSIONS,
    /** Checks both linearizability and session guarantees, using the same clients for both. */
    ALL,
    /** The guarantees of a Dynamo-style keyspace, which {@link QuorumWorkloadRun} checks. */
    QUORUM,
    /**
     * Strict serializability of transactions across consensus groups, which a {@link
     * TxnWorkloadRun} checks.
     */
    TRANSACTIONS,

    /** The guarantees of a partitioned keyspace. A {@link PartitionWorkloadRun} checks them. */
    PARTITIONS;

    boolean makesKeyspaces() {
        return this == QUORUM || this == TRANSACTIONS || this == PARTITIONS;
    }

    boolean includesLinearizability() {
        return this != SESSIONS;
    }

    boolean includesSessions() {
        return this != LINEARIZABLE;
    }

    /** The model's name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
