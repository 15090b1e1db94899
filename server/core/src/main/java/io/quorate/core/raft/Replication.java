package io.quorate.core.raft;

import io.quorate.core.Alarm;
import io.quorate.core.BudgetShare;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.LeadershipCheck;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.raft.RaftMessage.AppendEntries;
import io.quorate.core.raft.RaftMessage.AppendEntriesReply;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The leader's side of AppendEntries (sections 5.3 and 5.5, thesis 10.2). It pipelines to each
 * follower the entries that the follower lacks, and sends heartbeats when there are none.
 */
final class Replication {

    /** The pause before retrying a failed snapshot transfer, which may have hit a full disk. */
    private static final long SNAPSHOT_RETRY_NANOS = 1_000_000_000;

    /** After this long without an acknowledgement, the leader checks whether entries were lost. */
    private static final long RETRANSMIT_NANOS = 200_000_000;

    /** The delay after which the leader tells an idle follower of a commit. */
    private static final long COMMIT_NOTICE_NANOS = 5_000_000;

    /** For how many election timeouts a removed member still gets the log. */
    private static final int REMOVED_TIMEOUTS = 10;

    /** A member that the membership entry at {@code index} has removed. */
    private record RemovedFollower(Progress progress, long index, long deadlineNanos) {}

    private final RaftState state;
    private final TreeMap<NodeId, Progress> followers = new TreeMap<>();

    /**
     * The removed members to which the leader still sends its log. A member that has not learned
     * that its removal is committed might campaign. So the leader keeps sending until the member
     * learns that, or until a time limit passes. Removed members count in no quorum.
     */
    private final TreeMap<NodeId, RemovedFollower> removedFollowers = new TreeMap<>();

    private boolean sendsChecks;

    Replication(RaftState state) {
        this.state = state;
    }

    /** Resets each follower's nextIndex to last log index + 1, and matchIndex to 0 (Figure 2). */
    void begin() {
        end();
        for (NodeId member : state.members().ids()) follow(member, state.log.lastIndex() + 1);
    }

    /**
     * Sets the members to which the log is replicated. For a new member, replication starts at
     * index 1. For a removed member, it continues until the member knows of its removal.
     */
    void follow(Members members) {
        var gone = new TreeSet<>(followers.keySet());
        gone.removeAll(members.ids());
        long index = state.memberships.index();
        long deadline = state.nowNanos() + REMOVED_TIMEOUTS * state.config.electionTimeoutNanos();
        for (NodeId id : gone)
            removedFollowers.put(id, new RemovedFollower(followers.remove(id), index, deadline));
        for (NodeId member : members.ids()) follow(member, 1);
    }

    private void follow(NodeId member, long nextIndex) {
        if (member.equals(state.self) || followers.containsKey(member)) return;
        followers.put(member, new Progress(member, state.config, nextIndex, state.nowNanos()));
    }

    void end() {
        followers.clear();
        removedFollowers.clear();
        state.memory.inflight().release();
    }

    Optional<Progress> find(NodeId member) {
        return Optional.ofNullable(followers.get(member));
    }

    private Optional<Progress> findSender(NodeId from) {
        Optional<Progress> member = find(from);
        if (member.isPresent()) return member;
        return Optional.ofNullable(removedFollowers.get(from)).map(RemovedFollower::progress);
    }

    /** The removed members that still need messages. */
    private List<Progress> removedFollowers() {
        removedFollowers.values().removeIf(this::isOver);
        return removedFollowers.values().stream().map(RemovedFollower::progress).toList();
    }

    private boolean isOver(RemovedFollower removed) {
        Progress progress = removed.progress();
        boolean knows = Math.min(progress.matchIndex(), progress.sentCommit()) >= removed.index();
        return knows || state.nowNanos() - removed.deadlineNanos() >= 0;
    }

    Collection<Progress> followers() {
        return followers.values();
    }

    /** For each other member, the index up to which its log is known to be durable and to agree. */
    SortedMap<NodeId, Long> matchIndexes() {
        var indexes = new TreeMap<NodeId, Long>();
        for (Progress follower : followers.values()) {
            indexes.put(follower.peer, follower.matchIndex());
        }
        return indexes;
    }

    /** Whether this node and the followers that meet a condition are a quorum. */
    boolean isQuorumWithSelf(Purpose purpose, Predicate<Progress> holds) {
        return isQuorum(purpose, true, holds);
    }

