package io.quorate.core.engine;

import io.quorate.core.BudgetShare;
import io.quorate.core.PeerBudgetShares;

/**
 * A consensus engine's shares of its node's memory for log entries, in bytes. These limits apply in
 * addition to the engine's own limits.
 *
 * @param unapplied for entries that are not applied yet
 * @param cached for applied entries that a member still lacks
 * @param inflight for entries in flight to each member; all groups share the link to that member
 */
public record LogMemory(BudgetShare unapplied, BudgetShare cached, PeerBudgetShares inflight) {

    /** New, empty shares of the same memory budgets, for another engine on this node. */
    public LogMemory newShares() {
        return new LogMemory(unapplied.newShare(), cached.newShare(), inflight.newShares());
    }

    /** Releases this engine's shares of the node's memory budgets. Call it after the last step. */
    public void release() {
        unapplied.hold(0);
        cached.hold(0);
        inflight.release();
    }
}
