package io.quorate.core.raft;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.LogId;
import io.quorate.core.raft.RaftMessage.AppendEntries;
import io.quorate.core.raft.RaftMessage.AppendEntriesReply;
import io.quorate.core.raft.RaftMessage.PreVote;
import io.quorate.core.raft.RaftMessage.PreVoteReply;
import io.quorate.core.raft.RaftMessage.ReadIndex;
import io.quorate.core.raft.RaftMessage.ReadIndexReply;
import io.quorate.core.raft.RaftMessage.Removed;
import io.quorate.core.raft.RaftMessage.RequestVote;
import io.quorate.core.raft.RaftMessage.RequestVoteReply;
import io.quorate.core.raft.RaftMessage.TimeoutNow;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Leader election (section 5.2), with a pre-vote before each (thesis 9.6). Votes are refused while
 * a leader is live (thesis 4.2.3). Owns the election timer and the votes for this node.
 */
final class Election {

    /** How many attempts of an election use shorter timeouts, to resolve split votes sooner. */
    private static final int ATTEMPTS_SHORTER = 2;

    /**
     * How many election timeouts a resigned leader waits before it campaigns, so that another node
     * wins. The others need one timeout to notice the resignation, and up to two more to retry a
     * failed election.
     */
    private static final int RESIGNED_TIMEOUTS = 4;

    /** The shortest random delay before campaigning after the connection to the leader closes. */
    private static final long SOON_NANOS_MIN = 5_000_000;

    private static final long SOON_NANOS_MAX = 50_000_000;

    enum Denial {
        TERM_HAS_PASSED,
        LEADER_IS_LIVE,
        VOTER_IS_MENDING,
        VOTE_IS_GIVEN,
        LOG_IS_BEHIND
    }

    private final RaftState state;
    private final RandomGenerator random;
    private final TreeSet<NodeId> votes = new TreeSet<>();
    private long deadlineNanos;

    /**
     * How much of the timeout extension for slow clusters ({@code Input.TimeoutSlack}) is added to
     * the current election deadline, in quarters: from 0 for none to 4 for all of it.
     */
    private int slackQuarters;

    private int attempts;
    private String why = Event.CampaignBegan.TIMED_OUT;

    private boolean isLeaderLive;
    private long leaderHeardAtNanos;

    /** Whether a member has said that this node was removed. */
    private boolean isRemoved;

    Election(RaftState state, RandomGenerator random) {
        this.state = state;
        this.random = random;
    }

    /**
     * Starts the election timer. The server may have granted a leader lease just before it
     * restarted, so it acts as if it had just heard from a leader.
     */
    void start() {
        leaderHeardAtNanos = state.nowNanos();
        resetTimer();
    }

    /** "election timeouts are chosen randomly from a fixed interval" (section 5.2). */
    void resetTimer() {
        long timeout = state.config.electionTimeoutNanos();
        slackQuarters = 4;
        deadlineNanos = state.nowNanos() + timeout + random.nextLong(timeout);
        why = Event.CampaignBegan.TIMED_OUT;
    }

    /** Delays this node's campaign after it has resigned, so that another can be elected. */
    void deferCampaign() {
        deadlineNanos = state.nowNanos() + RESIGNED_TIMEOUTS * state.config.electionTimeoutNanos();
    }

    void heardFromLeader() {
        isLeaderLive = true;
        leaderHeardAtNanos = state.nowNanos();
        attempts = 0;
        state.blocksElection = false;
        resetTimer();
    }

    /**
     * Treats the leader as dead, so that this node grants votes again and campaigns soon. This does
     * not happen while a leader lease that this node has granted is still valid.
     */
    void campaignSoon(String reason) {
        slackQuarters = 0;
        if (isBoundByLease()) return;
        isLeaderLive = false;
        long delay = SOON_NANOS_MIN + random.nextLong(SOON_NANOS_MAX - SOON_NANOS_MIN);
        deadlineNanos = state.nowNanos() + delay;
        why = reason;
    }

    /** Stops treating the last known leader as alive, after a step-down or a new term. */
    void clearLeader() {
        state.blocksElection = false;
        isLeaderLive = false;
    }

    /**
     * Called when a member says that this node was removed. This node then stops campaigning, so
     * that it does not disturb the remaining members.
     */
    void markRemoved(NodeId by) {
        if (isRemoved) return;
        isRemoved = true;
        state.effects.note(new Event.Removed(by));
    }

    /** Whether no leader was heard from for as long as a voter waits before it campaigns. */
    boolean isOverdue() {
        return state.nowNanos() - dueNanos() >= 0;
    }

    private long dueNanos() {
        return deadlineNanos + slackNanos();
    }

