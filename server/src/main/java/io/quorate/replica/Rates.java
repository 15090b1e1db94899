package io.quorate.replica;

import io.quorate.core.PeerShares;
import io.quorate.replica.snapshot.ByteRate;

/**
 * How fast a node's replicas together send snapshots and scrub their stores.
 *
 * @param transfers the snapshots on their way to each member
 */
public record Rates(ByteRate snapshots, ByteRate scrubs, PeerShares transfers) {

    /**
     * If all groups sent at once, each would be so slow that the journal gives up the log behind
     * its snapshot. With two, one sends while the other takes or checks its files.
     */
    private static final int TRANSFERS_MAX = 2;

    /** For the first replica of a node. */
    public static Rates of(Limits limits) {
        return new Rates(
                limits.snapshots().newRate(),
                limits.digests().newScrubRate(),
                PeerShares.of(TRANSFERS_MAX));
    }

    /** For another replica of the same node. */
    public Rates another() {
        return new Rates(snapshots.another(), scrubs.another(), transfers.another());
    }
}
