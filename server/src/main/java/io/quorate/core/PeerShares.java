package io.quorate.core;

import java.util.Map;
import java.util.TreeMap;

/**
 * One group's {@link Share}s of a budget that the node has once for each peer. So a slow peer takes
 * nothing from the others.
 */
public final class PeerShares {
    private final long max;
    private final Map<NodeId, Share> ofNode;
    private final Map<NodeId, Share> own = new TreeMap<>();

    private PeerShares(long max, Map<NodeId, Share> ofNode) {
        this.max = max;
        this.ofNode = ofNode;
    }

    /** The first shares of new budgets. */
    public static PeerShares of(long max) {
        return new PeerShares(max, new TreeMap<>());
    }

    /** Empty shares of the same budgets. Any thread may call this. */
    public PeerShares another() {
        return new PeerShares(max, ofNode);
    }

    /** The share of one peer's budget. */
    public Share to(NodeId peer) {
        return own.computeIfAbsent(
                peer, _ -> ofNode.computeIfAbsent(peer, _ -> Share.of(max)).another());
    }

    /** Releases what the group holds of every peer's budget. */
    public void giveBack() {
        own.values().forEach(share -> share.hold(0));
    }
}
