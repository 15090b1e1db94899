package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.paxos.PaxosMessage.Accept;
import io.quorate.core.paxos.PaxosMessage.Accepted;

import java.util.List;
import java.util.Optional;

/**
 * An acceptor's part in phase 2 of another node's ballot. It takes values in any order, learns from
 * the leader which are chosen, and acknowledges all messages of a turn at once.
 */
final class Following {

    /** A node that lags may wait long for a snapshot, so its window is divided by this. */
    private static final int LAGGING_PART = 16;

    final FollowerReads reads;
    private final Roles roles;
    private final Seat seat;
    private final Acceptor acceptor;
    private final Learner learner;
    private Optional<NodeId> leader = Optional.empty();

    // What is known of the last ballot whose values have come.
    private long round;
    private Spans accepted = new Spans();

    private long chosen;
    private long opening;
    private long readRound;
    private long answeredReadRound;
    private boolean owesAnswer;

    Following(Roles roles, long firstContext) {
        this.roles = roles;
        seat = roles.seat();
        acceptor = roles.acceptor();
        learner = roles.learner();
        reads = new FollowerReads(seat, firstContext);
    }

    Optional<NodeId> leader() {
        return leader;
    }

    /** The end of the last gap among the leader's chosen slots, so that one request closes all. */
    long lastLacking() {
        return lags() ? accepted.lastMissing(chosen) : Long.MAX_VALUE;
    }

    private boolean lags() {
        return learner.learned() < chosen;
    }

    void forgetLeader() {
        leader = Optional.empty();
        owesAnswer = false;
        roles.loyalty().leaderIsGone();
        reads.giveUp();
    }

    /** Phase 2b, for a message of the promised ballot. */
    void receive(NodeId from, Accept message) {
        if (message.round() != round) begin(message);
        leader = Optional.of(from);
        roles.loyalty().heardFrom(from);
        owesAnswer = true;
        readRound = Math.max(readRound, message.readRound());
        chosen = Math.max(chosen, message.learned());
        learn();
        if (!message.values().isEmpty()) accept(message.values());
        learner.keptByAll(message.keptByAll());
    }

    private void begin(Accept first) {
        round = first.round();
        accepted = new Spans();

        chosen = 0;
        opening = first.opening();
        readRound = 0;
        answeredReadRound = 0;
        if (opening > 0) acceptor.dropStragglers(opening);
    }

    private void accept(List<Entry> values) {
        Span offered = Span.of(values);
        var open = new Span(Math.max(offered.first(), learner.learned() + 1), offered.last());
        if (open.first() > open.last() || !hasRoomFor(open)) return;
        acceptor.accept(values.subList((int) (open.first() - offered.first()), values.size()));
        accepted.add(open.first(), open.last());
    }

    /** The next slot is accepted even if the window is full, because only it can empty the window. */
    private boolean hasRoomFor(Span slots) {
        if (roles.isCongested() || slots.last() - learner.learned() > PaxosConfig.AHEAD_SLOTS_MAX)
            return false;
        long room = seat.withinShare(seat.bounds.backlogBytesMax()) / (lags() ? LAGGING_PART : 1);
        return slots.first() == learner.learned() + 1 || acceptor.open.bytes() < room;
    }

    /** Learns what the leader has called chosen, as far as this node has the leader's values. */
    void learn() {
        learner.learnAccepted(round, chosen);
        accepted.forgetThrough(learner.learned());
        if (opening > 0 && learner.learned() >= opening)
            roles.mending().learnedThrough(new LogId(round, opening));
    }

    /** A read round asks nothing of the disk, so its echo does not wait behind the votes. */
    void answer() {
        if (!owesAnswer) return;
        owesAnswer = false;
        StableStorage storage = roles.storage();
        boolean isWriting = !storage.isDurable(storage.ticket());
        if (isWriting && readRound > answeredReadRound && acceptor.isPromiseDurable()) {
            seat.send(leader.orElseThrow(), answerWith(List.of(), roles.bookmark().kept()));
        }
        answeredReadRound = readRound;
        Accepted votes =
                answerWith(accepted.lowest(Accepted.SPANS_MAX), roles.bookmark().recorded());
        storage.sendOnceDurable(leader.orElseThrow(), votes);
    }

    private Accepted answerWith(List<Span> slots, long kept) {
        return new Accepted(
                round, slots, learner.learned(), kept, readRound, seat.config.leaseNanos());
    }
}
