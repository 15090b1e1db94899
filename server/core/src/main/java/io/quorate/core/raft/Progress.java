package io.quorate.core.raft;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.LogId;

import java.util.OptionalLong;

/**
 * What a leader knows of one follower (Figure 2, volatile state on leaders): nextIndex, matchIndex,
 * and the messages in flight.
 *
 * <p>As long as the leader does not know where the logs agree, it probes with one message at a
 * time. Then it replicates, and sends ahead without waiting for responses. If the journal has
 * dropped the entries that the follower needs, the follower gets a snapshot.
 */
final class Progress {

    /** How messages are sent to the follower. */
    enum Mode {
        PROBE,
        REPLICATE,
        /** The follower needs a snapshot. Until that is installed, it gets only heartbeats. */
        SNAPSHOT
    }

    /** The value of {@code fetchTicket}, a request id, while no journal read is pending. */
    static final long NO_TICKET = 0;

    private static final int SLOW_START_BYTES = 1 << 10;

    final NodeId peer;
    private final Inflight inflight;
    private Mode mode = Mode.PROBE;
    private long nextIndex;
    private long matchIndex;

    /** Since when the follower has rejected the entry at matchIndex, which it had acknowledged. */
    private OptionalLong deniedSinceNanos = OptionalLong.empty();

    /**
     * The message size limit, which doubles with each acknowledgement (slow start). On a slow link,
     * a large first message would delay the heartbeats behind it, and so trigger a new election.
     */
    private int messageBytes = SLOW_START_BYTES;

    /** When the timer for detecting lost AppendEntries was last restarted. */
    private long waitingSinceNanos;

    private LogId lastSentEntry = LogId.NONE;

    /** Whether a loss check (an empty AppendEntries) was sent after the latest entries. */
    private boolean isCheckingLoss;

    private long heardAtNanos;
    private long sentAtNanos;
    private long sentCommit;

    /** The highest commit index sent to the follower, capped at the last entry sent to it. */
    private long provenCommit;

    private long sentRound;
    private long ackedRound;

    /** Until this time, on the leader's clock, the follower has promised not to vote (a lease). */
    private long promisedUntilNanos;

    /** The last entry read from disk for this follower. It gives the next batch's prevLogTerm. */
    private LogId fetchedLast = LogId.NONE;

    private long fetchTicket = NO_TICKET;
    private int fetchBytes;
    private long fetchNotBeforeNanos;

    Progress(NodeId peer, RaftConfig config, long nextIndex, long nowNanos) {
        this.peer = peer;
        RaftConfig.Bounds bounds = config.bounds();
        this.inflight = new Inflight(bounds.inflightMessagesMax(), bounds.inflightBytesMax());
        this.nextIndex = nextIndex;
        heardAtNanos = nowNanos;
        sentAtNanos = nowNanos;
        waitingSinceNanos = nowNanos;
        fetchNotBeforeNanos = nowNanos;
        promisedUntilNanos = nowNanos;
    }

    Mode mode() {
        return mode;
    }

    long nextIndex() {
        return nextIndex;
    }

    long matchIndex() {
        return matchIndex;
    }

    int messageBytes() {
        return messageBytes;
    }

    long ackedRound() {
        return ackedRound;
    }

    long sentRound() {
        return sentRound;
    }

    /** Whether the follower has entries up to this index that it does not know to be committed. */
    boolean missesCommit(long index) {
        return provenCommit < Math.min(index, matchIndex());
    }

    void proved(long commit, long lastSent) {
        provenCommit = Math.max(provenCommit, Math.min(commit, Math.max(matchIndex(), lastSent)));
    }

    long sentCommit() {
        return sentCommit;
    }

    long sentAtNanos() {
        return sentAtNanos;
    }

    long heardAtNanos() {
        return heardAtNanos;
    }

    long promisedUntilNanos() {
        return promisedUntilNanos;
    }

    void extendPromise(long untilNanos) {
        if (untilNanos - promisedUntilNanos > 0) promisedUntilNanos = untilNanos;
    }

    boolean mayBeSentEntries() {
        return switch (mode) {
            case PROBE -> inflight.isEmpty();
            case REPLICATE -> inflight.hasCapacity();
            case SNAPSHOT -> false;
        };
    }

    boolean hasWaitedLongerThan(long nanos, long nowNanos) {
        return !inflight.isEmpty() && nowNanos - waitingSinceNanos > nanos;
    }

    /**
     * Sets the alarm that checks for lost entries, if any entries are in flight. It fires once the
     * leader has waited longer than {@code nanos} for the follower to acknowledge them.
     */
    void armLossCheck(Alarm alarm, long nanos) {
        if (!inflight.isEmpty()) alarm.at(waitingSinceNanos + nanos + 1);
    }

    /** Records that a message was sent to the follower, with or without entries. */
    void sent(long nowNanos, long commit, long round) {
        sentAtNanos = nowNanos;
        sentCommit = commit;
        sentRound = round;
    }

    void sentCheck(long round) {
        sentRound = round;
    }

    /** Records the response to a leadership check. A round that was never sent is ignored. */
    void checked(long round) {
        if (round <= sentRound) ackedRound = Math.max(ackedRound, round);
    }

