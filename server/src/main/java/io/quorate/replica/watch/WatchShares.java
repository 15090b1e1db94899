package io.quorate.replica.watch;

import io.quorate.core.BudgetShare;

/**
 * A group's shares of the node's {@link WatchLimits}.
 *
 * @param watches the open watches
 * @param recent the bytes of recent changes
 */
public record WatchShares(BudgetShare watches, BudgetShare recent) {

    /** Returns shares of the same budgets for another group of this node. */
    public WatchShares another() {
        return new WatchShares(watches.newShare(), recent.newShare());
    }
}
