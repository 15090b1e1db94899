package io.quorate.replica;

import io.quorate.core.BudgetShare;
import io.quorate.replica.api.InFlightStats;
import io.quorate.replica.history.HistoryStatus;
import io.quorate.replica.txn.TxnStats;
import io.quorate.replica.watch.WatchLimits;
import io.quorate.replica.watch.WatchShares;

import java.util.List;
import java.util.Optional;

/** The statistics and budgets of a node that has done nothing yet. */
public final class Idle {

    public static final InFlightStats IN_FLIGHT =
            new InFlightStats(0, 0, 0, 0, 0, List.of(), Optional.empty(), 0);
    public static final HistoryStatus HISTORY = new HistoryStatus(0, 0, 0);
    public static final TxnStats TXNS = new TxnStats(List.of(), 0, 0);

    private Idle() {}

    public static WatchShares watchShares(WatchLimits limits) {
        return new WatchShares(
                BudgetShare.of(limits.watchesMax()), BudgetShare.of(limits.recentBytes()));
    }
}
