package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.LeadershipCheck;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Proposal;
import io.quorate.core.engine.ReadRounds;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;
import io.quorate.core.paxos.message.PaxosMessage.TakeOver;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A ballot that has passed phase 1. It first proposes again the values that phase 1 found. Then it
 * proposes a no-op, called its "opening", and then new commands. If phase 1 found a membership
 * change, the ballot has no opening: it only gets that change chosen, and leaves the next ballot to
 * the new members.
 *
 * <p>Commands get their slots at once, but are proposed only after the opening is chosen. So every
 * later leader finds this opening, and puts its own opening in a higher slot. If that leader's
 * phase 1 misses some of this ballot's commands, they become no-ops (see {@code NoOpFiller}). If
 * commands did not wait for the opening, a second leader could miss this ballot entirely and put
 * its own writes in lower slots. A third leader could then recover this ballot's older commands
 * from the higher slots, and they would overwrite the second leader's writes.
 */
final class Leadership {

    /** A leader steps down if its disk stalls for this many election timeouts. */
    private static final int DISK_TIMEOUTS = 2;

    /**
     * A new leader that finds an unfinished membership change may do nothing else in its ballot but
     * complete that change. It steps down if that takes more than this many election timeouts.
     */
    private static final int FINISHING_TIMEOUTS = 16;

    /** The most read rounds in flight. Later reads wait and share the next round. */
    private static final int READ_ROUNDS_MAX = 8;

    final ProgressTracker peers;
    final Commander commander;
    final LeaderLease lease;
    final ReadRounds reads;
    final Reconfiguration reconfiguration;
    private final Roles roles;
    private final PaxosContext context;
    private final Learner learner;
    private final long opening;
    private final long finishByNanos;
    private final long answerByNanos;

    /**
     * The last slot that may hold a value from before this node began or resumed leading. Reads and
     * membership changes wait until that slot is chosen.
     */
    private long lastInDoubt;

    /**
     * @param answerTimeouts for how many election timeouts a silent quorum does not end this
     *     ballot, as long as the leader has not {@linkplain #hasBegun begun}
     */
    Leadership(Roles roles, long round, List<Entry> found, int answerTimeouts) {
        this.roles = roles;
        context = roles.context();
        learner = roles.learner();
        peers = new ProgressTracker(roles);
        commander = new Commander(roles, peers, round);
        lease = new LeaderLease(context, peers);
        reads = new ReadRounds(lease, context.bounds.readsWaitingMax(), READ_ROUNDS_MAX);
        reconfiguration = new Reconfiguration(roles, peers, commander);
        answerByNanos = context.inTimeouts(answerTimeouts);
        finishByNanos = context.inTimeouts(FINISHING_TIMEOUTS);
        found.forEach(commander::place);
        opening = commander.stopSign().isPresent() ? 0 : commander.placed() + 1;
        if (isOpen()) commander.place(Entry.noOp(round, opening));
        lastInDoubt = opening;
    }

    /** Whether this leader takes commands. False if it leads only to finish a membership change. */
    boolean isOpen() {
        return opening > 0;
    }

    /** Whether the leader has learned every value that may have been chosen before it led. */
    boolean hasBegun() {
        return isOpen() && learner.learned() >= lastInDoubt;
    }

    /**
     * Whether this ballot was started only to complete a membership change, and that change is now
     * chosen. Such a ballot has nothing left to do.
     */
    boolean isFinished() {
        return !isOpen() && commander.stopSign().isEmpty();
    }

    /**
     * Whether the change that removes this leader has been assigned a log slot. The leader then
     * takes no more commands, because it would never learn their outcomes.
     */
    boolean isLeaving() {
        return !commander.stopSign().orElse(learner.configuration()).allowsLeader(context.self);
    }

    /** Assigns slots to commands until a limit is reached, and returns the remaining ones. */
    List<Proposal> take(List<Proposal> proposals) {
        var first = new LogId(commander.round, commander.placed() + 1);
        var requests = new ArrayList<Long>(proposals.size());
        for (Proposal proposal : proposals) {
            if (!hasCapacityFor(proposal.command().size())) break;
            commander.place(
                    Entry.command(commander.round, commander.placed() + 1, proposal.command()));
            requests.add(proposal.request());
        }
        if (!requests.isEmpty()) context.emit(new Effect.Placed(first, requests));
        return proposals.subList(requests.size(), proposals.size());
    }

    private boolean hasCapacityFor(int bytes) {
        return bytes <= PaxosConfig.VALUE_BYTES_MAX
                && commander.unappliedBytes() + bytes
                        <= context.withinShare(context.bounds.windowBytesMax())
                && commander.placed() - roles.applyQueue().applied()
                        < context.bounds.windowSlotsMax();
    }

    void receive(NodeId from, Accepted response) {
        Optional<Progress> peer = peers.find(from);
        if (peer.isEmpty() || response.round() != commander.round) return;
        peer.get().acknowledged(response, learner.learned());
        lease.acknowledged(peer.get(), response);
    }

    void receive(NodeId from, LeadershipCheck.Response response) {
        if (response.term() != commander.round) return;
        peers.find(from).ifPresent(peer -> peer.checked(response.round()));
    }

