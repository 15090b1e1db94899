package io.quorate.verify.causal;

import java.util.Locale;

/**
 * The guarantees of a quorum keyspace. Some require a read to <em>reflect</em> an earlier
 * operation, which means two things. First, the read returns no value that the earlier operation
 * knew to be overwritten. Second, it returns every value that the earlier operation read or wrote,
 * unless another write has replaced that value.
 */
public enum Promise {
    /** A read returns only values that were put, and never both a value and its replacement. */
    EXACT_SIBLINGS,
    /** A read sees an earlier write if the read's R plus the write's W exceeds N. */
    QUORUMS_MEET,
    /**
     * After a read from a majority of replicas has completed, every later read from at least as
     * many replicas sees the writes that the first read saw.
     */
    READS_STAY,
    /** A read reflects the earlier writes of its session. */
    READ_YOUR_WRITES,
    /** A read reflects the earlier reads of its session. */
    MONOTONIC_READS,
    /** A session that has read a value also sees all earlier writes by that value's writer. */
    MONOTONIC_WRITES,
    /** After a session reads a value, its later reads see all that the value's writer had read. */
    WRITES_FOLLOW_READS;

    /**
     * Whether this consistency guarantee requires {@code read} to reflect {@code other}, an
     * earlier, completed operation on the same key.
     *
     * @param observedNanos the start time of the latest put that the reading session has seen from
     *     the session of {@code other}
     */
    boolean binds(Access read, Access other, int copies, long observedNanos) {
        boolean isOwn = read.session() != 0 && other.session() == read.session();
        return switch (this) {
            case EXACT_SIBLINGS -> false;
            case QUORUMS_MEET -> !other.isRead() && other.replicas() + read.replicas() > copies;
            case READS_STAY ->
                    other.isRead()
                            && 2 * other.replicas() > copies
                            && read.replicas() >= other.replicas();
            case READ_YOUR_WRITES -> isOwn && !other.isRead();
            case MONOTONIC_READS -> isOwn && other.isRead();
            case MONOTONIC_WRITES -> !isOwn && !other.isRead() && other.isDoneBefore(observedNanos);
            case WRITES_FOLLOW_READS ->
                    !isOwn && other.isRead() && other.isDoneBefore(observedNanos);
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