    /**
     * Whether the followers that pass {@code holds} form a quorum. This node is counted with them
     * if {@code selfCounts} is true.
     */
    boolean isQuorum(Purpose purpose, boolean selfCounts, Predicate<Progress> holds) {
        Set<NodeId> nodes = new TreeSet<>();
        if (selfCounts) nodes.add(state.self);
        for (Progress follower : followers.values()) {
            if (holds.test(follower)) nodes.add(follower.peer);
        }
        return state.membership().isQuorum(purpose, nodes);
    }

    /** Whether the followers alone, without this leader, would be a quorum if all were up. */
    boolean canDecideWithoutSelf() {
        return isQuorum(Purpose.COMMIT, false, follower -> true);
    }

    /**
     * Whether a quorum has responded recently enough to keep leading (check-quorum, thesis 6.2).
     */
    boolean isQuorumActive() {
        long timeout = state.failureTimeoutNanos();
        return isQuorumWithSelf(Purpose.READ, it -> state.nowNanos() - it.heardAtNanos() < timeout);
    }

    /** Whether a follower responded within the election timeout. */
    boolean isRecentlyActive(Progress follower) {
        long quietNanos = state.nowNanos() - follower.heardAtNanos();
        return quietNanos < state.config.electionTimeoutNanos();
    }

    /** Handles an AppendEntries response (Figure 2, "If successful", "If AppendEntries fails"). */
    void receive(NodeId from, AppendEntriesReply reply, LeaderLease lease) {
        Optional<Progress> sender = findSender(from);
        if (sender.isEmpty()) return;
        Progress follower = sender.get();
        if (reply.matchIndex() > state.log.lastIndex()) {
            String end = ", the log ends at " + state.log.lastIndex();
            noteMalformed(from, "matches up to " + reply.matchIndex() + end);
            return;
        }
        if (reply.round() > follower.sentRound()) {
            String sent = ", it was sent " + follower.sentRound();
            noteMalformed(from, "echoes round " + reply.round() + sent);
            return;
        }
        checkMatch(follower, reply);
        follower.responded(state.nowNanos(), reply.round());
        lease.promised(follower, reply.round(), reply.promiseNanos());
        if (reply.success()) {
            follower.matched(state.nowNanos(), reply.matchIndex());
        } else if (follower.isFreshRejection(reply.rejectedIndex())) {
            follower.probeFrom(nextAfterRejection(reply));
        } else if (follower.failsLossCheck(reply.rejectedIndex())) {
            follower.lost();
        }
    }

    /** Notices a follower that has lost entries which it had acknowledged. */
    private void checkMatch(Progress follower, AppendEntriesReply reply) {
        long timeoutNanos = state.config.electionTimeoutNanos();
        if (reply.success()) follower.confirmed(reply.matchIndex());
        else follower.rejected(state.nowNanos(), reply.rejectedIndex(), timeoutNanos);
    }

    /** From now on, reads need no full heartbeat, unless the leader needs one for its lease. */
    void allowLeadershipChecks() {
        sendsChecks = !state.config.isLeaseOn();
    }

    void receive(NodeId from, LeadershipCheck.Response response) {
        if (response.term() != state.currentTerm()) return;
        find(from).ifPresent(follower -> follower.checked(response.round()));
    }

    private void noteMalformed(NodeId from, String why) {
        state.effects.note(new Event.MalformedMessage(from, why));
    }

    /**
     * The nextIndex to try after a rejection, skipping whole terms (the optimization in section
     * 5.3). The rejection names one of the follower's entries. Terms never decrease along a log, so
     * the leader skips all of its own entries that have a higher term than that entry.
     */
    private long nextAfterRejection(AppendEntriesReply reply) {
        LogId hint = reply.agreement();
        long next = hint.index() + 1;
        if (state.log.knowsTermAt(hint.index())) {
            LogId agreement = state.log.lastUpTo(hint.index(), hint.term());
            boolean isAgreement = agreement.term() <= hint.term();
            next = isAgreement ? agreement.index() + 1 : agreement.index();
        }
        return Math.max(1, Math.min(next, reply.rejectedIndex()));
    }

    /** The connection has closed, so messages in flight may be lost and are repeated. */
    void connectionClosed(NodeId peer) {
        findSender(peer).ifPresent(Progress::lost);
    }

    /** Sends each follower the entries that it lacks, as far as its window allows. */
    void turnEnds(long round, long heldByAll) {
        for (Progress follower : followers.values()) {
            turnEnds(follower, round, heldByAll);
            // All groups share one budget of bytes in flight. Charge nothing for a silent follower.
            inflightShare(follower).hold(isRecentlyActive(follower) ? follower.inflightBytes() : 0);
        }
        if (removedFollowers.isEmpty()) return;
        for (Progress removed : removedFollowers()) turnEnds(removed, round, heldByAll);
    }

