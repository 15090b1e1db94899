package io.quorate.replica.txn;

import java.util.List;

/**
 * A node's statistics on cross-group transactions. It counts those that it has reported to their
 * callers as committed, or as aborted after they had begun.
 */
public record TxnStats(List<TxnStatus> open, long committed, long aborted) {

    /** The age of the oldest open transaction; 0 if there is none. */
    public long oldestNanos() {
        return open.stream().mapToLong(TxnStatus::ageNanos).max().orElse(0);
    }
}
