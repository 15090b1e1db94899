package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.access.Owner;
import io.quorate.core.command.LoadStep;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Varints;

/**
 * A lease's time to live and deadline. When the lease ends, its keys are removed.
 *
 * @param ttlNanos the full time to live. 0 marks an ended lease whose keys cannot be removed yet,
 *     because a transaction has locked one of them. The removal then waits until {@code deadline}
 * @param deadline when the lease ends, by the log's replicated clock; {@link #ENDED} if it has
 *     ended and its remaining keys are due for removal now
 * @param user the owner's id; 0 if there is no owner, in which case the stored row omits this field
 * @param isLoadedHigh whether a load brought this lease with an id that would otherwise make it a
 *     key's own. Only then does the stored row have this field
 */
record LeaseRecord(long ttlNanos, long deadline, long user, boolean isLoadedHigh)
        implements ExpiringTable.Row {

    /**
     * The deadline value that marks a lease as ended. Such a lease is due for removal at once, and
     * cannot be renewed.
     */
    static final long ENDED = 0;

    static LeaseRecord granted(long ttlNanos, long now, Owner owner) {
        return new LeaseRecord(ttlNanos, deadline(now, ttlNanos), owner.user(), false);
    }

    static LeaseRecord loaded(LoadStep.SavedLease saved, long now) {
        return new LeaseRecord(
                saved.ttlNanos(),
                deadline(now, saved.ttlNanos()),
                0,
                saved.id() >= LeaseTable.TTL_LEASE_ID_MIN);
    }

    /** Whether this lease, which has this id, is the one behind a key's time to live. */
    boolean isOfKey(long id) {
        return id >= LeaseTable.TTL_LEASE_ID_MIN && !isLoadedHigh;
    }

    /** The renewed lease. Its deadline never moves earlier. */
    LeaseRecord renewed(long now) {
        return new LeaseRecord(
                ttlNanos, Math.max(deadline, deadline(now, ttlNanos)), user, isLoadedHigh);
    }

    /**
     * Adds a TTL to the time, capped at {@code Long.MAX_VALUE}. Without the cap, the longest TTL
     * (about 285 years) would overflow once the clock has run for seven years.
     */
    private static long deadline(long now, long ttlNanos) {
        return now + Math.min(ttlNanos, Long.MAX_VALUE - now);
    }

    LeaseRecord ended() {
        return new LeaseRecord(ttlNanos, ENDED, user, isLoadedHigh);
    }

    LeaseRecord endedUntil(long retryNanos) {
        return new LeaseRecord(0, retryNanos, user, isLoadedHigh);
    }

    boolean isLive() {
        return deadline != ENDED && ttlNanos != 0;
    }

    @Override
    public Bytes encode() {
        var to = new RowWriter(3 * Varints.BYTES_MAX).varint(ttlNanos).varint(deadline);
        if (isLoadedHigh) return to.varint(user).flag(true).done();
        return (user == 0 ? to : to.varint(user)).done();
    }

    static LeaseRecord decode(Bytes row) {
        var from = new RowReader(row, "a lease");
        var lease =
                new LeaseRecord(
                        from.varint(),
                        from.varint(),
                        from.isAtEnd() ? 0 : from.varint(),
                        !from.isAtEnd() && from.flag());
        from.end();
        return lease;
    }
}