    private void turnEnds(Progress follower, long round, long heldByAll) {
        checkForLoss(follower, round, heldByAll);
        boolean isSent = sendEntries(follower, round, heldByAll);
        // A learner cannot confirm a read, so a new round is no reason to send it a message.
        boolean needsRound =
                follower.sentRound() < round && !state.members().staysLearner(follower.peer);
        if (!isSent && needsRound && needsOnlyCheck(follower)) {
            var check = new LeadershipCheck.Request(state.currentTerm(), round);
            state.effects.add(new Effect.Send(follower.peer, check));
            follower.sentCheck(round);
        }
        if (!isSent && ((needsRound && follower.sentRound() < round) || isHeartbeatDue(follower))) {
            send(follower, knownMatch(follower), List.of(), round, heldByAll);
        }
    }

    /**
     * Checks whether unacknowledged entries were lost. Sends an empty AppendEntries, which the
     * follower rejects if it lacks the entries. Resending the entries would burden a slow link or
     * disk.
     */
    private void checkForLoss(Progress follower, long round, long heldByAll) {
        long now = state.nowNanos();
        if (follower.hasWaitedLongerThan(RETRANSMIT_NANOS, now) && isRecentlyActive(follower)) {
            send(follower, follower.beginLossCheck(now), List.of(), round, heldByAll);
        }
    }

    /**
     * A leader wakes for every heartbeat, even without followers. In between it wakes to check for
     * lost entries, to announce a commit, and to see whether it has lost its quorum.
     */
    void arm(Alarm alarm) {
        alarm.at(state.heartbeatAfter(state.nowNanos()));
        for (Progress follower : followers.values()) {
            if (isRecentlyActive(follower)) follower.armLossCheck(alarm, RETRANSMIT_NANOS);
            alarm.ifAhead(follower.heardAtNanos() + state.failureTimeoutNanos());
            if (needsCommitNotice(follower)) alarm.at(commitNoticeNanos());
            if (follower.missesCommit(state.announcedIndex)) alarm.atOnce();
        }
    }

    /**
     * Sends entries, and returns whether it sent any. A follower that does not respond gets only
     * heartbeats, so that nothing piles up for it.
     */
    private boolean sendEntries(Progress follower, long round, long heldByAll) {
        if (!isRecentlyActive(follower)) return false;
        boolean isSent = false;
        while (follower.mayBeSentEntries() && follower.nextIndex() <= state.log.lastIndex()) {
            if (follower.inflightBytes() > inflightShare(follower).capacity()) break;
            long next = follower.nextIndex();
            Optional<LogId> prev = knownPrev(follower);
            if (!state.log.holds(next) || prev.isEmpty()) {
                fetch(follower, prev.isPresent() ? next : next - 1);
                break;
            }
            RaftLog.Slice slice = state.log.sliceWithin(next, appendBytesMax(follower));
            send(follower, prev.get(), slice.entries(), round, heldByAll);
            follower.sentEntries(state.nowNanos(), slice.entries().getLast().id(), slice.bytes());
            isSent = true;
        }
        return isSent;
    }

    private BudgetShare inflightShare(Progress follower) {
        return state.memory.inflight().to(follower.peer);
    }

    private int appendBytesMax(Progress follower) {
        int bytesMax = Math.min(state.config.bounds().appendBytesMax(), follower.messageBytes());
        return (int) Math.min(bytesMax, inflightShare(follower).capacity());
    }

    /** The prevLogIndex and prevLogTerm for this follower, if known without reading the disk. */
    private Optional<LogId> knownPrev(Progress follower) {
        long index = follower.nextIndex() - 1;
        if (index == 0) return Optional.of(LogId.NONE);
        if (follower.fetchedLast().index() == index) return Optional.of(follower.fetchedLast());
        return state.log.knowsTermAt(index) ? Optional.of(state.log.idAt(index)) : Optional.empty();
    }

    /**
     * Whether a new read round is all that the follower lacks. A follower that lacks the commit
     * index gets a heartbeat instead, because its own reads may wait for that index.
     */
    private boolean needsOnlyCheck(Progress follower) {
        return sendsChecks
                && !needsCommitNotice(follower)
                && !state.isHeartbeatDueSince(follower.sentAtNanos());
    }

