package io.quorate.verify.causal;

import java.util.Locale;

/**
 * The guarantees of a quorum keyspace. A read <em>reflects</em> an earlier operation if it returns
 * no value that the operation knew to be replaced, and lacks none of the operation's values unless
 * a write has replaced it.
 */
public enum Promise {
    /** A read returns only values that were put, and never both a value and its replacement. */
    EXACT_SIBLINGS,
    /** A read reflects each earlier write whose replicas must overlap with its own. */
    QUORUMS_MEET,
    /**
     * A read from a majority of replicas reflects each earlier majority read from the same number
     * of replicas or fewer.
     */
    READS_STAY,
    /** A read reflects the earlier writes of its session. */
    READ_YOUR_WRITES,
    /** A read reflects the earlier reads of its session. */
    MONOTONIC_READS,
    /**
     * After a session reads a value, its reads reflect the earlier writes of that value's writer.
     */
    MONOTONIC_WRITES,
    /**
     * After a session reads a value, its reads reflect the earlier reads of that value's writer.
     */
    WRITES_FOLLOW_READS;

    /**
     * Whether this promise requires {@code read} to reflect {@code other}, an earlier, completed
     * operation on the same key.
     *
     * @param observedNanos among the puts of {@code other}'s session that the reader's session has
     *     seen, when the latest one began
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
