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
     * The most concurrent snapshot transfers to one member. If all groups sent at once, each
     * transfer would be so slow that the log entries after its snapshot would be compacted before
     * it ends. A limit of two lets one transfer send while the other creates or verifies its files.
     */
    private static final int TRANSFERS_MAX = 2;

    /**
     * The most concurrent scrubs (corruption scans). Each holds a store snapshot and a row in
     * memory, and running more at once would be no faster.
     */
    private static final int SCANS_MAX = 4;

    /**
     * Creates a node's quotas. {@code leasesMax} limits the total of leases and registered
     * exactly-once clients over all groups.
     */
    public static NodeQuotas of(ReplicaLimits limits, long leasesMax) {
        return new NodeQuotas(
                limits.snapshots().newRate(),
                limits.digests().newScrubRate(),
                BudgetShare.of(SCANS_MAX),
                PeerBudgetShares.of(TRANSFERS_MAX),
                BudgetShare.of(leasesMax));
    }

    /** Returns the quotas for one more replica. All replicas share the same node-wide limits. */
    public NodeQuotas another() {
        return new NodeQuotas(
                snapshots.another(),
                scrubs.another(),
                scans.newShare(),
                transfers.newShares(),
                leases.newShare());
    }
}
