package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.table.LeaseTable;
import io.quorate.core.state.txn.Footprint;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The keys whose locks have kept an expired lease from being removed. The leader proposes no new
 * lock on them, so that overlapping transactions cannot keep the lease forever. A vote refuses only
 * the keys that it reads, while the lock of a range with a limit covers more.
 *
 * <p>This is a hint in memory, on which no outcome of an entry depends. Each attempt to remove a
 * lease adds its keys again.
 */
final class LockedLeaseKeys {

    /** One key is enough to hold back the locks on a range. The others follow as these go. */
    private static final int KEYS_MAX = 1_024;

    private final LeaseTable leases;
    private final NavigableMap<Bytes, Long> leaseByRow = new TreeMap<>();

    LockedLeaseKeys(LeaseTable leases) {
        this.leases = leases;
    }

    /** Adds a key, in its stored form. */
    void add(Bytes row, long lease) {
        if (leaseByRow.size() < KEYS_MAX) leaseByRow.put(Bytes.wrap(row.toArray()), lease);
    }

    /** Forgets the keys of the leases that have been removed. */
    void prune() {
        leaseByRow.values().removeIf(lease -> !leases.awaitsRemoval(lease));
    }

    boolean overlaps(Footprint keys) {
        return !leaseByRow.isEmpty() && (overlaps(keys.reads()) || overlaps(keys.writes()));
    }

    private boolean overlaps(List<KeySpan> spans) {
        return spans.stream()
                .anyMatch(span -> !leaseByRow.subMap(span.from(), span.to()).isEmpty());
    }
}
