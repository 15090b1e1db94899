package io.quorate.core;

import java.util.Map;
import java.util.TreeMap;

/**
 * One group's {@link BudgetShare}s of a budget that the node has once for each peer. So a slow peer
 * takes nothing from the others.
 */
public final class PeerBudgetShares {
    private final long max;
    private final Map<NodeId, BudgetShare> ofNode;
    private final Map<NodeId, BudgetShare> own = new TreeMap<>();

    private PeerBudgetShares(long max, Map<NodeId, BudgetShare> ofNode) {
        this.max = max;
        this.ofNode = ofNode;
    }

    /** The first shares of new budgets. */
    public static PeerBudgetShares of(long max) {
        return new PeerBudgetShares(max, new TreeMap<>());
    }

    /** Empty shares of the same budgets. Any thread may call this. */
    public PeerBudgetShares newShares() {
        return new PeerBudgetShares(max, ofNode);
    }

    /** The share of one peer's budget. */
    public BudgetShare to(NodeId peer) {
        return own.computeIfAbsent(
                peer, _ -> ofNode.computeIfAbsent(peer, _ -> BudgetShare.of(max)).newShare());
    }

    /** Releases what the group holds of every peer's budget. */
    public void release() {
        own.values().forEach(share -> share.hold(0));
    }
}
