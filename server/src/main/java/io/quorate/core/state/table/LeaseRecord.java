package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.access.Owner;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Varints;

/**
 * A lease's time to live and deadline. When it ends, the attached keys are removed.
 *
 * @param ttlNanos the full time to live; 0 if it has ended, and its keys wait for a lock until the
 *     deadline
 * @param deadline the time of the log at which the lease ends; {@link #ENDED} if it has ended, but
 *     still has keys
 * @param user the number of its owner; 0, which is not stored, if it is everybody's
 */
record LeaseRecord(long ttlNanos, long deadline, long user) {

    /** The deadline of a lease that has ended, which is due at once and cannot be renewed. */
    static final long ENDED = 0;

    static LeaseRecord granted(long ttlNanos, long now, Owner owner) {
        return new LeaseRecord(ttlNanos, deadline(now, ttlNanos), owner.user());
    }

    /** The renewed lease. A deadline never moves nearer. */
    LeaseRecord renewed(long now) {
        return new LeaseRecord(ttlNanos, Math.max(deadline, deadline(now, ttlNanos)), user);
    }

    /** The longest leases leave only seven years of the log's time within a long. */
    private static long deadline(long now, long ttlNanos) {
        return now + Math.min(ttlNanos, Long.MAX_VALUE - now);
    }

    LeaseRecord ended() {
        return new LeaseRecord(ttlNanos, ENDED, user);
    }

    LeaseRecord endedUntil(long retryNanos) {
        return new LeaseRecord(0, retryNanos, user);
    }

    boolean isLive() {
        return deadline != ENDED && ttlNanos != 0;
    }

    Bytes encode() {
        var to = new RowWriter(3 * Varints.BYTES_MAX).varint(ttlNanos).varint(deadline);
        return (user == 0 ? to : to.varint(user)).done();
    }

    static LeaseRecord decode(Bytes row) {
        RowReader reader = new RowReader(row, "a lease");
        LeaseRecord lease =
                new LeaseRecord(
                        reader.varint(), reader.varint(), reader.isAtEnd() ? 0 : reader.varint());
        reader.end();
        return lease;
    }
}
