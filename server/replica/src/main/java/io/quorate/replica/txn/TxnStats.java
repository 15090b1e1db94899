package io.quorate.replica.txn;

import java.util.List;

/**
 * A node's statistics on cross-group transactions. {@code committed} and {@code aborted} count the
 * outcomes that this node reported to callers. A transaction that never began is not counted.
 */
public record TxnStats(List<TxnStatus> open, long committed, long aborted) {

    /** The age of the oldest open transaction; 0 if there is none. */
    public long oldestNanos() {
        return open.stream().mapToLong(TxnStatus::ageNanos).max().orElse(0);
    }
}