    private long slackNanos() {
        return state.slackNanos * slackQuarters / 4;
    }

    /**
     * Whether it is time to campaign. A node with a stalled disk never campaigns. A learner that is
     * becoming a voter campaigns only to end a deadlock: a candidate needs the learner's vote, but
     * cannot get it because the learner's log is newer.
     */
    boolean isDue() {
        return !state.isLeader()
                && isOverdue()
                && !state.leasePromise.binds(state.nowNanos())
                && mayCampaign();
    }

    /** Schedules a non-leader's next wake-up, to campaign or to forget a silent leader. */
    void arm(Alarm alarm) {
        if (!isOverdue()) alarm.at(dueNanos());
        else if (isDue() || state.leader().isPresent()) alarm.atOnce();
        else alarm.ifAhead(state.leasePromise.bindsUntilNanos());
    }

    private boolean mayCampaign() {
        if (state.unhealthy.contains(state.self)) return false;
        return state.mayCampaign()
                && !isRemoved
                && !state.effects.isDiskStalled(state.nowNanos(), state.failureTimeoutNanos());
    }

    /**
     * Asks whether a campaign would succeed; neither term nor vote changes (thesis 9.6). Returns
     * whether this node alone is a quorum.
     */
    boolean preVote() {
        waitForVotes(attempts++);
        state.effects.note(new Event.CampaignBegan(state.currentTerm() + 1, why));
        state.become(Role.PRE_CANDIDATE, Optional.empty());
        isLeaderLive = false;
        votes.clear();
        votes.add(state.self);
        if (isElected()) return true;
        var request = new PreVote(state.currentTerm() + 1, state.log.last());
        for (NodeId voter : otherVoters()) state.effects.send(voter, request);
        return false;
    }

    /**
     * "To begin an election, a follower increments its current term and transitions to candidate
     * state. It then votes for itself and issues RequestVote RPCs in parallel" (section 5.2). Its
     * own vote counts, and the requests are sent, only once that vote is on disk.
     */
    void campaign() {
        campaign(new RequestVote(state.currentTerm() + 1, state.log.last()));
    }

    private void campaign(RequestVote request) {
        waitForVotes(Math.max(0, attempts - 1));
        state.enterTerm(state.currentTerm() + 1, Optional.of(state.self));
        state.become(Role.CANDIDATE, Optional.empty());
        votes.clear();
        for (NodeId voter : otherVoters()) state.effects.sendOnceDurable(voter, request);
    }

    /**
     * TimeoutNow RPC (thesis 3.10). The node campaigns as if its election timer had elapsed, but
     * without a pre-vote, because the leader itself wants it. Only the leader of this term may send
     * this.
     *
     * @return whether this node campaigns
     */
    boolean receiveTimeoutNow(NodeId from, long term) {
        boolean counts = term == state.currentTerm() && state.isLedBy(from) && mayCampaign();
        if (!counts) return false;
        why = from + " hands over";
        state.effects.note(new Event.CampaignBegan(state.currentTerm() + 1, why));
        campaign(new RequestVote(state.currentTerm() + 1, state.log.last(), true));
        return true;
    }

    private List<NodeId> otherVoters() {
        return state.membership().members().stream()
                .filter(member -> !member.equals(state.self) && state.membership().isVoter(member))
                .toList();
    }

    /** Sets the election timer: short at first, to retry a split vote soon, then longer. */
    private void waitForVotes(int attempt) {
        int halvings = Math.max(0, ATTEMPTS_SHORTER - attempt);
        long timeout = state.config.electionTimeoutNanos() >> halvings;
        slackQuarters = 4 >> halvings;
        deadlineNanos = state.nowNanos() + timeout + random.nextLong(timeout);
    }

    private boolean isElected() {
        return state.membership().isQuorum(Purpose.ELECT, votes);
    }

    /** Responds to a pre-vote: whether this node would give its vote. */
    void receive(NodeId from, PreVote request) {
        Optional<Denial> denial = whyNotPreVote(request);
        if (denial.equals(Optional.of(Denial.LOG_IS_BEHIND)) && !state.isVoter())
            state.blocksElection = true;
        boolean isGranted = denial.isEmpty();
        long term = isGranted ? request.term() : state.currentTerm();
        state.effects.send(from, new PreVoteReply(term, isGranted));
    }

    private Optional<Denial> whyNotPreVote(PreVote request) {
        if (request.term() <= state.currentTerm()) return Optional.of(Denial.TERM_HAS_PASSED);
        if (isSticky()) return Optional.of(Denial.LEADER_IS_LIVE);
        if (state.repair.isUnderWay()) return Optional.of(Denial.VOTER_IS_MENDING);
        if (isAheadOf(request.lastLog())) return Optional.of(Denial.LOG_IS_BEHIND);
        return Optional.empty();
    }

