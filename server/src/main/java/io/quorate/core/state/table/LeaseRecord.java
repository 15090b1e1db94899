package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Varints;

/**
 * A lease's time to live and deadline. When it ends, the attached keys are removed.
 *
 * @param ttlNanos the full time to live
 * @param deadline the time of the log at which the lease ends; {@link #ENDED} if it has ended, but
 *     still has keys
 */
record LeaseRecord(long ttlNanos, long deadline) {

    /** The deadline of a lease that has ended, which is due at once and cannot be renewed. */
    static final long ENDED = 0;

    static LeaseRecord granted(long ttlNanos, long now) {
        return new LeaseRecord(ttlNanos, now + ttlNanos);
    }

    /** The renewed lease. A deadline never moves nearer. */
    LeaseRecord renewed(long now) {
        return new LeaseRecord(ttlNanos, Math.max(deadline, now + ttlNanos));
    }

    LeaseRecord ended() {
        return new LeaseRecord(ttlNanos, ENDED);
    }

    boolean isLive() {
        return deadline != ENDED;
    }

    Bytes encode() {
        return new RowWriter(2 * Varints.BYTES_MAX).varint(ttlNanos).varint(deadline).done();
    }

    static LeaseRecord decode(Bytes row) {
        RowReader reader = new RowReader(row, "a lease");
        LeaseRecord lease = new LeaseRecord(reader.varint(), reader.varint());
        reader.end();
        return lease;
    }
}
