package io.quorate.verify.causal;

import java.util.Locale;

/**
 * What a quorum keyspace promises. A read knows an earlier operation if it shows no value that the
 * operation knew to be replaced, and lacks none of its values unless a write has replaced it.
 */
public enum Promise {
    /** A read shows only values that were put, and none beside a value that replaced it. */
    EXACT_SIBLINGS,
    /** A read knows each earlier write whose replicas must overlap with its own. */
    QUORUMS_MEET,
    /** A read of a majority knows each earlier read of a majority that was no larger. */
    READS_STAY,
    /** A session's read knows the session's writes. */
    READ_YOUR_WRITES,
    /** A session's read knows the session's reads. */
    MONOTONIC_READS,
    /** A session that has read a value knows what its writer had written before. */
    MONOTONIC_WRITES,
    /** A session that has read a value knows what its writer had read before. */
    WRITES_FOLLOW_READS;

    /**
     * Whether a read has to know an operation on its key that was done before it began.
     *
     * @param observedNanos when the last put began that the reader's session has seen of the other
     *     operation's session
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
