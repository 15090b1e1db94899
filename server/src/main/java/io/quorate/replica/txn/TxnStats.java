package io.quorate.replica.txn;

import java.util.List;

/**
 * A node's figures on transactions across groups.
 *
 * @param committed how many this node has reported to their callers as done
 * @param aborted how many as not done, after they had begun
 */
public record TxnStats(List<TxnStatus> open, long committed, long aborted) {

    public static final TxnStats NONE = new TxnStats(List.of(), 0, 0);

    /** The age of the oldest open one; 0 if there is none. */
    public long oldestNanos() {
        return open.stream().mapToLong(TxnStatus::ageNanos).max().orElse(0);
    }
}
