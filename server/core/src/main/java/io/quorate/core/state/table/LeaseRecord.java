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
 * @param load the kind of a loaded lease whose id is in the range of keys' own leases
 */
record LeaseRecord(long ttlNanos, long deadline, long user, Load load)
        implements ExpiringTable.Row {

    /** The stored row has one flag for {@code ORDINARY}, and two for {@code TIME_TO_LIVE}. */
    enum Load {
        /** The lease was granted here, or has a low id. */
        NONE,
        ORDINARY,
        /** It works as an ordinary lease, but a save keeps only the time that is left. */
        TIME_TO_LIVE
    }

    /**
     * The deadline value that marks a lease as ended. Such a lease is due for removal at once, and
     * cannot be renewed.
     */
    static final long ENDED = 0;

    static LeaseRecord granted(long ttlNanos, long now, Owner owner) {
        return new LeaseRecord(ttlNanos, deadline(now, ttlNanos), owner.user(), Load.NONE);
    }

    static LeaseRecord loaded(LoadStep.SavedLease saved, long now) {
        Load load = saved.isOfKey() ? Load.TIME_TO_LIVE : Load.ORDINARY;
        return new LeaseRecord(
                saved.ttlNanos(),
                deadline(now, saved.ttlNanos()),
                saved.user(),
                saved.id() >= LeaseTable.TTL_LEASE_ID_MIN ? load : Load.NONE);
    }

    /** Whether this lease, which has this id, is the one behind a key's time to live. */
    boolean isOfKey(long id) {
        return id >= LeaseTable.TTL_LEASE_ID_MIN && load == Load.NONE;
    }

    /** Whether this lease is a key's time to live, here or where it was saved. */
    boolean isTimeToLive(long id) {
        return isOfKey(id) || load == Load.TIME_TO_LIVE;
    }

    /** The renewed lease. Its deadline never moves earlier. */
    LeaseRecord renewed(long now) {
        return new LeaseRecord(ttlNanos, Math.max(deadline, deadline(now, ttlNanos)), user, load);
    }

    /**
     * Adds a TTL to the time, capped at {@code Long.MAX_VALUE}. Without the cap, the longest TTL
     * (about 285 years) would overflow once the clock has run for seven years.
     */
    private static long deadline(long now, long ttlNanos) {
        return now + Math.min(ttlNanos, Long.MAX_VALUE - now);
    }

    LeaseRecord ended() {
        return new LeaseRecord(ttlNanos, ENDED, user, load);
    }

    LeaseRecord endedUntil(long retryNanos) {
        return new LeaseRecord(0, retryNanos, user, load);
    }

    boolean isLive() {
        return deadline != ENDED && ttlNanos != 0;
    }

    @Override
    public Bytes encode() {
        var to = new RowWriter(3 * Varints.BYTES_MAX).varint(ttlNanos).varint(deadline);
        return switch (load) {
            case NONE -> (user == 0 ? to : to.varint(user)).done();
            case ORDINARY -> to.varint(user).flag(true).done();
            case TIME_TO_LIVE -> to.varint(user).flag(true).flag(true).done();
        };
    }

    static LeaseRecord decode(Bytes row) {
        var from = new RowReader(row, "a lease");
        var lease =
                new LeaseRecord(
                        from.varint(),
                        from.varint(),
                        from.isAtEnd() ? 0 : from.varint(),
                        load(from));
        from.end();
        return lease;
    }

    private static Load load(RowReader from) {
        if (from.isAtEnd() || !from.flag()) return Load.NONE;
        return !from.isAtEnd() && from.flag() ? Load.TIME_TO_LIVE : Load.ORDINARY;
    }
}
