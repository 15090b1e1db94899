package io.quorate.replica;

import io.quorate.core.BudgetShare;
import io.quorate.core.PeerBudgetShares;
import io.quorate.replica.snapshot.ByteRateLimiter;

/**
 * The rate limits and quotas that a node's replicas share: for sending snapshots, for scrubbing
 * their stores, and for leases.
 *
 * @param scans the scrubs that are under way
 * @param transfers the snapshots on their way to each member
 * @param leases the leases and registered clients, which every member keeps in its heap
 */
public record NodeQuotas(
        ByteRateLimiter snapshots,
        ByteRateLimiter scrubs,
        BudgetShare scans,
        PeerBudgetShares transfers,
        BudgetShare leases) {

    /**
     * The most concurrent snapshot transfers to one member. If all groups sent at once, each would
     * be so slow that the journal would drop the entries after its snapshot. With two, one sends
     * while the other creates or verifies its files.
     */
    private static final int TRANSFERS_MAX = 2;

    /** The most concurrent scrubs. Each holds a store snapshot and a row; more are no faster. */
    private static final int SCANS_MAX = 4;

    /** Creates a node's quotas; {@code leasesMax} limits all groups' leases and clients. */
    public static NodeQuotas of(ReplicaLimits limits, long leasesMax) {
        return new NodeQuotas(
                limits.snapshots().newRate(),
                limits.digests().newScrubRate(),
                BudgetShare.of(SCANS_MAX),
                PeerBudgetShares.of(TRANSFERS_MAX),
                BudgetShare.of(leasesMax));
    }

    /** Returns quotas for another replica, which draw on the same node-wide limits. */
    public NodeQuotas another() {
        return new NodeQuotas(
                snapshots.another(),
                scrubs.another(),
                scans.newShare(),
                transfers.newShares(),
                leases.newShare());
    }
}
