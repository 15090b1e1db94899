package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.replica.api.Outbox;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

final class RingOutboxTest implements Outbox {

    private static final NodeId PEER = new NodeId("n2");
    private static final RingMessage ROW = row(4);
    private static final RingMessage ACK = new RingMessage.Merged(2);

    private final List<RingEnvelope> sent = new ArrayList<>();
    private final RingOutbox outbox = new RingOutbox(new GroupId(2), this);

    RingOutboxTest() {
        outbox.setClusterVersion(ClusterVersion.WITH_RING_BATCHES);
    }

    private static RingMessage row(int bytes) {
        return new RingMessage.Merge(
                1, Bytes.utf8("key"), ScriptedRingFixture.row(Dot.first(1, 1), bytes));
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        var envelope = (RingEnvelope) message;
        assertEquals(
                Optional.of(envelope),
                RingEnvelopeCodec.decode(RingEnvelopeCodec.encode(envelope)));
        sent.add(envelope);
    }

    @Override
    public void flush() {}

    private List<RingMessage> turn(List<RingMessage> messages) {
        messages.forEach(message -> outbox.send(PEER, new RingEnvelope(1, message)));
        outbox.flush();
        return sent.stream().map(RingEnvelope::message).toList();
    }

    @Test
    void rowsAndAcknowledgementsShareAMessageAndKeepTheirOrder() {
        var other = new RingMessage.Declined(3);
        assertEquals(
                List.of(new RingMessage.Batch(List.of(ROW, ACK)), other, ACK),
                turn(List.of(ROW, ACK, other, ACK)));
    }

    @Test
    void anOlderClusterGetsNoBatch() {
        outbox.setClusterVersion(ClusterVersion.WITH_RING_BATCHES - 1);
        assertEquals(List.of(ROW, ACK), turn(List.of(ROW, ACK)));
    }

    @Test
    void aLargeRowTravelsAlone() {
        List<RingMessage> messages = List.of(ROW, row(1 << 20), ROW);
        assertEquals(messages, turn(messages));
    }

    @Test
    void manyMessagesFillSeveralBatches() {
        List<RingMessage> messages = Collections.nCopies(3_000, ACK);
        assertEquals(3, turn(messages).size());
        assertEquals(3_000, sent.stream().mapToInt(its -> its.unbatched().size()).sum());
    }

    @Test
    void eachMessageKeepsTheRingVersionOfItsMoment() {
        List<RingEnvelope> envelopes = List.of(new RingEnvelope(1, ROW), new RingEnvelope(2, ROW));
        envelopes.forEach(envelope -> outbox.send(PEER, envelope));
        outbox.flush();
        assertEquals(envelopes, sent);
    }

    @Test
    void aBatchWithAnotherKindOfMessageIsMalformed() {
        var nested = new RingMessage.Batch(List.of(new RingMessage.Batch(List.of(ACK))));
        assertEquals(
                Optional.empty(),
                RingEnvelopeCodec.decode(RingEnvelopeCodec.encode(new RingEnvelope(1, nested))));
    }
}
