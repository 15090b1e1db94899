package io.quorate.core.engine;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;

/**
 * A follower's side of ReadIndex (Raft thesis 6.4): the reads that wait for an index from the
 * leader. Each request has a unique id, its "context". So a response to an earlier request, even
 * one from before a restart, is never accepted. The engine sends and receives the messages.
 */
public final class FollowerReads {

    private record PendingRequest(
            NodeId leader, long context, List<LocalRead> reads, long deadlineNanos) {}

    private final int readsMax;
    private final ArrayDeque<PendingRequest> pending = new ArrayDeque<>();
    private List<LocalRead> arrived = new ArrayList<>();
    private int waiting;
    private long lastContext;

    /**
     * @param readsMax how many reads may wait
     * @param firstContext the number from which request ids count up; random, and new at each start
     */
    public FollowerReads(int readsMax, long firstContext) {
        this.readsMax = readsMax;
        lastContext = firstContext;
    }

    /** Queues a read for the next request, or refuses it if too many wait. */
    public void add(LocalRead read) {
        if (waiting >= readsMax) {
            read.refuse(new Refusal.Overloaded());
        } else {
            waiting++;
            arrived.add(read);
        }
    }

    /** Whether reads are queued for which the leader has not been asked yet. */
    public boolean isRequestDue() {
        return !arrived.isEmpty();
    }

    /**
     * Begins one request for all queued reads, and returns its id, which the engine must send to
     * the leader. The deadline must not be before that of any earlier request.
     */
    public long request(NodeId leader, long deadlineNanos) {
        pending.add(new PendingRequest(leader, ++lastContext, arrived, deadlineNanos));
        arrived = new ArrayList<>();
        return lastContext;
    }

    /** Handles a leader's response. The read index is empty if the leader could not confirm one. */
    public void receive(NodeId from, long context, OptionalLong index) {
        for (Iterator<PendingRequest> each = pending.iterator(); each.hasNext(); ) {
            PendingRequest request = each.next();
            if (request.context() != context || !request.leader().equals(from)) continue;
            each.remove();
            respond(request.reads(), index);
            return;
        }
    }

    /** Ends requests that have timed out, because the request or its response was lost. */
    public void tick(long nowNanos) {
        while (!pending.isEmpty() && nowNanos - pending.getFirst().deadlineNanos() >= 0) {
            respond(pending.removeFirst().reads(), OptionalLong.empty());
        }
    }

    public void arm(Alarm alarm) {
        if (!pending.isEmpty()) alarm.at(pending.getFirst().deadlineNanos());
    }

    /** Fails all reads, because the leader cannot be reached or has stopped leading. */
    public void failAll() {
        for (PendingRequest request : pending) respond(request.reads(), OptionalLong.empty());
        respond(arrived, OptionalLong.empty());
        pending.clear();
        arrived.clear();
    }

    private void respond(List<LocalRead> reads, OptionalLong index) {
        waiting -= reads.size();
        for (LocalRead read : reads) read.respond(index);
    }
}
