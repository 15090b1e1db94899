package io.quorate.replica.watch;

import io.quorate.core.BudgetShare;

/**
 * One group's shares of the node-wide {@link WatchLimits}: of the number of open watches, and of
 * the bytes for caching recent changes.
 */
public record WatchShares(BudgetShare watches, BudgetShare recent) {

    /** Creates the watch quotas of another group, within the same node-wide limits. */
    public WatchShares another() {
        return new WatchShares(watches.newShare(), recent.newShare());
    }
}
