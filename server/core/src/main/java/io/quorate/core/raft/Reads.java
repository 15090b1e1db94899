package io.quorate.core.raft;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.FollowerReads;
import io.quorate.core.engine.LocalRead;
import io.quorate.core.engine.ReadRounds;
import io.quorate.core.engine.Refusal;
import io.quorate.core.raft.RaftMessage.ReadIndex;
import io.quorate.core.raft.RaftMessage.ReadIndexReply;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.OptionalLong;

/**
 * Raft's rules and messages for linearizable reads (thesis 6.4). The reads wait in {@link
 * ReadRounds} at a leader, and in {@link FollowerReads} elsewhere.
 */
final class Reads {

    final ReadRounds rounds;

    /** The reads forwarded to the leader. They fail once it is unreachable or no longer leads. */
    final FollowerReads forwarded;

    private final RaftState state;
    private final Replication replication;
    private long termStartIndex;

    /** {@code firstContext} seeds ReadIndex request ids. Pass a new random value at each start. */
    Reads(RaftState state, Replication replication, LeaderLease lease, long firstContext) {
        this.state = state;
        this.replication = replication;
        RaftConfig.Bounds bounds = state.config.bounds();
        rounds = new ReadRounds(lease, bounds.readsWaitingMax(), bounds.readRoundsMax());
        forwarded = new FollowerReads(bounds.readsWaitingMax(), firstContext);
    }

    void read(long ticket) {
        var read = new LocalRead(ticket, state.effects::add);
        if (state.isLeader()) rounds.addLocal(read);
        else if (state.leader().isPresent()) forwarded.add(read);
        else read.refuse(new Refusal.NotLeader(state.leader()));
    }

    void receive(NodeId from, ReadIndex request) {
        ReadRounds.Reader follower = index -> reply(from, request.context(), index);
        if (state.isLeader() && request.term() == state.currentTerm()) rounds.addRemote(follower);
        else follower.respond(OptionalLong.empty());
    }

    private void reply(NodeId to, long context, OptionalLong index) {
        long term = state.currentTerm();
        var reply = new ReadIndexReply(term, context, index.isPresent(), index.orElse(0));
        state.effects.send(to, reply);
    }

    /** Passes the leader's response to the reads that were forwarded to it. */
    void receive(NodeId from, ReadIndexReply reply) {
        OptionalLong index =
                reply.confirmed() ? OptionalLong.of(reply.index()) : OptionalLong.empty();
        forwarded.receive(from, reply.context(), index);
    }

    /** Sends the leader one ReadIndex request for all reads of this event loop iteration. */
    void forward() {
        if (!forwarded.isRequestDue()) return;
        NodeId leader = state.leader().orElseThrow();
        long deadline = state.nowNanos() + state.failureTimeoutNanos();
        long context = forwarded.request(leader, deadline);
        state.effects.send(leader, new ReadIndex(state.currentTerm(), context));
    }

    /**
     * Called when this node becomes leader.
     *
     * @param noOpIndex the index of the no-op entry that begins the term. The leader commits this
     *     entry to learn which entries are committed, which it must know to serve reads (section 8)
     */
    void begin(long noOpIndex) {
        termStartIndex = noOpIndex;
    }

    /** Begins a heartbeat round for waiting reads, once this term's first entry is committed. */
    void beginRound() {
        if (state.commitIndex() >= termStartIndex) rounds.beginRound(state.commitIndex());
        rounds.renewLease();
    }

    void confirm() {
        rounds.confirm(this::isEchoed);
    }

    private boolean isEchoed(long round) {
        return replication.isQuorumWithSelf(
                Purpose.READ, follower -> follower.ackedRound() >= round);
    }

    /** Fails the waiting reads and resets the round numbers when leadership ends. */
    void end() {
        rounds.end();
        rounds.renumber();
    }

    /** Sets the alarm to the next read timeout, or to now if a ReadIndex round can start. */
    void arm(Alarm alarm) {
        forwarded.arm(alarm);
        if (rounds.canBeginRound() && state.commitIndex() >= termStartIndex) alarm.atOnce();
    }
}
