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
     * If all groups sent at once, each would be so slow that the journal drops the entries after
     * its snapshot. With two, one sends while the other takes or checks its files.
     */
    private static final int TRANSFERS_MAX = 2;

    /** Each scrub keeps a view and its current row. More of them would only take longer. */
    private static final int SCANS_MAX = 4;

    /** For the first replica of a node. */
    public static NodeQuotas of(ReplicaLimits limits) {
        return of(limits, Integer.MAX_VALUE);
    }

    /** The same with a limit on the leases and registered clients of all groups. */
    public static NodeQuotas of(ReplicaLimits limits, long leasesMax) {
        return new NodeQuotas(
                limits.snapshots().newRate(),
                limits.digests().newScrubRate(),
                BudgetShare.of(SCANS_MAX),
                PeerBudgetShares.of(TRANSFERS_MAX),
                BudgetShare.of(leasesMax));
    }

    /** For another replica of the same node. */
    public NodeQuotas another() {
        return new NodeQuotas(
                snapshots.another(),
                scrubs.another(),
                scans.newShare(),
                transfers.newShares(),
                leases.newShare());
    }
}
