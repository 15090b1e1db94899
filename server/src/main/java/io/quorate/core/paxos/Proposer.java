package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.Membership.Purpose;
import io.quorate.core.paxos.PaxosMessage.Accepted;
import io.quorate.core.paxos.PaxosMessage.PollReply;
import io.quorate.core.paxos.PaxosMessage.Promise;
import io.quorate.core.paxos.PaxosMessage.Refused;
import io.quorate.core.paxos.PaxosMessage.TakeOver;
import io.quorate.core.paxos.PaxosMessage.Values;
import io.quorate.core.vote.Quorums;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The proposer. It has at most one ballot, which a {@link Canvass} begins, a {@link Scout} takes
 * through phase 1, and a {@link Leadership} uses until a higher ballot comes. Any voter may lead,
 * whatever it holds.
 *
 * <p>With a small write quorum, a ballot may work where no other could pass phase 1. So a leader
 * that steps down keeps its ballot. If its next poll is not won, but finds a write quorum that has
 * promised no later one, it leads in that ballot again. That needs no phase 1: to the acceptors the
 * proposer was only slow.
 */
final class Proposer {

    /** A ballot whose leader has stepped down, and how far the node had learned then. */
    private record Suspended(Leadership ballot, long learned) {}

    final HandOver handOver;
    private final Roles roles;
    private final Seat seat;
    private final Following following;
    private final Canvass canvass;
    private Optional<Scout> scout = Optional.empty();
    private Optional<Leadership> leadership = Optional.empty();
    private Optional<Suspended> suspended = Optional.empty();

    /** The highest round that this node has heard of. */
    private long highestRound;

    private boolean isRemoved;

    Proposer(Roles roles, Following following, long highestRound, RandomGenerator random) {
        this.roles = roles;
        this.following = following;
        this.highestRound = highestRound;
        seat = roles.seat();
        canvass = new Canvass(roles, random);
        handOver = new HandOver(roles);
    }

    /** The ballot in which this node takes commands. */
    Optional<Leadership> leading() {
        return leadership.filter(Leadership::isOpen);
    }

    boolean isInPhase2() {
        return leadership.isPresent();
    }

    boolean isIdle() {
        return leadership.isEmpty() && scout.isEmpty() && !canvass.isPolling();
    }

    Optional<NodeId> leader() {
        return leading().isPresent() ? Optional.of(seat.self) : following.leader();
    }

    /** Gives up whatever ballot it has, and waits for a timeout. */
    void standBack(String why) {
        leadership.ifPresent(ended -> ended.end(why));
        leadership = Optional.empty();
        scout = Optional.empty();
        suspended = Optional.empty();
        handOver.leadershipEnded();
        canvass.standBack();
    }

    /** Stops leading, but keeps a ballot that no other may be able to replace. */
    void stepDown(String why) {
        Optional<Leadership> kept =
                leading().filter(_ -> Quorums.isFlexible(roles.learner().members()));
        standBack(why);
        suspended = kept.map(ballot -> new Suspended(ballot, roles.learner().learned()));
    }

    /** Resumes the suspended ballot if the poll that has just failed shows that it still works. */
    private boolean resumes() {
        // What the node has learned from others meanwhile may not be what this ballot proposed.
        suspended = suspended.filter(it -> it.learned() == roles.learner().learned());
        if (suspended.isEmpty() || !canvass.isPolling() || !mayLead()) return false;
        Leadership ballot = suspended.get().ballot();
        Set<NodeId> acceptors = canvass.willingIn(ballot.commander.round);
        if (!ballot.commander.decide(acceptors)) return false;
        ballot.resume(acceptors);
        leadership = Optional.of(ballot);
        suspended = Optional.empty();
        canvass.standBack();
        return true;
    }

    /** Gives up its ballot, and asks at once for another. Voters with a live leader say no. */
    private void startOver(String why) {
        standBack(why);
        canvass.beginAtOnce(why);
    }

    void tick() {
        handOver.tick(leader());
        leadership.flatMap(Leadership::whyUnfit).ifPresent(this::stepDown);
        if (isInPhase2() || !seat.hasCome(canvass.deadlineNanos()) || resumes()) return;
        following.forgetLeader();
        scout = Optional.empty();
        if (!mayLead()) canvass.standBack();
        else if (seat.hasCome(roles.loyalty().leasesEndNanos())) canvass.poll(nextBallot().round());
    }

    void arm(Alarm alarm) {
        handOver.arm(alarm);
        scout.ifPresent(it -> it.arm(alarm));
        if (isInPhase2()) leadership.get().arm(alarm);
        else if (seat.hasCome(canvass.deadlineNanos())) alarm.at(roles.loyalty().leasesEndNanos());
        else alarm.at(canvass.deadlineNanos());
    }

