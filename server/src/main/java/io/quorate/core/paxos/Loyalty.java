package io.quorate.core.paxos;

import io.quorate.core.NodeId;

import java.util.Optional;

/**
 * Leader stickiness: decides which proposers this node ignores. To ignore one is always safe. It keeps a live leader
 * from being disturbed, and it is what a leader's lease rests on ("Paxos Made Live", master
 * leases).
 */
final class Loyalty {

    private final Seat seat;

    /** The longest lease that this node may have granted before it started. */
    private final long earlierLeaseNanos;

    private Optional<NodeId> lastLeader = Optional.empty();
    private long heardAtNanos;
    private boolean isConnected;

    /** Until then another node than the last leader may hold a lease. */
    private long formerLeasesEndNanos;

    Loyalty(Seat seat, long earlierLeaseNanos) {
        this.seat = seat;
        this.earlierLeaseNanos = earlierLeaseNanos;
    }

    /** The node does not know when it last granted a lease, so it counts from now. */
    void start() {
        formerLeasesEndNanos = seat.nowNanos() + earlierLeaseNanos;
    }

    boolean grantsLongerLeases() {
        return seat.config.leaseNanos() > earlierLeaseNanos;
    }

    /** The time that the next start has to wait. */
    long longestLeaseNanos() {
        return Math.max(
                seat.config.leaseNanos(),
                seat.hasCome(formerLeasesEndNanos) ? 0 : earlierLeaseNanos);
    }

    void heardFrom(NodeId leader) {
        if (!isLastLeader(leader)) {
            formerLeasesEndNanos = leasesEndNanos();
            lastLeader = Optional.of(leader);
        }
        heardAtNanos = seat.nowNanos();
        isConnected = true;
    }

    /** The leader is not worth waiting for any more. Its lease still holds. */
    void leaderIsGone() {
        isConnected = false;
    }

    /** When all leases that this node has granted are over. */
    long leasesEndNanos() {
        long lastEnd = heardAtNanos + seat.config.leaseNanos();
        return lastLeader.isPresent() && lastEnd - formerLeasesEndNanos > 0
                ? lastEnd
                : formerLeasesEndNanos;
    }

    /** A leader that asks for a new ballot has given up its old one, and with it its lease. */
    boolean ignores(NodeId proposer) {
        if (isLastLeader(proposer)) return !seat.hasCome(formerLeasesEndNanos);
        return !seat.hasCome(leasesEndNanos()) || (isConnected && seat.isRecent(heardAtNanos));
    }

    private boolean isLastLeader(NodeId node) {
        return lastLeader.isPresent() && lastLeader.get().equals(node);
    }
}
