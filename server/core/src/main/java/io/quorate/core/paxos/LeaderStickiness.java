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

    /** The longest leader lease that this node may have granted before this process started. */
    private final long earlierLeaseNanos;

    private Optional<NodeId> lastLeader = Optional.empty();
    private long heardAtNanos;
    private boolean isConnected;

    /** The time when all leader leases that this node granted to former leaders have expired. */
    private long formerLeasesEndNanos;

    LeaderStickiness(PaxosContext context, long earlierLeaseNanos) {
        this.context = context;
        this.earlierLeaseNanos = earlierLeaseNanos;
    }

    /**
     * At startup, acts as if this node had just granted a leader lease. The time of its last grant
     * is not persisted, so a lease from before the restart may still be valid.
     */
    void start() {
        formerLeasesEndNanos = context.nowNanos() + earlierLeaseNanos;
    }

    boolean grantsLongerLeases() {
        return context.config.leaseNanos() > earlierLeaseNanos;
    }

    /**
     * The duration of the longest leader lease that this node may have granted. The duration is
     * persisted, because a restarted node must wait until such a lease has expired.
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
     * Called when the most recent leader is gone. This node stops ignoring other proposers, except
     * while a leader lease that it has already granted is still valid.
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
     * Whether to ignore a proposer, because this node has a live leader or has granted a leader
     * lease that has not expired. A lease granted to the proposer itself does not count, because
     * the proposer gives up its lease when it starts a new ballot.
     */
    boolean ignores(NodeId proposer) {
        if (isLastLeader(proposer)) return !context.isDue(formerLeasesEndNanos);
        return !context.isDue(leasesEndNanos()) || (isConnected && context.isRecent(heardAtNanos));
    }

    private boolean isLastLeader(NodeId node) {
        return lastLeader.isPresent() && lastLeader.get().equals(node);
    }
}