    private boolean mayLead() {
        if (seat.unfit.contains(seat.self)) return false;
        return roles.learner().configuration().letsLead(seat.self)
                && !isRemoved
                && !roles.mending().isUnderWay()
                && !roles.storage().isStalledFor(1);
    }

    private Ballot nextBallot() {
        long round = Math.max(highestRound, roles.acceptor().promised().round());
        return Ballot.after(round, seat.self, roles.learner().members().ids());
    }

    private void beginBallot(long inherits) {
        following.forgetLeader();
        suspended = Optional.empty();
        canvass.awaitBallot();
        scout = Optional.of(new Scout(roles, nextBallot(), inherits));
    }

    void turnEnds() {
        if (canvass.isWon() && mayLead()) beginBallot(0);
        if (scout.filter(Scout::isOutdated).isPresent()) startOver("the members have changed");
        scout.flatMap(Scout::advance).ifPresent(this::beginPhase2);
        leadership.ifPresent(this::lead);
    }

    private void beginPhase2(List<Entry> found) {
        leadership = Optional.of(new Leadership(roles, scout.orElseThrow().ballot.round(), found));
        scout = Optional.empty();
    }

    private void lead(Leadership ballot) {
        ballot.commander.count();
        ballot.reconfiguration.answerIfChosen();
        if (ballot.hasBegun() && !ballot.isLeaving() && handOver.heir().isEmpty())
            ballot.reconfiguration.advance();
        ballot.speak();
        handOver.tellWhenDue(ballot);
        if (ballot.isFinished()) startOver("the members have changed");
    }

    /** A leader that has applied its own removal has responded to all its callers, and leaves. */
    void applied(long slot) {
        if (leadership.isEmpty()) return;
        Leadership ballot = leadership.get();
        handOver.tellWhenDue(ballot);
        Configuration now = roles.learner().configuration();
        if (now.letsLead(seat.self) || slot < now.slot()) return;
        handOver.bestHeir(ballot).ifPresent(ballot::bequeath);
        standBack("it is not a voter any more");
    }

    void resign() {
        if (leadership.isEmpty()) return;
        Set<NodeId> others = leadership.get().peers.where(_ -> true);
        if (!roles.learner().quorums().isQuorum(Purpose.ELECT, others)) return;
        stepDown("nobody took over from it");
        canvass.letOthersFirst();
    }

    void connectionClosed(NodeId peer) {
        leadership.flatMap(it -> it.peers.find(peer)).ifPresent(it -> it.flights.loseAll());
        if (!following.leader().equals(Optional.of(peer))) return;
        following.reads.giveUp();
        roles.loyalty().leaderIsGone();
        beginSoon("the leader's connection closed");
    }

    /** Stops waiting for a leader, unless one may hold a lease. */
    void beginSoon(String why) {
        if (seat.hasCome(roles.loyalty().leasesEndNanos())) canvass.beginSoon(why);
    }

    /** The node is about to learn values from another. */
    void learns(List<Entry> chosen) {
        if (isInPhase2() && !chosen.stream().allMatch(leadership.get()::agreesWith))
            startOver("another ballot has chosen its slots");
    }

    void polledBy(NodeId other) {
        leadership.flatMap(it -> it.peers.find(other)).ifPresent(Peer::polled);
    }

    void receive(NodeId from, PollReply reply) {
        highestRound = Math.max(highestRound, reply.promised());
        canvass.receive(from, reply);
    }

    void receive(NodeId from, Promise piece) {
        if (scout.isPresent() && scout.get().receive(from, piece)) canvass.awaitBallot();
    }

    void receive(Values answer) {
        if (scout.isPresent() && scout.get().receive(answer)) canvass.awaitBallot();
    }

    void receive(NodeId from, Accepted answer) {
        leadership.ifPresent(it -> it.receive(from, answer));
    }

    /** A leader's acceptors may still stick to it. A duelling proposer lets the other finish. */
    void receive(NodeId from, Refused refused) {
        highestRound = Math.max(highestRound, refused.promised());
        if (refused.round() != roles.acceptor().promised().round()) return;
        if (isInPhase2()) {
            if (leadership.get().outlasts(from) || handOver.hasTold(from)) return;
            String why = from + " has promised ballot " + refused.promised();
            stepDown(why);
            canvass.beginAtOnce(why);
        } else if (scout.isPresent()) {
            scout = Optional.empty();
            canvass.backOff();
        }
    }

    void receive(NodeId from, TakeOver order) {
        if (!roles.acceptor().promised().equals(new Ballot(order.round(), from)) || !mayLead())
            return;
        seat.note(new Event.CampaignBegan(nextBallot().round(), from + " hands over"));
        beginBallot(order.round());
    }

    /** A removed node must not propose, because that would disturb the others. */
    void toldRemoved(NodeId by) {
        if (isRemoved || roles.learner().members().find(by).isEmpty()) return;
        isRemoved = true;
        seat.note(new Event.Removed(by));
    }
}
