package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Refusal;
import io.quorate.core.paxos.message.PaxosMessage.ReadIndex;
import io.quorate.core.paxos.message.PaxosMessage.ReadIndexReply;

import java.util.LinkedHashMap;
import java.util.OptionalLong;

/** The linearizable reads of a node that does not lead. It asks the leader for their slot. */
final class FollowerReads {

    private record PendingRequest(LocalRead read, long deadlineNanos) {}

    private final PaxosContext context;
    private final LinkedHashMap<Long, PendingRequest> byContext = new LinkedHashMap<>();
    private long lastContext;

    /**
     * @param firstContext random, so that no response from before a restart counts
     */
    FollowerReads(PaxosContext context, long firstContext) {
        this.context = context;
        lastContext = firstContext;
    }

    void request(NodeId leader, LocalRead read) {
        if (byContext.size() >= context.bounds.readsWaitingMax()) {
            read.refuse(new Refusal.Overloaded());
            return;
        }
        byContext.put(++lastContext, new PendingRequest(read, context.inTimeouts(1)));
        context.send(leader, new ReadIndex(lastContext));
    }

    void receive(ReadIndexReply reply) {
        PendingRequest pending = byContext.remove(reply.context());
        if (pending != null) pending.read().respond(reply.slot());
    }

    void tick() {
        while (!byContext.isEmpty() && context.isDue(firstDeadlineNanos())) failFirst();
    }

    void arm(Alarm alarm) {
        if (!byContext.isEmpty()) alarm.at(firstDeadlineNanos());
    }

    /** Fails all requests, because the leader is gone. */
    void failAll() {
        while (!byContext.isEmpty()) failFirst();
    }

    private long firstDeadlineNanos() {
        return byContext.firstEntry().getValue().deadlineNanos();
    }

    private void failFirst() {
        byContext.pollFirstEntry().getValue().read().respond(OptionalLong.empty());
    }
}
