package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.FollowerReads;
import io.quorate.core.engine.LogId;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;
import io.quorate.core.paxos.slot.SlotRange;
import io.quorate.core.paxos.slot.SlotRangeSet;

import java.util.List;
import java.util.Optional;

/**
 * An acceptor's part in phase 2 of another node's ballot. It takes values in any order, learns from
 * the leader which are chosen, and sends one acknowledgement per event loop iteration.
 */
final class Follower {

    /**
     * While this node lacks some chosen values, the byte limit on its accepted values is divided by
     * this number. The limit is lower because those values may stay in memory until a snapshot
     * arrives.
     */
    private static final int LAGGING_DIVISOR = 16;

    final FollowerReads reads;
    private final Roles roles;
    private final PaxosContext context;
    private final Acceptor acceptor;
    private final Learner learner;
    private Optional<NodeId> leader = Optional.empty();

    // These fields describe the last ballot from which this node has received an Accept.
    private long round;
    private SlotRangeSet accepted = new SlotRangeSet();

    private long chosen;
    private long opening;
    private long readRound;
    private long ackedReadRound;
    private boolean isResponseDue;

    Follower(Roles roles, long firstContext) {
        this.roles = roles;
        context = roles.context();
        acceptor = roles.acceptor();
        learner = roles.learner();
        reads = new FollowerReads(context.bounds.readsWaitingMax(), firstContext);
    }

    Optional<NodeId> leader() {
        return leader;
    }

    /**
     * The highest chosen slot whose value this node lacks, which is where a catch-up request should
     * end. {@code Long.MAX_VALUE} if this node is not behind the leader.
     */
    long lastLacking() {
        return lags() ? accepted.lastMissing(chosen) : Long.MAX_VALUE;
    }

    private boolean lags() {
        return learner.learned() < chosen;
    }

    void clearLeader() {
        leader = Optional.empty();
        isResponseDue = false;
        roles.stickiness().leaderIsGone();
        reads.failAll();
    }

    /** Phase 2b, for a message of the promised ballot. */
    void receive(NodeId from, Accept message) {
        if (message.round() != round) begin(message);
        leader = Optional.of(from);
        roles.stickiness().heardFrom(from);
        isResponseDue = true;
        readRound = Math.max(readRound, message.readRound());
        chosen = Math.max(chosen, message.learned());
        learn();
        if (!message.values().isEmpty()) accept(message.values());
        learner.durableOnAll(message.durableOnAll());
    }

    private void begin(Accept first) {
        round = first.round();
        accepted = new SlotRangeSet();
        chosen = 0;
        opening = first.opening();
        readRound = 0;
        ackedReadRound = 0;
        if (opening > 0) acceptor.dropStaleVotes(opening);
    }

    private void accept(List<Entry> values) {
        SlotRange offered = SlotRange.of(values);
        var open = new SlotRange(Math.max(offered.first(), learner.learned() + 1), offered.last());
        if (open.first() > open.last() || !hasCapacityFor(open)) return;
        acceptor.accept(values.subList((int) (open.first() - offered.first()), values.size()));
        accepted.add(open.first(), open.last());
    }

    /**
     * Whether the buffer of accepted values has room for these slots. Its byte limit is ignored if
     * they begin with the next slot to learn, because the buffer cannot drain without that slot.
     */
    private boolean hasCapacityFor(SlotRange slots) {
        if (roles.isCongested() || slots.last() - learner.learned() > PaxosConfig.AHEAD_SLOTS_MAX)
            return false;
        long capacity =
                context.withinShare(context.bounds.backlogBytesMax())
                        / (lags() ? LAGGING_DIVISOR : 1);
        return slots.first() == learner.learned() + 1 || acceptor.open.bytes() < capacity;
    }

    /** Learns the slots that the leader reports as chosen, if this node has their values. */
    void learn() {
        learner.learnAccepted(round, chosen);
        accepted.removeThrough(learner.learned());
        if (opening > 0 && learner.learned() >= opening)
            roles.repair().learnedThrough(new LogId(round, opening));
    }

    /**
     * Acknowledges the Accepts of this event loop iteration once they are durable. A heartbeat by
     * which the leader confirms reads is answered at once, without waiting for the disk.
     */
    void respond() {
        if (!isResponseDue) return;
        isResponseDue = false;
        StableStorage storage = roles.storage();
        boolean isWriting = !storage.isDurable(storage.ticket());
        if (isWriting && readRound > ackedReadRound && acceptor.isPromiseDurable()) {
            context.send(
                    leader.orElseThrow(),
                    acceptedMessage(List.of(), roles.commitRecorder().durable()));
        }
        ackedReadRound = readRound;
        Accepted votes =
                acceptedMessage(
                        accepted.lowest(Accepted.RANGES_MAX), roles.commitRecorder().recorded());
        storage.sendOnceDurable(leader.orElseThrow(), votes);
    }

    private Accepted acceptedMessage(List<SlotRange> slots, long durableLearned) {
        long leaseNanos = context.config.leaseNanos();
        return new Accepted(round, slots, learner.learned(), durableLearned, readRound, leaseNanos);
    }
}
