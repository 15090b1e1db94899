package io.quorate.core.engine;

import io.quorate.core.BudgetShare;
import io.quorate.core.PeerBudgetShares;

/**
 * An engine's shares of its node's memory for entries, in bytes. They apply in addition to its own
 * bounds.
 *
 * @param unapplied entries that are not applied yet
 * @param cached applied entries that a member still lacks
 * @param inflight entries in flight to each member, because all groups use the same link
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
