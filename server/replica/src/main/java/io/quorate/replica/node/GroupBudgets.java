package io.quorate.replica.node;

import io.quorate.core.engine.LogMemory;
import io.quorate.core.state.row.LatestCache;
import io.quorate.replica.NodeQuotas;
import io.quorate.replica.watch.WatchShares;

/** One group's shares of the node-wide memory budgets and quotas. */
public record GroupBudgets(
        LatestCache cache, LogMemory log, WatchShares watches, NodeQuotas quotas) {

    /** Returns shares of the same budgets for another group. Any thread may call this. */
    public GroupBudgets another() {
        return new GroupBudgets(cache, log.newShares(), watches.another(), quotas.another());
    }

    /**
     * Releases the group's shares of the node's budgets. Call it after the group's replica has run
     * for the last time, and so has ended its watches.
     */
    public void release() {
        log.release();
        quotas.scans().hold(0);
        quotas.leases().hold(0);
        quotas.transfers().release();
    }
}
