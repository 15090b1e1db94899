package io.quorate.replica;

import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.api.ReplicaInput;

import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Decides when an unhealthy leader steps down. A leader is unhealthy if its disk is full, or its
 * store is stalled or corrupt. It is also unhealthy if nothing commits although a majority
 * responds: the followers may be unable to write.
 *
 * <p>Such a leader still sends heartbeats, so no election would replace it. It must transfer
 * leadership itself. If the reachable members lag too far for a transfer, the leader resigns, so
 * that the others can hold an election. The leader pauses between attempts, so that leadership is
 * not passed around endlessly when no node is healthier.
 */
final class LeaderHealth {

    /** How long a leader keeps leading with a full disk, since space is often freed quickly. */
    static final long DISK_FULL_TIMEOUT_NANOS = 1_000_000_000L;

    /** How long a leader tolerates a stalled store. Most stalls end within seconds. */
    static final long STORE_STALL_TIMEOUT_NANOS = 5_000_000_000L;

    /** How long a leader may wait for its next entry to be committed. */
    static final long COMMIT_TIMEOUT_NANOS = 5_000_000_000L;

    /** How long an unhealthy leader waits before it tries again to give up its leadership. */
    static final long RETRY_NANOS = 5_000_000_000L;

    /** How long an unhealthy leader waits for its leadership transfer before it resigns. */
    static final long TRANSFER_TIMEOUT_NANOS = 2_000_000_000L;

    /** Marks that no leadership transfer was started in this term. Real terms start at 1. */
    private static final long NO_TERM = 0;

    /** What a leader does next: keep leading, transfer leadership, or just step down. */
    enum Step {
        LEAD_ON,
        HAND_OVER,
        RESIGN
    }

    private final BooleanSupplier isStateIntact;
    private boolean hasSpace = true;
    private boolean isStalled;

    private boolean isDiskStalled;
    private boolean isStopping;
    private boolean wasStuck;
    private long fullSinceNanos;
    private long stalledSinceNanos;
    private long commitIndex;
    private long committedAtNanos;
    private boolean hasTried;
    private long triedAtNanos;
    private long transferTerm = NO_TERM;

    LeaderHealth(BooleanSupplier isStateIntact) {
        this.isStateIntact = isStateIntact;
    }

    /** Whether the journal has space for new entries. */
    boolean hasSpace() {
        return hasSpace;
    }

    void spaceChanged(long nowNanos, boolean isAvailable) {
        if (hasSpace && !isAvailable) fullSinceNanos = nowNanos;
        hasSpace = isAvailable;
    }

    void diskStallChanged(ReplicaInput.DiskStall stall) {
        isDiskStalled = stall.isStalled();
    }

    boolean isDiskStalled() {
        return isDiskStalled;
    }

    void stopping() {
        isStopping = true;
    }

    /** Why this node should not become the leader; empty if it is fit to lead. */
    Optional<ReplicaHealth> problem(long nowNanos) {
        if (isStopping) return Optional.of(ReplicaHealth.STOPPING);
        if (!isStateIntact.getAsBoolean()) return Optional.of(ReplicaHealth.CORRUPT);
        if (!hasSpace) return Optional.of(ReplicaHealth.DISK_FULL);
        if (isDiskStalled) return Optional.of(ReplicaHealth.DISK_STALLED);
        if (isStoreStuck(nowNanos)) return Optional.of(ReplicaHealth.STORE_STALLED);
        return Optional.empty();
    }

    private boolean isStoreStuck(long nowNanos) {
        return isStalled && nowNanos - stalledSinceNanos >= STORE_STALL_TIMEOUT_NANOS;
    }

    /** Records that the store refused a batch (a write stall). */
    void stalled(long nowNanos) {
        if (!isStalled) stalledSinceNanos = nowNanos;
        isStalled = true;
    }

    /** Whether the store has refused the last batch. */
    boolean isStalled() {
        return isStalled;
    }

    /** Records that the store accepted a batch, which ends a stall. */
    void applied() {
        isStalled = false;
    }

    /**
     * Called while this node is a follower. Resets the commit timeout, so that the timeout can
     * expire only while the node leads. The timeout detects a leader that commits nothing.
     */
    void follows(long nowNanos) {
        wasStuck = false;
        committedAtNanos = nowNanos;
    }

    /** Records the leader's commit progress, for the commit timeout. */
    void leads(long nowNanos, long committed, long last) {
        if (committed != commitIndex || committed == last) committedAtNanos = nowNanos;
        commitIndex = committed;
        wasStuck = isStuck(nowNanos);
    }

    private boolean isUnhealthy(long nowNanos) {
        boolean isFull = !hasSpace && nowNanos - fullSinceNanos >= DISK_FULL_TIMEOUT_NANOS;
        return !isStateIntact.getAsBoolean() || isFull || isStuck(nowNanos);
    }

    private boolean isStuck(long nowNanos) {
        return isStoreStuck(nowNanos) || nowNanos - committedAtNanos >= COMMIT_TIMEOUT_NANOS;
    }

    /** Whether the writes in the log make no progress, and may not until somebody frees space. */
    boolean isStuckWithoutSpace() {
        return !hasSpace && wasStuck;
    }

    /** What the leader should do now. Each attempt to transfer or resign is returned only once. */
    Step next(long nowNanos, long term) {
        if (!isUnhealthy(nowNanos)) return Step.LEAD_ON;
        boolean transferFailed = hasTried && transferTerm == term;
        long pause = transferFailed ? TRANSFER_TIMEOUT_NANOS : RETRY_NANOS;
        if (hasTried && nowNanos - triedAtNanos < pause) return Step.LEAD_ON;
        hasTried = true;
        triedAtNanos = nowNanos;
        transferTerm = transferFailed ? NO_TERM : term;
        return transferFailed ? Step.RESIGN : Step.HAND_OVER;
    }
}
