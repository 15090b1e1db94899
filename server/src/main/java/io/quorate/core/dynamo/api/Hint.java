package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Row;

/**
 * A hint for hinted handoff: a filled row that a member outside the ring stores for an unreachable
 * replica.
 *
 * @param storedMillis when, by the wall clock of that member
 */
public record Hint(Id id, Bytes key, Row row, long storedMillis) {

    /** The seat of the replica, and the write that it missed. */
    public record Id(int seat, Dot dot) {

        public Id {
            if (seat < 0 || seat >= Dot.SEATS_MAX)
                throw new IllegalArgumentException("no seat: " + seat);
        }
    }

    public int bytes() {
        return 3 * Long.BYTES + key.size() + row.bytes();
    }
}
