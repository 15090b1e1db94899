package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;
import io.quorate.core.paxos.message.PaxosMessage.PollReply;
import io.quorate.core.paxos.message.PaxosMessage.Promise;
import io.quorate.core.paxos.message.PaxosMessage.Refused;
import io.quorate.core.paxos.message.PaxosMessage.TakeOver;
import io.quorate.core.paxos.message.PaxosMessage.Values;
import io.quorate.core.paxos.slot.Configuration;
import io.quorate.core.paxos.synod.Ballot;
import io.quorate.core.vote.Quorums;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The proposer. It has at most one ballot. A {@link PreVoteCampaign} begins the ballot, and a
 * {@link Scout} runs its phase 1. A {@link Leadership} then uses the ballot until a higher one
 * appears. Any voter may lead, even with an incomplete log.
 *
 * <p>If the write quorum is below a majority, enough nodes may be up to commit, but too few for
 * phase 1. So a leader that steps down keeps its ballot. If its next pre-vote fails, it resumes
 * that ballot, but only if the acceptors that have promised no later ballot form a write quorum.
 * Resuming needs no phase 1: to the acceptors, the proposer was only slow.
 */
final class Proposer {

    /** This node's leader state and commit index, saved when it stepped down from a ballot. */
    private record Suspended(Leadership ballot, long learned) {}

    /** The cap on {@link #answerTimeouts}, after which a leader that is cut off steps down. */
    private static final int ANSWER_TIMEOUTS_MAX = 16;

    final LeadershipTransfer transfer;
    private final Roles roles;
    private final PaxosContext context;
    private final Follower follower;
    private final PreVoteCampaign campaign;
    private Optional<Scout> scout = Optional.empty();
    private Optional<Leadership> leadership = Optional.empty();
    private Optional<Suspended> suspended = Optional.empty();

    /** The highest round that this node has heard of. */
    private long highestRound;

    /**
     * How many election timeouts the next ballot waits for its first answers. Each ballot sends all
     * open slots again, and on a slow link that may take longer than check-quorum allows. So the
     * wait doubles with each ballot that times out before it has begun, until a value is chosen.
     */
    private int answerTimeouts;

    /** The last chosen slot when {@link #answerTimeouts} was last raised. */
    private long learnedAtTimeout;

    private boolean isRemoved;

    Proposer(Roles roles, Follower follower, long highestRound, RandomGenerator random) {
        this.roles = roles;
        this.follower = follower;
        this.highestRound = highestRound;
        context = roles.context();
        campaign = new PreVoteCampaign(roles, random);
        transfer = new LeadershipTransfer(roles);
    }

    /** This node's leadership, if it leads and accepts commands. */
    Optional<Leadership> leading() {
        return leadership.filter(Leadership::isOpen);
    }

    boolean isInPhase2() {
        return leadership.isPresent();
    }

    boolean isIdle() {
        return leadership.isEmpty() && scout.isEmpty() && !campaign.isPolling();
    }

    Optional<NodeId> leader() {
        return leading().isPresent() ? Optional.of(context.self) : follower.leader();
    }

    /** Gives up the current ballot, if any, and resets the election timer. */
    void abandonBallot(String why) {
        leadership.ifPresent(ended -> ended.end(why));
        leadership = Optional.empty();
        scout = Optional.empty();
        suspended = Optional.empty();
        transfer.leadershipEnded();
        campaign.resetTimer();
    }

    /**
     * Stops leading. If the write quorum is less than a majority (Flexible Paxos), remembers the
     * ballot, so that this node can resume it if no new leader can be elected.
     */
    void stepDown(String why) {
        Optional<Leadership> resumable =
                leading().filter(_ -> Quorums.isFlexible(roles.learner().members()));
        boolean wasFinishingChange = isInPhase2() && leading().isEmpty();
        abandonBallot(why);
        // A pre-vote asks only the old voters. So this node could win again and again, and keep
        // them from following a proposer that also reaches the new ones.
        if (wasFinishingChange) campaign.deferCampaign();
        suspended = resumable.map(ballot -> new Suspended(ballot, roles.learner().learned()));
    }

