package io.quorate.core.paxos;

import io.quorate.core.NodeId;

import java.util.Optional;

/**
 * Leader stickiness: decides which proposers this node ignores. To ignore one is always safe. It
 * keeps a live leader from being disturbed, and it is what a leader's lease rests on ("Paxos Made
 * Live", master leases).
 */
final class LeaderStickiness {

    private final PaxosContext context;

    /** The longest lease that this node may have granted before it started. */
    private final long earlierLeaseNanos;

    private Optional<NodeId> lastLeader = Optional.empty();
    private long heardAtNanos;
    private boolean isConnected;

    /** Until then another node than the last leader may hold a lease. */
    private long formerLeasesEndNanos;

    LeaderStickiness(PaxosContext context, long earlierLeaseNanos) {
        this.context = context;
        this.earlierLeaseNanos = earlierLeaseNanos;
    }

    /** The node does not know when it last granted a lease, so it counts from now. */
    void start() {
        formerLeasesEndNanos = context.nowNanos() + earlierLeaseNanos;
    }

    boolean grantsLongerLeases() {
        return context.config.leaseNanos() > earlierLeaseNanos;
    }

    /** The time that the next start has to wait. */
    long longestLeaseNanos() {
        return Math.max(
                context.config.leaseNanos(),
                context.isDue(formerLeasesEndNanos) ? 0 : earlierLeaseNanos);
    }

    void heardFrom(NodeId leader) {
        if (!isLastLeader(leader)) {
            formerLeasesEndNanos = leasesEndNanos();
            lastLeader = Optional.of(leader);
        }
        heardAtNanos = context.nowNanos();
        isConnected = true;
    }

    /** The leader is not worth waiting for any more. Its lease still holds. */
    void leaderIsGone() {
        isConnected = false;
    }

    /** When all leases that this node has granted are over. */
    long leasesEndNanos() {
        long lastEnd = heardAtNanos + context.config.leaseNanos();
        return lastLeader.isPresent() && lastEnd - formerLeasesEndNanos > 0
                ? lastEnd
                : formerLeasesEndNanos;
    }

    /** A leader that asks for a new ballot has given up its old one, and with it its lease. */
    boolean ignores(NodeId proposer) {
        if (isLastLeader(proposer)) return !context.isDue(formerLeasesEndNanos);
        return !context.isDue(leasesEndNanos()) || (isConnected && context.isRecent(heardAtNanos));
    }

    private boolean isLastLeader(NodeId node) {
        return lastLeader.isPresent() && lastLeader.get().equals(node);
    }
}
