package io.quorate.core.raft;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Refusal;
import io.quorate.core.raft.RaftMessage.ReadIndex;
import io.quorate.core.raft.RaftMessage.ReadIndexReply;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * A follower's linearizable reads. The follower sends its leader a ReadIndex request (thesis 6.4),
 * once for all reads of a turn. Each request has its own context, so a response to an earlier
 * request never counts for it, even if that was before a restart.
 */
final class FollowerReads {

    private record PendingRequest(
            NodeId leader, long context, List<Long> tickets, long deadlineNanos) {}

    private final RaftState state;
    private final ArrayDeque<PendingRequest> pending = new ArrayDeque<>();
    private List<Long> arrived = new ArrayList<>();
    private long waiting;
    private long lastContext;

    /**
     * @param firstContext a random number, new at each start
     */
    FollowerReads(RaftState state, long firstContext) {
        this.state = state;
        lastContext = firstContext;
    }

    void read(long ticket) {
        if (state.leader().isEmpty()) {
            refuse(ticket, new Refusal.NotLeader(state.leader()));
        } else if (waiting >= state.config.bounds().readsWaitingMax()) {
            refuse(ticket, new Refusal.Overloaded());
        } else {
            waiting++;
            arrived.add(ticket);
        }
    }

    /** Asks the leader on behalf of the turn's reads. */
    void turnEnds() {
        if (arrived.isEmpty()) return;
        NodeId leader = state.leader().orElseThrow();
        long deadline = state.nowNanos() + state.config.electionTimeoutNanos();
        pending.add(new PendingRequest(leader, ++lastContext, arrived, deadline));
        arrived = new ArrayList<>();
        state.effects.send(leader, new ReadIndex(state.currentTerm(), lastContext));
    }

    /** The leader responded in this term. */
    void receive(NodeId from, ReadIndexReply reply) {
        for (Iterator<PendingRequest> each = pending.iterator(); each.hasNext(); ) {
            PendingRequest request = each.next();
            if (request.context() != reply.context() || !request.leader().equals(from)) continue;
            each.remove();
            waiting -= request.tickets().size();
            for (long ticket : request.tickets()) respond(ticket, reply);
            return;
        }
    }

    private void respond(long ticket, ReadIndexReply reply) {
        if (reply.confirmed()) state.effects.add(new Effect.ServeRead(ticket, reply.index()));
        else refuse(ticket, new Refusal.NotConfirmed());
    }

    /** Ends requests that have timed out, because the request or its response was lost. */
    void tick() {
        while (!pending.isEmpty() && state.nowNanos() - pending.peekFirst().deadlineNanos() >= 0) {
            PendingRequest late = pending.removeFirst();
            waiting -= late.tickets().size();
            for (long ticket : late.tickets()) refuse(ticket, new Refusal.NotConfirmed());
        }
    }

    void arm(Alarm alarm) {
        if (!pending.isEmpty()) alarm.at(pending.peekFirst().deadlineNanos());
    }

    /** Fails all requests, because the leader cannot be reached or has stopped leading. */
    void failAll() {
        for (PendingRequest request : pending) {
            for (long ticket : request.tickets()) refuse(ticket, new Refusal.NotConfirmed());
        }
        for (long ticket : arrived) refuse(ticket, new Refusal.NotConfirmed());
        pending.clear();
        arrived.clear();
        waiting = 0;
    }

    private void refuse(long ticket, Refusal refusal) {
        state.effects.add(new Effect.RefuseRead(ticket, refusal));
    }
}
