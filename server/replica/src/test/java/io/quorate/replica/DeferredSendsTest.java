package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.raft.RaftMessage.AppendEntriesReply;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** A follower acknowledges entries only after their fsync. */
final class DeferredSendsTest {

    private static final NodeId LEADER = new NodeId("n1");

    private final DeferredSends promises = new DeferredSends();
    private final List<PeerMessage> sent = new ArrayList<>();

    private static PeerMessage reply(long matchIndex, long round) {
        return new AppendEntriesReply(3, true, matchIndex, round, 0, LogId.NONE, 0);
    }

    private void respond(long ticket, long matchIndex, long round) {
        var promise = new Effect.SendOnceDurable(ticket, LEADER, reply(matchIndex, round));
        promises.add(promise, this::send);
    }

    private void send(Effect.SendOnceDurable promise) {
        sent.add(promise.message());
    }

    /**
     * The leader goes on with its heartbeats and rounds of reads, and repeats entries that the
     * follower has only in memory.
     */
    @Test
    void responsesDoNotPileUpWhileTheDiskIsFull() {
        int rounds = 1_000;
        for (int round = 1; round <= rounds; round++) {
            respond(5, 150, round);
            respond(5, 400, round);
        }
        assertEquals(List.of(), sent);
        promises.durable(5, this::send);
        assertEquals(List.of(reply(400, rounds)), sent);
    }

    @Test
    void aResponseDoesNotWaitForALaterWrite() {
        respond(5, 100, 1);
        respond(6, 200, 1);
        promises.durable(5, this::send);
        assertEquals(List.of(reply(100, 1)), sent);
        promises.durable(6, this::send);
        assertEquals(List.of(reply(100, 1), reply(200, 1)), sent);
    }
}
