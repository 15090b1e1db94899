package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Row;

/**
 * A hint for hinted handoff: a row with its full context, which a member outside the ring stores
 * for an unreachable replica. {@code storedMillis} is by that member's wall clock.
 */
public record Hint(Id id, Bytes key, Row row, long storedMillis) {

    /**
     * Identifies a hint. {@code dot} is the write's id. {@code seat} says which replica missed the
     * write, by position in the replica set.
     */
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
