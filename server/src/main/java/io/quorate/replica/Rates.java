package io.quorate.replica;

import io.quorate.core.PeerShares;
import io.quorate.core.Share;
import io.quorate.replica.snapshot.ByteRate;

/**
 * The rate limits and quotas that a node's replicas share: for sending snapshots, for scrubbing their stores, and for leases.
 *
 * @param scans the scrubs that are under way
 * @param transfers the snapshots on their way to each member
 * @param leases the leases and registered clients, which every member keeps in its heap
 */
public record Rates(
        ByteRate snapshots, ByteRate scrubs, Share scans, PeerShares transfers, Share leases) {

    /**
     * If all groups sent at once, each would be so slow that the journal drops the entries after its snapshot. With two, one sends while the other takes or checks its files.
     */
    private static final int TRANSFERS_MAX = 2;

    /** Each scrub keeps a view and its current row. More of them would only take longer. */
    private static final int SCANS_MAX = 4;

    /** For the first replica of a node. */
    public static Rates of(Limits limits) {
        return of(limits, Integer.MAX_VALUE);
    }

    /** The same with a limit on the leases and registered clients of all groups. */
    public static Rates of(Limits limits, long leasesMax) {
        return new Rates(
                limits.snapshots().newRate(),
                limits.digests().newScrubRate(),
                Share.of(SCANS_MAX),
                PeerShares.of(TRANSFERS_MAX),
                Share.of(leasesMax));
    }

    /** For another replica of the same node. */
    public Rates another() {
        return new Rates(
                snapshots.another(),
                scrubs.another(),
                scans.another(),
                transfers.another(),
                leases.another());
    }
}