    /**
     * Whether this leader may keep its ballot after a peer reports a chosen value. The leader must
     * have proposed the same value in that slot. If it proposed another value, its followers would
     * wrongly treat that other value as chosen once the leader's commit index passes the slot.
     */
    boolean agreesWith(Entry chosen) {
        return chosen.index() < opening && roles.acceptor().open.find(chosen.id()).isPresent();
    }

    /**
     * Whether to keep leading although an acceptor has refused this ballot. The leader stays if it
     * can commit without that acceptor, and too few nodes are up to elect another leader. That can
     * happen when the write quorum is smaller than a majority. The refusing acceptor counts as up
     * only if it is asking for pre-votes, which it does not do while it repairs its journal.
     */
    boolean survivesRefusalBy(NodeId refuser) {
        Set<NodeId> willing = peers.selfAnd(Progress::isRecentlyActive);
        willing.remove(refuser);
        if (!commander.decide(willing)) return false;
        willing.addAll(peers.where(Progress::isPolling));
        return !learner.quorums().isQuorum(Purpose.ELECT, willing);
    }

    /** Why this leader should step down; empty if it should continue. */
    Optional<String> whyStepDown() {
        boolean awaitsAnswers = !hasBegun() && !context.isDue(answerByNanos);
        if (!awaitsAnswers && !commander.decide(peers.selfAnd(Progress::mayBeActive)))
            return Optional.of("no quorum answers");
        if (roles.storage().isStalledFor(DISK_TIMEOUTS))
            return Optional.of("its disk does not answer");
        if (!isOpen() && context.isDue(finishByNanos)) return Optional.of("no quorum accepts");
        return Optional.empty();
    }

    /** Proposes the queued values, serves reads, and sends each peer its values or a heartbeat. */
    void replicate() {
        commander.propose(isOpen() && learner.learned() < opening ? opening : Long.MAX_VALUE);
        if (hasBegun()) serveReads();
        peers.dropRemovedPeers();
        long durableOnAll = roles.commitRecorder().durable();
        for (Progress peer : peers.all()) {
            replicateTo(peer);
            durableOnAll = Math.min(durableOnAll, peer.durableLearned());
            context.memory.inflight().to(peer.id).hold(peer.inflight.bytes());
        }
        learner.durableOnAll(durableOnAll);
    }

    /**
     * Serves reads, which are confirmed by heartbeat rounds. Call it only once the leader has
     * learned every value that earlier ballots may have chosen. Rounds in flight are limited, so it
     * completes the acknowledged ones before it starts a new one. It then checks the new round at
     * once, in case the leader needs no peer's acknowledgement.
     */
    private void serveReads() {
        reads.confirm(this::isEchoed);
        reads.beginRound(learner.learned());
        reads.confirm(this::isEchoed);
        reads.renewLease();
    }

    /**
     * Whether enough peers have acknowledged this heartbeat round. Enough acknowledgements prove
     * that no higher ballot had passed phase 1 when the round began.
     */
    private boolean isEchoed(long readRound) {
        return peers.blockElections(peer -> peer.confirmedRound() >= readRound);
    }

    /** A peer that does not respond gets only heartbeats, so that nothing piles up for it. */
    private void replicateTo(Progress peer) {
        peer.inflight.removeChosen(learner.learned());
        while (peer.isRecentlyActive()) {
            List<Entry> values =
                    peer.inflight.nextBatch(
                            roles.acceptor().open, learner.learned(), commander.proposed());
            if (values.isEmpty()) break;
            sendAccept(peer, values);
        }
        // A learner cannot confirm a read, so a new round is no reason to send it a message.
        long readRound = learner.members().staysLearner(peer.id) ? 0 : reads.lastRound();
        if (peer.needsOnlyCheck(learner, readRound))
            peer.send(new LeadershipCheck.Request(commander.round, reads.lastRound()));
        if (peer.isHeartbeatDue(learner, readRound)) sendAccept(peer, List.of());
    }

    private void sendAccept(Progress peer, List<Entry> values) {
        long learned = learner.learned();
        long onAll = learner.durableOnAll();
        peer.send(new Accept(commander.round, values, learned, opening, reads.lastRound(), onAll));
    }

    /** Tells the transfer target to begin a ballot that bypasses leader stickiness. */
    void sendTakeOver(Progress transferee) {
        lease.disable();
        sendAccept(transferee, List.of());
        context.send(transferee.id, new TakeOver(commander.round));
    }

    void arm(Alarm alarm) {
        alarm.at(context.heartbeatAfter(context.nowNanos()));
        for (Progress peer : peers.all()) peer.arm(alarm, learner);
    }

    void end(String why) {
        context.memory.inflight().release();
        if (!isOpen()) return;
        context.note(new Event.SteppedDown(commander.round, why));
        reads.end();
        reconfiguration.end();
        context.emit(new Effect.LeadershipEnded());
    }

    /**
     * Resumes leading in the same ballot after {@link #end}. {@code acceptors} are those known not
     * to have promised a higher ballot; they are marked as active again.
     */
    void resume(Set<NodeId> acceptors) {
        lastInDoubt = commander.placed();
        for (NodeId id : acceptors) peers.find(id).ifPresent(Progress::markActive);
    }
}