    /**
     * Handles a RequestVote RPC (Raft, Figure 2). The caller has already checked whether the
     * request's term makes this node a follower in a newer term.
     */
    void receive(NodeId from, RequestVote request) {
        boolean isGranted = whyNotVote(from, request).isEmpty();
        if (isGranted) {
            state.vote(from);
            resetTimer();
        }
        state.effects.sendOnceDurable(from, new RequestVoteReply(state.currentTerm(), isGranted));
    }

    /** RequestVote RPC, receiver (Figure 2, sections 5.2 and 5.4.1). */
    private Optional<Denial> whyNotVote(NodeId candidate, RequestVote request) {
        if (request.term() < state.currentTerm()) return Optional.of(Denial.TERM_HAS_PASSED);
        if (!isAdmitted(request)) return Optional.of(Denial.LEADER_IS_LIVE);
        if (state.repair.isUnderWay()) return Optional.of(Denial.VOTER_IS_MENDING);
        if (votedForAnother(candidate)) return Optional.of(Denial.VOTE_IS_GIVEN);
        if (isAheadOf(request.lastLog())) return Optional.of(Denial.LOG_IS_BEHIND);
        return Optional.empty();
    }

    private boolean votedForAnother(NodeId candidate) {
        return state.votedFor().isPresent() && !state.votedFor().get().equals(candidate);
    }

    private boolean isAheadOf(LogId lastLog) {
        return lastLog.compareTo(state.log.last()) < 0;
    }

    /**
     * Whether this node ignores candidates because a leader is alive: "if a server receives a
     * RequestVote request within the minimum election timeout of hearing from a current leader, it
     * does not update its term or grant its vote" (thesis 4.2.3). Always true on a leader, since
     * one that does not hear from a quorum steps down.
     */
    boolean isSticky() {
        if (state.isLeader()) return true;
        return (isLeaderLive && isLeaderRecent(slackNanos())) || isBoundByLease();
    }

    /**
     * Whether to consider a RequestVote. While a leader is live, only requests that are part of a
     * leadership transfer are considered.
     */
    boolean isAdmitted(RequestVote request) {
        return request.isTransfer() || !isSticky();
    }

    /** Whether a leader lease that this server granted, even before a restart, may still hold. */
    private boolean isBoundByLease() {
        return hasPromised() || state.leasePromise.binds(state.nowNanos());
    }

    /**
     * Whether this node has promised the leader not to vote: leader leases are on, and it heard
     * from a leader within the election timeout.
     */
    private boolean hasPromised() {
        return state.config.isLeaseOn() && isLeaderRecent(0);
    }

    private boolean isLeaderRecent(long slackNanos) {
        long quietNanos = state.nowNanos() - leaderHeardAtNanos;
        return quietNanos < state.config.electionTimeoutNanos() + slackNanos;
    }

    /** Counts a pre-vote. Returns whether a campaign would succeed. */
    boolean receive(NodeId from, PreVoteReply reply) {
        boolean isResponse =
                state.role() == Role.PRE_CANDIDATE && reply.term() == state.currentTerm() + 1;
        if (!isResponse || !reply.voteGranted()) return false;
        votes.add(from);
        return isElected();
    }

    /** Counts a vote, and returns whether this node is elected. */
    boolean receive(NodeId from, RequestVoteReply reply) {
        boolean isResponse = state.role() == Role.CANDIDATE && reply.term() == state.currentTerm();
        if (!isResponse || !reply.voteGranted()) return false;
        votes.add(from);
        return isElected();
    }

    /** Counts a candidate's own vote, once it is on disk. Returns whether this node is elected. */
    boolean persisted() {
        if (state.role() != Role.CANDIDATE || !state.isHardStateDurable()) return false;
        votes.add(state.self);
        return isElected();
    }

    /**
     * Whether this node adopts the message's term, if that term is higher. The term of a pre-vote
     * or of a granted pre-vote reply is not adopted, because no server has entered it yet. Nor is
     * the term of a RequestVote that is ignored because the leader is alive (thesis 4.2.3).
     */
    boolean updatesTerm(RaftMessage message) {
        return switch (message) {
            case PreVote preVote -> false;
            case PreVoteReply reply -> !reply.voteGranted();
            case RequestVote request -> isAdmitted(request);
            case RequestVoteReply reply -> true;
            case AppendEntries append -> true;
            case AppendEntriesReply reply -> true;
            case ReadIndex read -> true;
            case ReadIndexReply reply -> true;
            case TimeoutNow request -> true;
            case Removed removed -> false;
        };
    }
}
