package io.quorate.replica.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A node that has not opened a new ring yet, while other members have. */
final class RingReconcilerTest implements Outbox {

    private static final NodeId N2 = new NodeId("n2");
    private static final GroupId RING = new GroupId(2);

    private final List<RingMessage> sent = new ArrayList<>();
    private final GroupScheduler residents = new GroupScheduler(100, () -> 0, _ -> {});
    private final Mailboxes fromPeers =
            new GroupReconciler(
                            new NodeId("n1"),
                            Directory.EMPTY,
                            residents,
                            (_, _) -> {},
                            Map::of,
                            new IdleHost())
                    .rings()
                    .intercept(residents, this);

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        assertEquals(List.of(RING, N2), List.of(group, to));
        sent.add(((RingEnvelope) message).message());
    }

    @Override
    public void flush() {}

    @Test
    void aForwardedWriteIsRefusedAndOtherMessagesAreDropped() {
        var write = RingValues.coordinate(7, Bytes.utf8("cart"), Optional.empty(), 1, 0);

        for (RingMessage message : List.of(new RingMessage.HintsWait(), write))
            fromPeers.post(RING, new ReplicaInput.FromPeer(N2, new RingEnvelope(1, message)));

        assertEquals(1, sent.size());
        var response = assertInstanceOf(RingMessage.Coordinated.class, sent.getFirst());
        assertEquals(7, response.id());
        assertInstanceOf(RingReply.Refused.class, response.reply());
    }
}