    private boolean isHeartbeatDue(Progress follower) {
        return follower.missesCommit(state.announcedIndex)
                || state.isHeartbeatDueSince(follower.sentAtNanos())
                || (needsCommitNotice(follower) && state.nowNanos() - commitNoticeNanos() >= 0);
    }

    /**
     * A heartbeat commits only entries that the follower has acknowledged. So a follower that
     * acknowledges an entry after the notice needs another one.
     */
    private boolean needsCommitNotice(Progress follower) {
        return follower.sentCommit() < state.commitIndex()
                || follower.missesCommit(state.commitIndex());
    }

    /**
     * When to send the commit index in a message of its own. Waiting until then often lets the next
     * write's AppendEntries carry the index, which saves each member two event loop iterations.
     */
    private long commitNoticeNanos() {
        return state.committedAtNanos() + COMMIT_NOTICE_NANOS;
    }

    /**
     * The prevLog for a heartbeat: the entry at the follower's matchIndex. If that entry's term is
     * no longer in memory, uses the start of the log, where all logs agree.
     */
    private LogId knownMatch(Progress follower) {
        long match = follower.matchIndex();
        return state.log.knowsTermAt(match) ? state.log.idAt(match) : LogId.NONE;
    }

    private void send(
            Progress follower, LogId prev, List<Entry> entries, long round, long heldByAll) {
        state.effects.send(
                follower.peer,
                new AppendEntries(
                        state.currentTerm(), prev, entries, state.commitIndex(), round, heldByAll));
        follower.sent(state.nowNanos(), state.commitIndex(), round);
        follower.proved(state.commitIndex(), prev.index() + entries.size());
    }

    private void fetch(Progress follower, long from) {
        if (!follower.mayFetch(state.nowNanos())) return;
        long to = Math.max(from, state.log.firstIndex() - 1);
        long ticket = state.effects.nextFetch();
        follower.fetching(ticket, appendBytesMax(follower));
        state.effects.add(new Effect.FetchEntries(ticket, from, to, appendBytesMax(follower)));
    }

    /** Sends the entries that the journal has read for a follower. */
    void fetched(long ticket, List<Entry> entries, long round, long heldByAll) {
        for (Progress follower : followers.values()) {
            if (!follower.isFetchingUnder(ticket)) continue;
            if (entries.isEmpty()) {
                follower.awaitSnapshot();
                state.effects.add(new Effect.SendSnapshot(follower.peer));
            } else {
                follower.fetchEnded();
                sendFetched(follower, entries, round, heldByAll);
            }
        }
        for (Progress removed : removedFollowers()) {
            if (!removed.isFetchingUnder(ticket)) continue;
            // If the journal no longer has the entries, give up: a removed member gets no snapshot.
            // It learns of its removal when it asks for votes.
            removed.fetchEnded();
            if (entries.isEmpty()) removedFollowers.remove(removed.peer);
            else sendFetched(removed, entries, round, heldByAll);
        }
    }

    /**
     * Handles the end of a snapshot transfer. Success does not acknowledge any entry: the leader
     * must still probe whether the follower's log matches at the snapshot's last index.
     */
    void snapshotEnded(NodeId to, Optional<LogId> base) {
        Progress follower = followers.get(to);
        if (follower == null || follower.mode() != Progress.Mode.SNAPSHOT) return;
        if (base.isPresent() && base.get().index() <= state.log.lastIndex()) {
            follower.continueAfterSnapshot(base.get());
        } else {
            follower.checkSnapshotAgain(state.nowNanos() + SNAPSHOT_RETRY_NANOS);
        }
    }

    private void sendFetched(Progress follower, List<Entry> entries, long round, long heldByAll) {
        long next = follower.nextIndex();
        List<Entry> wanted = entries;
        if (!wanted.isEmpty() && wanted.getFirst().index() == next - 1) {
            follower.fetchedUpTo(wanted.getFirst().id());
            wanted = wanted.subList(1, wanted.size());
        }
        Optional<LogId> prev = knownPrev(follower);
        boolean isNext = !wanted.isEmpty() && wanted.getFirst().index() == next;
        if (!isNext || prev.isEmpty() || !follower.mayBeSentEntries()) return;
        int bytes = 0;
        for (Entry entry : wanted) bytes += entry.bytes();
        send(follower, prev.get(), wanted, round, heldByAll);
        follower.sentEntries(state.nowNanos(), wanted.getLast().id(), bytes);
        follower.fetchedUpTo(wanted.getLast().id());
    }
}
