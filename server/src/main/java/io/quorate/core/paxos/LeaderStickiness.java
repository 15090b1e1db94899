package io.quorate.core.paxos;

import io.quorate.core.NodeId;

import java.util.Optional;

/**
 * Leader stickiness: decides which proposers this node ignores. Ignoring one is always safe.
 * Stickiness keeps a live leader from being disrupted, and leader leases depend on it ("Paxos Made
 * Live", master leases).
 */
final class LeaderStickiness {

    private final PaxosContext context;

    /** The longest lease that this node may have granted before it started. */
    private final long earlierLeaseNanos;

    private Optional<NodeId> lastLeader = Optional.empty();
    private long heardAtNanos;
    private boolean isConnected;

    /** When the leases granted to nodes other than the last leader expire. */
    private long formerLeasesEndNanos;

    LeaderStickiness(PaxosContext context, long earlierLeaseNanos) {
        this.context = context;
        this.earlierLeaseNanos = earlierLeaseNanos;
    }

    /** At startup, assumes that a lease was just granted, since grant times are not persisted. */
    void start() {
        formerLeasesEndNanos = context.nowNanos() + earlierLeaseNanos;
    }

    boolean grantsLongerLeases() {
        return context.config.leaseNanos() > earlierLeaseNanos;
    }

    /** The lease duration to persist, which the node must wait out after a restart. */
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

    /** Stops sticking to the leader. A lease already granted to it still holds. */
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

    /**
     * Whether to ignore a proposer, because of a live leader or a lease. A lease never blocks its
     * own holder, which gives it up by asking for a new ballot.
     */
    boolean ignores(NodeId proposer) {
        if (isLastLeader(proposer)) return !context.isDue(formerLeasesEndNanos);
        return !context.isDue(leasesEndNanos()) || (isConnected && context.isRecent(heardAtNanos));
    }

    private boolean isLastLeader(NodeId node) {
        return lastLeader.isPresent() && lastLeader.get().equals(node);
    }
}
