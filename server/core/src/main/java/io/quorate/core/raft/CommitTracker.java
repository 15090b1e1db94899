package io.quorate.core.raft;

import io.quorate.core.Alarm;
import io.quorate.core.BudgetShare;
import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.Arrays;
import java.util.List;

/**
 * Decides when entries are committed (sections 5.3 and 5.4.2), when they may be applied, and when
 * no member needs them any more.
 */
final class CommitTracker {

    /** The size limit of one batch for the state machine. A single entry may exceed it. */
    static final int APPLY_BYTES_MAX = 4 << 20;

    /** The most bytes to cache of entries that all members have. Only a new member needs those. */
    private static final int HELD_BY_ALL_BYTES_MAX = 32 << 10;

    private final RaftState state;
    private long applyingIndex;
    private long applyingBytes;
    private long heldByAll;
    private long releasedIndex;
    private boolean isStateDiscarded;

    /** The id of the pending journal read of entries to apply; 0 if there is none. */
    private long fetchTicket;

    /** The memory reserved for entries that are being read from the journal or applied. */
    private int fetchedBytes;

    CommitTracker(RaftState state) {
        this.state = state;
        applyingIndex = state.log.appliedIndex();
    }

    /**
     * "If there exists an N such that N > commitIndex, a majority of matchIndex[i] >= N, and
     * log[N].term == currentTerm: set commitIndex = N" (Figure 2). The leader's own entries count
     * once its own disk holds them.
     */
    void advanceAsLeader(Replication replication) {
        advance(replication);
        updateHeldByAll(replication);
    }

    private void advance(Replication replication) {
        long[] candidates = candidates(replication);
        for (int i = candidates.length - 1; i >= 0; i--) {
            long index = candidates[i];
            if (index <= state.commitIndex()) return;
            if (state.log.termAt(index) != state.currentTerm()) return;
            if (isOnQuorum(replication, index)) {
                state.commit(index);
                return;
            }
        }
    }

    private long[] candidates(Replication replication) {
        var indexes = new long[replication.followers().size() + 1];
        int i = 0;
        indexes[i++] = state.log.durableIndex();
        for (Progress follower : replication.followers()) indexes[i++] = follower.matchIndex();
        Arrays.sort(indexes);
        return indexes;
    }

    private boolean isOnQuorum(Replication replication, long index) {
        boolean isHere = state.log.durableIndex() >= index;
        return replication.isQuorum(
                Purpose.COMMIT, isHere, follower -> follower.matchIndex() >= index);
    }

    /** The index up to which all members are known to hold the log durably. */
    long heldByAll() {
        return heldByAll;
    }

    private void updateHeldByAll(Replication replication) {
        long held = Math.min(state.commitIndex(), state.log.durableIndex());
        for (Progress follower : replication.followers()) {
            held = Math.min(held, follower.matchIndex());
        }
        heldByAll = Math.max(heldByAll, held);
    }

    /** The leader has reported that all members hold the log durably up to this index. */
    void updateHeldByAll(long index) {
        heldByAll = Math.max(heldByAll, Math.min(index, state.commitIndex()));
    }

    /**
     * Stops applying entries until a snapshot replaces the discarded state machine. This server
     * still appends entries and counts in every quorum, because it stores what it acknowledges.
     */
    void stateDiscarded() {
        isStateDiscarded = true;
        fetchTicket = 0;
        applyingIndex = state.log.appliedIndex();
        applyingBytes = 0;
    }

    /** Whether too many bytes of entries given to the state machine are not applied yet. */
    boolean isApplyBehind() {
        return applyingBytes > withinShare(state.config.bounds().applyingBytesMax());
    }

    private long withinShare(long bytes) {
        return Math.min(bytes, state.memory.unapplied().capacity());
    }

    /** The state machine has applied everything up to this index. */
    void applied(long index) {
        InvariantViolation.require(
                index >= state.log.appliedIndex() && index <= applyingIndex,
                "applied up to %d after %d, but given only up to %d",
                index,
                state.log.appliedIndex(),
                applyingIndex);
        applyingBytes -= state.log.applied(index);
        state.log.trim(state.config.bounds().cacheBytesMax(), index);
    }

    /** The state machine was replaced by one that has applied everything up to this index. */
    void rebased(long index) {
        if (index > state.commitIndex()) state.commit(index);
        applyingIndex = Math.max(applyingIndex, index);
        applyingBytes = state.log.bytes(index + 1, applyingIndex);
        isStateDiscarded = false;
        fetchTicket = 0;
    }

    /**
     * Applies the entries that are committed and on this node's disk. Lets the journal discard the
     * entries that all members have.
     */
    void turnEnds() {
        long end = Math.min(state.commitIndex(), state.log.durableIndex());
        while (applyingIndex < end) {
            long to = state.log.endWithin(applyingIndex + 1, end, APPLY_BYTES_MAX);
            boolean isInMemory = to > applyingIndex;
            if (!isInMemory && !isStateDiscarded) fetch(end);
            if (!isInMemory || isStateDiscarded) break;
            RaftLog.Slice slice = state.log.slice(applyingIndex + 1, to);
            state.effects.add(new Effect.Apply(slice.entries()));
            applyingIndex = to;
            applyingBytes += slice.bytes();
        }
        if (isStateDiscarded) state.log.unload(withinShare(state.config.bounds().cacheBytesMax()));
        shareMemory();
        // Keep the last entry that all members hold: a leader needs its term as prevLogTerm.
        if (heldByAll - 1 > releasedIndex) {
            releasedIndex = heldByAll - 1;
            state.effects.add(new Effect.Released(releasedIndex));
        }
    }

    /** Evicts cached entries to fit the memory budget that this node's groups share. */
    private void shareMemory() {
        if (mayFetch()) fetchedBytes = 0;
        BudgetShare cached = state.memory.cached();
        state.log.trim(HELD_BY_ALL_BYTES_MAX, heldByAll);
        cached.hold(state.log.appliedBytes());
        state.log.trim(cached.retainLimit(), Long.MAX_VALUE);
        cached.hold(state.log.appliedBytes());
        state.memory.unapplied().hold(state.log.unappliedBytes() + fetchedBytes);
    }

    /** Requests an immediate wake-up if unapplied committed entries can be read from disk now. */
    void arm(Alarm alarm) {
        boolean hasMore = applyingIndex < Math.min(state.commitIndex(), state.log.durableIndex());
        if (hasMore && !isStateDiscarded && mayFetch()) alarm.atOnce();
    }

    private boolean mayFetch() {
        return fetchTicket == 0 && state.log.appliedIndex() >= applyingIndex;
    }

    /** Requests from the journal the next chunk of committed entries that are not in memory. */
    private void fetch(long end) {
        if (!mayFetch()) return;
        fetchTicket = state.effects.nextFetch();
        long to = Math.min(end, state.log.firstIndex() - 1);
        fetchedBytes = (int) withinShare(APPLY_BYTES_MAX);
        state.effects.add(
                new Effect.FetchEntries(fetchTicket, applyingIndex + 1, to, fetchedBytes));
    }

    /** Applies entries read from the journal. Returns false if this class did not request them. */
    boolean fetched(long ticket, List<Entry> entries) {
        if (ticket != fetchTicket) return false;
        fetchTicket = 0;
        InvariantViolation.require(
                !entries.isEmpty() && entries.getFirst().index() == applyingIndex + 1,
                "the journal does not hold %d, which is not applied",
                applyingIndex + 1);
        state.effects.add(new Effect.Apply(entries));
        applyingIndex = entries.getLast().index();
        return true;
    }
}
