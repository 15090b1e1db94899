package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Refusal;
import io.quorate.core.paxos.PaxosMessage.ReadIndex;
import io.quorate.core.paxos.PaxosMessage.ReadIndexReply;

import java.util.LinkedHashMap;
import java.util.OptionalLong;

/** The linearizable reads of a node that does not lead. It asks the leader for their slot. */
final class FollowerReads {

    private record Asked(LocalRead read, long deadlineNanos) {}

    private final Seat seat;
    private final LinkedHashMap<Long, Asked> byContext = new LinkedHashMap<>();
    private long lastContext;

    /**
     * @param firstContext random, so that no response from before a restart counts
     */
    FollowerReads(Seat seat, long firstContext) {
        this.seat = seat;
        lastContext = firstContext;
    }

    void ask(NodeId leader, LocalRead read) {
        if (byContext.size() >= seat.bounds.readsWaitingMax()) {
            read.refuse(new Refusal.Overloaded());
            return;
        }
        byContext.put(++lastContext, new Asked(read, seat.inTimeouts(1)));
        seat.send(leader, new ReadIndex(lastContext));
    }

    void receive(ReadIndexReply reply) {
        Asked asked = byContext.remove(reply.context());
        if (asked != null) asked.read().answer(reply.slot());
    }

    void tick() {
        while (!byContext.isEmpty() && seat.hasCome(firstDeadlineNanos())) giveUpFirst();
    }

    void arm(Alarm alarm) {
        if (!byContext.isEmpty()) alarm.at(firstDeadlineNanos());
    }

    /** Fails all requests, because the leader is gone. */
    void giveUp() {
        while (!byContext.isEmpty()) giveUpFirst();
    }

    private long firstDeadlineNanos() {
        return byContext.firstEntry().getValue().deadlineNanos();
    }

    private void giveUpFirst() {
        byContext.pollFirstEntry().getValue().read().answer(OptionalLong.empty());
    }
}
