package io.quorate.replica;

import java.util.Optional;

/**
 * Decides whether an unhealthy leader should step down. It should if its disk is full, if its store is stalled or corrupt, or if its entries are not committed although a majority responds, because the others may be unable to write. The other members would never replace such a leader, because it still sends heartbeats. So it has to transfer its leadership by itself. If no member takes over, because those that it reaches lack too much of the log, it resigns, because others may reach a better one. It tries again only after a pause, so that leadership does not go round in circles when no node is healthier.
 */
final class Fitness {

    /** How long a journal may have no space. Often space is freed at once. */
    static final long ROOM_PATIENCE_NANOS = 1_000_000_000L;

    /** How long a store may take no batches. Most stalls end within seconds. */
    static final long STORE_PATIENCE_NANOS = 5_000_000_000L;

    /** How long a leader may wait for its next entry to be committed. */
    static final long COMMIT_PATIENCE_NANOS = 5_000_000_000L;

    /** How long a leader waits after it has tried to give up its leadership. */
    static final long AGAIN_NANOS = 5_000_000_000L;

    /** How long a leadership transfer may take. */
    static final long HAND_OVER_NANOS = 2_000_000_000L;

    /** No leadership transfer was begun in the current term. Terms begin with 1. */
    private static final long NO_TERM = 0;

    /** What an unhealthy leader should do. */
    enum Step {
        LEAD_ON,
        HAND_OVER,
        RESIGN
    }

    private boolean hasRoom = true;
    private boolean isStalled;
    private boolean isUnsound;
    private boolean isDiskStalled;
    private boolean isStopping;
    private long withoutRoomSinceNanos;
    private long stalledSinceNanos;
    private long commitIndex;
    private long committedAtNanos;
    private boolean hasTried;
    private long triedAtNanos;
    private long handedOverTerm = NO_TERM;

    /** Whether the journal has space for new entries. */
    boolean hasRoom() {
        return hasRoom;
    }

    void room(long nowNanos, boolean isThere) {
        if (hasRoom && !isThere) withoutRoomSinceNanos = nowNanos;
        hasRoom = isThere;
    }

    void disk(Arrival.DiskStall stall) {
        isDiskStalled = stall.isStalled();
    }

    boolean isDiskStalled() {
        return isDiskStalled;
    }

    void stopping() {
        isStopping = true;
    }

    /** Why this node should not be given the leadership; empty if it may. */
    Optional<ReplicaHealth> trouble(long nowNanos) {
        if (isStopping) return Optional.of(ReplicaHealth.STOPPING);
        if (isUnsound) return Optional.of(ReplicaHealth.CORRUPT);
        if (!hasRoom) return Optional.of(ReplicaHealth.DISK_FULL);
        if (isDiskStalled) return Optional.of(ReplicaHealth.DISK_STALLED);
        if (storeTakesNothing(nowNanos)) return Optional.of(ReplicaHealth.STORE_STALLED);
        return Optional.empty();
    }

    private boolean storeTakesNothing(long nowNanos) {
        return isStalled && nowNanos - stalledSinceNanos >= STORE_PATIENCE_NANOS;
    }

    /** The state is corrupt, so another node has to lead. */
    void unsound() {
        isUnsound = true;
    }

    /** The state may be served again. */
    void sound() {
        isUnsound = false;
    }

    /** The store refused a batch. */
    void stalled(long nowNanos) {
        if (!isStalled) stalledSinceNanos = nowNanos;
        isStalled = true;
    }

    /** Whether the store has refused the last batch. */
    boolean isStalled() {
        return isStalled;
    }

    /** The store took a batch. */
    void applied() {
        isStalled = false;
    }

    /** This node does not lead, so it is not responsible for commits. */
    void follows(long nowNanos) {
        committedAtNanos = nowNanos;
    }

    /** This node leads, and has committed its log up to an index. */
    void leads(long nowNanos, long committed, long last) {
        if (committed != commitIndex || committed == last) committedAtNanos = nowNanos;
        commitIndex = committed;
    }

    /** Whether this node should not lead. */
    private boolean isUnfit(long nowNanos) {
        boolean isWithoutRoom = !hasRoom && nowNanos - withoutRoomSinceNanos >= ROOM_PATIENCE_NANOS;
        boolean commitsNothing = nowNanos - committedAtNanos >= COMMIT_PATIENCE_NANOS;
        return isUnsound || isWithoutRoom || storeTakesNothing(nowNanos) || commitsNothing;
    }

    /** What the leader of this term should do now. It returns each step only once. */
    Step next(long nowNanos, long term) {
        if (!isUnfit(nowNanos)) return Step.LEAD_ON;
        boolean isStillThere = hasTried && handedOverTerm == term;
        long pause = isStillThere ? HAND_OVER_NANOS : AGAIN_NANOS;
        if (hasTried && nowNanos - triedAtNanos < pause) return Step.LEAD_ON;
        hasTried = true;
        triedAtNanos = nowNanos;
        handedOverTerm = isStillThere ? NO_TERM : term;
        return isStillThere ? Step.RESIGN : Step.HAND_OVER;
    }
}
