package io.quorate.core;

import java.util.Map;
import java.util.TreeMap;

/**
 * One group's {@link BudgetShare}s of the node's per-peer budgets. Each peer has its own budget, so
 * a slow peer cannot starve the others.
 */
public final class PeerBudgetShares {
    private final long max;
    private final Map<NodeId, BudgetShare> ofNode;
    private final Map<NodeId, BudgetShare> own = new TreeMap<>();

    private PeerBudgetShares(long max, Map<NodeId, BudgetShare> ofNode) {
        this.max = max;
        this.ofNode = ofNode;
    }

    /**
     * Creates one budget of size {@code max} per peer, which all groups share. The returned object
     * is one group's share of those budgets. Call {@code newShares} on it for each further group.
     */
    public static PeerBudgetShares of(long max) {
        return new PeerBudgetShares(max, new TreeMap<>());
    }

    /** Creates an instance for another group, drawing on the same per-peer budgets. Thread-safe. */
    public PeerBudgetShares newShares() {
        return new PeerBudgetShares(max, ofNode);
    }

    /** This group's share of the node's budget for one peer. */
    public BudgetShare to(NodeId peer) {
        return own.computeIfAbsent(
                peer, _ -> ofNode.computeIfAbsent(peer, _ -> BudgetShare.of(max)).newShare());
    }

    /** Releases what the group holds of every peer's budget. */
    public void release() {
        own.values().forEach(share -> share.hold(0));
    }
}
