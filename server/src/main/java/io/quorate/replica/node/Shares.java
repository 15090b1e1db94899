package io.quorate.replica.node;

import io.quorate.core.engine.LogMemory;
import io.quorate.core.state.LatestCache;
import io.quorate.replica.Rates;
import io.quorate.replica.watch.WatchShares;

/** One group's shares of the budgets that the node's loop owns. */
public record Shares(LatestCache cache, LogMemory log, WatchShares watches, Rates rates) {

    /** For another group of the same node. Any thread may call this. */
    public Shares another() {
        return new Shares(cache, log.another(), watches.another(), rates.another());
    }

    /** Releases the shares. The group has had its last turn, which has ended its watches. */
    public void giveBack() {
        log.giveBack();
        rates.scans().hold(0);
        rates.leases().hold(0);
        rates.transfers().giveBack();
    }
}