    /**
     * Resumes leading with the ballot from which this node stepped down, and skips phase 1. This is
     * safe if pre-vote responses show that a write quorum of acceptors promised no later ballot.
     */
    private boolean tryResume() {
        // Do not resume the ballot if this node has learned chosen values since it stepped down:
        // they may differ from the values that the ballot proposed.
        suspended = suspended.filter(it -> it.learned() == roles.learner().learned());
        if (suspended.isEmpty() || !campaign.isPolling() || !mayLead()) return false;
        Leadership ballot = suspended.get().ballot();
        Set<NodeId> acceptors = campaign.willingIn(ballot.commander.round);
        if (!ballot.commander.decide(acceptors)) return false;
        ballot.resume(acceptors);
        leadership = Optional.of(ballot);
        suspended = Optional.empty();
        campaign.resetTimer();
        return true;
    }

    /** Abandons the ballot and campaigns at once. Voters that follow a live leader will refuse. */
    private void startOver(String why) {
        abandonBallot(why);
        campaign.beginAtOnce(why);
    }

    void tick() {
        transfer.tick(leader());
        leadership.flatMap(Leadership::whyStepDown).ifPresent(this::timeOut);
        if (isInPhase2() || !context.isDue(campaign.deadlineNanos()) || tryResume()) return;
        follower.clearLeader();
        scout = Optional.empty();
        if (!mayLead()) campaign.resetTimer();
        else if (context.isDue(roles.stickiness().leasesEndNanos()))
            campaign.poll(nextBallot().round());
    }

    private void timeOut(String why) {
        if (!leadership.orElseThrow().hasBegun()) {
            answerTimeouts = Math.clamp(2L * answerTimeouts, 2, ANSWER_TIMEOUTS_MAX);
            learnedAtTimeout = roles.learner().learned();
        }
        stepDown(why);
    }

    void arm(Alarm alarm) {
        transfer.arm(alarm);
        scout.ifPresent(it -> it.arm(alarm));
        if (isInPhase2()) leadership.get().arm(alarm);
        else if (context.isDue(campaign.deadlineNanos()))
            alarm.at(roles.stickiness().leasesEndNanos());
        else alarm.at(campaign.deadlineNanos());
    }

    private boolean mayLead() {
        if (context.unhealthy.contains(context.self)) return false;
        return roles.learner().configuration().allowsLeader(context.self)
                && !isRemoved
                && !roles.repair().isUnderWay()
                && !roles.storage().isStalledFor(1);
    }

    private Ballot nextBallot() {
        long round = Math.max(highestRound, roles.acceptor().promised().round());
        return Ballot.after(round, context.self, roles.learner().members().ids());
    }

    private void beginBallot(long transferRound) {
        follower.clearLeader();
        suspended = Optional.empty();
        campaign.awaitBallot();
        scout = Optional.of(new Scout(roles, nextBallot(), transferRound));
    }

    void turnEnds() {
        if (campaign.isWon() && mayLead()) beginBallot(0);
        if (scout.filter(Scout::isOutdated).isPresent()) startOver("the members have changed");
        scout.flatMap(Scout::advance).ifPresent(this::beginPhase2);
        leadership.ifPresent(this::lead);
    }

    private void beginPhase2(List<Entry> found) {
        if (roles.learner().learned() > learnedAtTimeout) answerTimeouts = 0;
        long round = scout.orElseThrow().ballot.round();
        leadership = Optional.of(new Leadership(roles, round, found, answerTimeouts));
        scout = Optional.empty();
    }

    private void lead(Leadership ballot) {
        ballot.commander.countVotes();
        ballot.reconfiguration.respondIfChosen();
        if (ballot.hasBegun() && !ballot.isLeaving() && transfer.transferee().isEmpty())
            ballot.reconfiguration.advance();
        ballot.replicate();
        transfer.sendTakeOverWhenDue(ballot);
        if (ballot.isFinished()) startOver("the members have changed");
    }

