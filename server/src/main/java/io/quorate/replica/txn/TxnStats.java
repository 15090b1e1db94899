package io.quorate.replica.txn;

import java.util.List;

/**
 * A node's statistics on cross-group transactions.
 *
 * @param committed how many this node has reported to their callers as committed
 * @param aborted how many it has reported as aborted after they had begun
 */
public record TxnStats(List<TxnStatus> open, long committed, long aborted) {

    /** The age of the oldest open transaction; 0 if there is none. */
    public long oldestNanos() {
        return open.stream().mapToLong(TxnStatus::ageNanos).max().orElse(0);
    }
}
