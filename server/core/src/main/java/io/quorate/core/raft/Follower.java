package io.quorate.core.raft;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.raft.RaftMessage.AppendEntries;
import io.quorate.core.raft.RaftMessage.AppendEntriesReply;

import java.util.List;
import java.util.Optional;

/**
 * The follower's side of AppendEntries (Figure 2, section 5.3). It sends one response for all
 * messages of an event loop iteration, once the acknowledged entries are durable.
 */
final class Follower {

    /** The response that the leader gets at the end of this event loop iteration. */
    private record Acknowledgement(NodeId leader, long term, long matchIndex, long round) {}

    private final RaftState state;
    private final CommitTracker commitTracker;
    private Optional<Acknowledgement> waiting = Optional.empty();

    /**
     * The term and ReadIndex round that this follower last acknowledged. When a newer round
     * arrives, the follower sends one extra response at once, without waiting for the disk.
     */
    private long ackedTerm;

    private long ackedRound;

    Follower(RaftState state, CommitTracker commitTracker) {
        this.state = state;
        this.commitTracker = commitTracker;
    }

    /** What is invalid about this message, such as entries out of order; empty if nothing is. */
    static Optional<String> whyMalformed(AppendEntries message) {
        LogId prev = message.prevLog();
        if (prev.index() < 0 || prev.term() < 0 || prev.term() > message.term()) {
            return Optional.of("prevLog " + prev + " in term " + message.term());
        }
        if (message.leaderCommit() < 0 || message.round() < 0 || message.heldByAll() < 0) {
            return Optional.of("a negative index or round");
        }
        long index = prev.index();
        long term = prev.term();
        List<Entry> entries = message.entries();
        for (int i = 0; i < entries.size(); i++) {
            LogId id = entries.get(i).id();
            if (id.index() != ++index || id.term() < term || id.term() > message.term()) {
                return Optional.of(id + " out of order in a message of term " + message.term());
            }
            term = id.term();
        }
        return Optional.empty();
    }

    /** AppendEntries RPC, receiver (Figure 2), rules 2 to 5, for the leader of the term. */
    void receive(NodeId leader, AppendEntries message) {
        Optional<LogId> agreement = conflictHint(message.prevLog());
        if (agreement.isPresent()) {
            reject(leader, message, agreement.get());
            return;
        }
        long verified = appendEntries(message);
        long commit = Math.min(message.leaderCommit(), verified);
        if (commit > state.commitIndex()) state.commit(commit);
        commitTracker.updateHeldByAll(message.heldByAll());
        acknowledge(leader, verified, message.round());
    }

    /**
     * Rejects a message from an old term, and responds with the current term (Figure 2, receiver
     * rule 1). The response does not echo the message's ReadIndex round number. The sender may
     * since have won the current term, and would take that old number as confirming its new reads.
     */
    void rejectStaleTerm(NodeId from) {
        state.effects.send(
                from, AppendEntriesReply.rejection(state.currentTerm(), 0, 0, LogId.NONE));
    }

    /**
     * Rule 2: "Reply false if log doesn't contain an entry at prevLogIndex whose term matches
     * prevLogTerm". A committed entry always matches (Leader Completeness), so its term is not
     * checked.
     *
     * @return empty on a match; otherwise the last entry up to which the logs may agree
     */
    private Optional<LogId> conflictHint(LogId prev) {
        if (prev.index() <= state.commitIndex()) return Optional.empty();
        boolean isHere = prev.index() <= state.log.lastIndex();
        if (isHere && state.log.termAt(prev.index()) == prev.term()) return Optional.empty();
        return Optional.of(state.log.lastUpTo(prev.index(), prev.term()));
    }

    private void reject(NodeId leader, AppendEntries message, LogId agreement) {
        long term = state.currentTerm();
        long index = message.prevLog().index();
        var reply = AppendEntriesReply.rejection(term, message.round(), index, agreement);
        state.effects.send(leader, reply);
    }

    /**
     * Rules 3 and 4 of AppendEntries in Figure 2 of the Raft paper: "If an existing entry conflicts
     * with a new one (same index but different terms), delete the existing entry and all that
     * follow it. Append any new entries not already in the log".
     *
     * @return the index up to which the log is known to agree with the leader's
     */
    private long appendEntries(AppendEntries message) {
        long verified = Math.max(message.prevLog().index(), committedMatch(message));
        List<Entry> entries = message.entries();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (conflicts(entry)) truncate(entry);
            if (entry.index() > state.log.lastIndex()) {
                if (commitTracker.isApplyBehind()) break;
                state.append(entry);
            }
            verified = Math.max(verified, entry.index());
        }
        return verified;
    }

    /**
     * Returns this node's commit index if the message's prevLogIndex is lower, and otherwise 0.
     * Committed entries are known to match the leader's log, so they need no consistency check.
     */
    private long committedMatch(AppendEntries message) {
        return message.prevLog().index() < state.commitIndex() ? state.commitIndex() : 0;
    }

    private boolean conflicts(Entry entry) {
        return state.log.knowsTermAt(entry.index())
                && state.log.termAt(entry.index()) != entry.term();
    }

    private void truncate(Entry entry) {
        InvariantViolation.require(
                entry.index() > state.commitIndex(),
                "the leader of term %d sends %s, but %s is committed here",
                state.currentTerm(),
                entry.id(),
                state.log.idAt(entry.index()));
        state.truncate(entry.index());
    }

    private void acknowledge(NodeId leader, long matchIndex, long round) {
        long term = state.currentTerm();
        boolean continues =
                waiting.isPresent()
                        && waiting.get().term() == term
                        && waiting.get().leader().equals(leader);
        long match = continues ? Math.max(waiting.get().matchIndex(), matchIndex) : matchIndex;
        long latest = continues ? Math.max(waiting.get().round(), round) : round;
        waiting = Optional.of(new Acknowledgement(leader, term, match, latest));
    }

    /**
     * Responds to this event loop iteration's messages once their entries are durable. A heartbeat
     * for ReadIndex only confirms leadership, and need not wait for the disk. So it gets an extra
     * response at once, which acknowledges only the entries that are already durable.
     */
    void turnEnds() {
        if (waiting.isEmpty()) return;
        Acknowledgement claim = waiting.get();
        waiting = Optional.empty();
        if (claim.term() != state.currentTerm()) return;
        if (ackedTerm != claim.term()) {
            ackedTerm = claim.term();
            ackedRound = 0;
        }
        long durable = Math.min(claim.matchIndex(), state.log.durableIndex());
        boolean isDurable = state.isHardStateDurable() && durable == claim.matchIndex();
        boolean isRoundNew = claim.round() > ackedRound;
        if (state.isHardStateDurable() && (isDurable || isRoundNew)) {
            state.effects.send(claim.leader(), success(claim, durable));
        }
        if (!isDurable) {
            state.effects.sendOnceDurable(claim.leader(), success(claim, claim.matchIndex()));
        }
        ackedRound = Math.max(ackedRound, claim.round());
    }

    /**
     * A success response to AppendEntries. If leader leases are on, the response also carries a
     * promise: this node will not vote for one election timeout after the request arrived. {@link
     * Election} enforces that promise.
     */
    private AppendEntriesReply success(Acknowledgement claim, long matchIndex) {
        var reply = AppendEntriesReply.success(claim.term(), matchIndex, claim.round());
        return state.config.isLeaseOn()
                ? reply.promising(state.config.electionTimeoutNanos())
                : reply;
    }
}