    /**
     * Steps down once this leader has applied its own removal from the voters. By then it has
     * answered all its callers.
     */
    void applied(long slot) {
        if (leadership.isEmpty()) return;
        Leadership ballot = leadership.get();
        transfer.sendTakeOverWhenDue(ballot);
        Configuration now = roles.learner().configuration();
        if (now.allowsLeader(context.self) || slot < now.slot()) return;
        transfer.bestTransferee(ballot).ifPresent(ballot::sendTakeOver);
        abandonBallot("it is not a voter any more");
    }

    void resign() {
        if (leadership.isEmpty()) return;
        Set<NodeId> others = leadership.get().peers.where(_ -> true);
        if (!roles.learner().quorums().isQuorum(Purpose.ELECT, others)) return;
        stepDown("nobody took over from it");
        campaign.deferCampaign();
    }

    void connectionClosed(NodeId peer) {
        leadership.flatMap(it -> it.peers.find(peer)).ifPresent(it -> it.inflight.markAllLost());
        if (!follower.leader().equals(Optional.of(peer))) return;
        follower.reads.failAll();
        roles.stickiness().leaderIsGone();
        beginSoon("the leader's connection closed");
    }

    /** Campaigns soon, unless this node has granted a leader lease that may not have expired. */
    void beginSoon(String why) {
        if (context.isDue(roles.stickiness().leasesEndNanos())) campaign.beginSoon(why);
    }

    /**
     * Called before this node learns chosen values from a peer. This node abandons its ballot if
     * those values conflict with its own proposals.
     */
    void learns(List<Entry> chosen) {
        if (isInPhase2() && !chosen.stream().allMatch(leadership.get()::agreesWith))
            startOver("another ballot has chosen its slots");
    }

    void polledBy(NodeId other) {
        leadership.flatMap(it -> it.peers.find(other)).ifPresent(Progress::polled);
    }

    void receive(NodeId from, PollReply reply) {
        highestRound = Math.max(highestRound, reply.promised());
        campaign.receive(from, reply);
    }

    void receive(NodeId from, Promise chunk) {
        if (scout.isPresent() && scout.get().receive(from, chunk)) campaign.awaitBallot();
    }

    void receive(Values response) {
        if (scout.isPresent() && scout.get().receive(response)) campaign.awaitBallot();
    }

    void receive(NodeId from, Accepted response) {
        leadership.ifPresent(it -> it.receive(from, response));
    }

    /**
     * Handles an acceptor's refusal of this node's ballot. A leader steps down and campaigns again
     * at once, because its followers may still ignore every other proposer, so nobody else could
     * win. A node in phase 1 backs off instead, to let its rival finish.
     */
    void receive(NodeId from, Refused refused) {
        highestRound = Math.max(highestRound, refused.promised());
        if (refused.round() != roles.acceptor().promised().round()) return;
        if (isInPhase2()) {
            if (leadership.get().survivesRefusalBy(from) || transfer.sentTakeOverTo(from)) return;
            String why = from + " has promised ballot " + refused.promised();
            stepDown(why);
            campaign.beginAtOnce(why);
        } else if (scout.isPresent()) {
            scout = Optional.empty();
            campaign.backOff();
        }
    }

    void receive(NodeId from, TakeOver takeOver) {
        if (!roles.acceptor().promised().equals(new Ballot(takeOver.round(), from)) || !mayLead())
            return;
        context.note(new Event.CampaignBegan(nextBallot().round(), from + " hands over"));
        beginBallot(takeOver.round());
    }

    /** Stops this node from campaigning, because a member says that it was removed. */
    void markRemoved(NodeId by) {
        if (isRemoved || roles.learner().members().find(by).isEmpty()) return;
        isRemoved = true;
        context.note(new Event.Removed(by));
    }
}
