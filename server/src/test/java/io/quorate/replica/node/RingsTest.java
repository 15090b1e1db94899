package io.quorate.replica.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;
import io.quorate.core.directory.Directory;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Letter;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.Session;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.replica.Arrival;
import io.quorate.replica.Outbox;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A node that has not opened a new ring yet, while other members have. */
final class RingsTest implements Outbox {

    private static final NodeId N2 = new NodeId("n2");
    private static final GroupId RING = new GroupId(2);

    private final List<Message> sent = new ArrayList<>();
    private final Residents residents = new Residents(100, () -> 0, _ -> {});
    private final Mailboxes fromPeers =
            new Steward(
                            new NodeId("n1"),
                            Directory.EMPTY,
                            residents,
                            new NotingHost(new ArrayList<>(), Map.of()))
                    .rings()
                    .before(residents, this);

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        assertEquals(List.of(RING, N2), List.of(group, to));
        sent.add(((Letter) message).message());
    }

    @Override
    public void flush() {}

    @Test
    void aForwardedWriteIsRefusedAndOtherLettersAreDropped() {
        var write =
                new Message.Coordinate(
                        7,
                        Bytes.utf8("cart"),
                        Optional.empty(),
                        Dots.NONE,
                        1,
                        Call.Counting.REPLICAS,
                        0,
                        Session.NONE);
        for (Message message : List.of(new Message.HintsWait(), write))
            fromPeers.post(RING, new Arrival.FromPeer(N2, new Letter(1, message)));

        assertEquals(1, sent.size());
        var answer = assertInstanceOf(Message.Coordinated.class, sent.getFirst());
        assertEquals(7, answer.id());
        assertInstanceOf(Reply.Refused.class, answer.reply());
    }
}
