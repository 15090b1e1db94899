package io.quorate.replica.watch;

import io.quorate.core.BudgetShare;

/**
 * A group's shares of the node's {@link WatchLimits}.
 *
 * @param watches the open watches
 * @param recent the bytes of recent changes
 */
public record WatchShares(BudgetShare watches, BudgetShare recent) {

    /** For the first group of a node. */
    public static WatchShares of(WatchLimits limits) {
        return new WatchShares(
                BudgetShare.of(limits.watchesMax()), BudgetShare.of(limits.recentBytes()));
    }

    /** For another group of the same node. */
    public WatchShares another() {
        return new WatchShares(watches.newShare(), recent.newShare());
    }
}