    void sentEntries(long nowNanos, LogId last, int bytes) {
        lastSentEntry = last;
        isCheckingLoss = false;
        if (inflight.isEmpty()) waitingSinceNanos = nowNanos;
        inflight.add(last.index(), bytes);
        if (mode == Mode.REPLICATE) nextIndex = last.index() + 1;
    }

    /** Starts to check whether the follower got the last entry sent. Returns that entry's id. */
    LogId beginLossCheck(long nowNanos) {
        waitingSinceNanos = nowNanos;
        isCheckingLoss = true;
        return lastSentEntry;
    }

    /** Whether a rejection shows that the entries in flight to the follower were lost. */
    boolean failsLossCheck(long rejectedIndex) {
        return isCheckingLoss && !inflight.isEmpty() && rejectedIndex == lastSentEntry.index();
    }

    void responded(long nowNanos, long round) {
        heardAtNanos = nowNanos;
        ackedRound = Math.max(ackedRound, round);
    }

    /**
     * Records that the follower has durably stored the leader's log up to this index. Does nothing
     * unless that raises matchIndex. Probing ends once the follower has all entries sent as a
     * probe. Any wait for a snapshot ends too: the follower has installed it, or does not need it.
     */
    void matched(long nowNanos, long index) {
        if (index <= matchIndex) return;
        matchIndex = index;
        waitingSinceNanos = nowNanos;
        inflight.freeThrough(index);
        messageBytes = 2 * Math.min(messageBytes, Integer.MAX_VALUE / 2);
        if (mode == Mode.SNAPSHOT) probeFrom(index + 1);
        if (mode == Mode.PROBE && index >= nextIndex - 1 && inflight.isEmpty()) {
            mode = Mode.REPLICATE;
        }
        nextIndex = Math.max(nextIndex, index + 1);
    }

    /** Treats messages in flight as lost: repeats the probe, or else probes from matchIndex + 1. */
    void lost() {
        switch (mode) {
            case PROBE -> probeFrom(nextIndex);
            case REPLICATE -> probeFrom(matchIndex + 1);
            case SNAPSHOT -> {}
        }
    }

    /** Waits for a snapshot, because the journal has dropped what the follower needs next. */
    void awaitSnapshot() {
        mode = Mode.SNAPSHOT;
        inflight.clear();
        fetchTicket = NO_TICKET;
    }

    /** Resumes replication after the follower has installed a snapshot that ends at this entry. */
    void continueAfterSnapshot(LogId base) {
        probeFrom(base.index() + 1);
        fetchedLast = base;
    }

    /** Resumes probing after a failed snapshot. No new snapshot starts before the given time. */
    void checkSnapshotAgain(long notBeforeNanos) {
        probeFrom(nextIndex);
        fetchNotBeforeNanos = notBeforeNanos;
    }

    /** Probes whether the logs agree before this index. */
    void probeFrom(long index) {
        mode = Mode.PROBE;
        nextIndex = Math.max(index, matchIndex + 1);
        inflight.clear();
        fetchTicket = NO_TICKET;
    }

    /** Records that the follower holds the log up to this index now. */
    void confirmed(long index) {
        if (index >= matchIndex) deniedSinceNanos = OptionalLong.empty();
    }

    /**
     * Records a rejection, and forgets matchIndex if the follower has denied that entry for so
     * long. A damaged last batch was then cut from its journal. A late rejection does not last.
     */
    void rejected(long nowNanos, long rejectedIndex, long timeoutNanos) {
        if (matchIndex == 0 || rejectedIndex != matchIndex) return;
        if (deniedSinceNanos.isEmpty()) deniedSinceNanos = OptionalLong.of(nowNanos);
        if (nowNanos - deniedSinceNanos.getAsLong() < timeoutNanos) return;
        deniedSinceNanos = OptionalLong.empty();
        matchIndex = 0;
        provenCommit = 0;
        probeFrom(rejectedIndex + 1);
    }

    /** Whether a rejection is current. Repeated and late ones must have no effect. */
    boolean isFreshRejection(long rejectedIndex) {
        return switch (mode) {
            case PROBE -> rejectedIndex == nextIndex - 1 && rejectedIndex > matchIndex;
            case REPLICATE -> rejectedIndex > matchIndex;
            case SNAPSHOT -> false;
        };
    }

    LogId fetchedLast() {
        return fetchedLast;
    }

    void fetchedUpTo(LogId id) {
        fetchedLast = id;
    }

    boolean mayFetch(long nowNanos) {
        return fetchTicket == NO_TICKET && nowNanos - fetchNotBeforeNanos >= 0;
    }

    boolean isFetchingUnder(long ticket) {
        return fetchTicket == ticket;
    }

    /** The bytes in flight to the follower, plus those being read from the journal for it. */
    long inflightBytes() {
        return inflight.bytes() + (fetchTicket == NO_TICKET ? 0 : fetchBytes);
    }

    void fetching(long ticket, int bytesMax) {
        fetchBytes = bytesMax;
        fetchTicket = ticket;
    }

    void fetchEnded() {
        fetchTicket = NO_TICKET;
    }
}
