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

    /**
     * At startup, assumes that this node has just granted a leader lease, because the times of its
     * grants are not persisted.
     */
    void start() {
        formerLeasesEndNanos = context.nowNanos() + earlierLeaseNanos;
    }

    boolean grantsLongerLeases() {
        return context.config.leaseNanos() > earlierLeaseNanos;
    }

    /**
     * The duration of the longest leader lease that this node may have granted. It is persisted,
     * because after a restart the node must wait that long.
     */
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

    /**
     * Stops ignoring other proposers for the sake of the last leader, which is gone. A lease
     * already granted to that leader still holds.
     */
    void leaderIsGone() {
        isConnected = false;
    }

    /** The time at which the last of the leader leases that this node has granted expires. */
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
