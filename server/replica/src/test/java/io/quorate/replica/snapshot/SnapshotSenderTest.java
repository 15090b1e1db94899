package io.quorate.replica.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.LogId;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A snapshot's sender, with a rate that allows one chunk at a time. */
final class SnapshotSenderTest {

    private static final int CHUNK_BYTES = 1_000;
    private static final long MILLISECOND = 1_000_000;

    /** One chunk in a second. */
    private static final SnapshotLimits SLOW =
            new SnapshotLimits(
                    CHUNK_BYTES,
                    1,
                    CHUNK_BYTES,
                    100_000 * MILLISECOND,
                    100_000 * MILLISECOND,
                    100_000 * MILLISECOND,
                    100_000 * MILLISECOND,
                    100_000 * MILLISECOND,
                    1);

    private static final Manifest MANIFEST =
            new Manifest(
                    new LogId(1, 10),
                    10,
                    List.of(
                            new SnapshotFile(
                                    "DATA",
                                    50L * CHUNK_BYTES,
                                    Bytes.wrap(new byte[ContentHash.BYTES]))));

    private final List<NodeId> served = new ArrayList<>();
    private final List<NodeId> ended = new ArrayList<>();
    private final List<Long> tickets = new ArrayList<>();
    private final List<Bytes> released = new ArrayList<>();
    private final SnapshotSender sending =
            new SnapshotSender(new Reads(), new Network(), SLOW, SLOW.newRate());
    private long nowNanos;
    private int offers;

    /** A receiver that has its chunk asks for the next; one that waits asks again. */
    @Test
    void aBusyReceiverDoesNotStarveOthers() {
        List<NodeId> receivers = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
        for (NodeId each : receivers) sending.begin(nowNanos, each, 0);
        sending.taken(nowNanos, Optional.of(MANIFEST));

        for (int tick = 0; tick < 600; tick++) {
            nowNanos += 10 * MILLISECOND;
            for (NodeId each : receivers) sending.receive(nowNanos, each, want(each));
            sending.tick(nowNanos);
            respondReads();
        }
        assertEquals(
                List.of("n1", "n2", "n3", "n1", "n2", "n3"),
                served.stream().limit(6).map(NodeId::name).toList());
    }

    @Test
    void aSenderWhoseDiskHangsOffersNothingUntilItsReadReturns() {
        var receiver = new NodeId("n1");
        sending.begin(nowNanos, receiver, 0);
        sending.taken(nowNanos, Optional.of(MANIFEST));
        nowNanos += 2_000 * MILLISECOND;
        sending.tick(nowNanos);
        sending.receive(nowNanos, receiver, want(receiver));
        nowNanos += SLOW.stallNanos();
        sending.begin(nowNanos, new NodeId("n2"), 0);
        assertEquals(1, offers);
        respondReads();
        sending.begin(nowNanos, new NodeId("n3"), 0);
        assertEquals(2, offers);
    }

    /** A chunk that is requested again before it could be sent is sent once. */
    @Test
    void aChunkRequestedTwiceIsSentOnce() {
        var receiver = new NodeId("n1");
        sending.begin(nowNanos, receiver, 0);
        sending.taken(nowNanos, Optional.of(MANIFEST));
        var first = new SnapshotMessage.ChunkRequest(MANIFEST.id(), 0, 0, CHUNK_BYTES);
        var second = new SnapshotMessage.ChunkRequest(MANIFEST.id(), 0, CHUNK_BYTES, CHUNK_BYTES);
        sending.receive(nowNanos, receiver, first);
        respondReads();
        for (int i = 0; i < 10; i++) sending.receive(nowNanos, receiver, second);

        for (int tick = 0; tick < 1_000; tick++) {
            nowNanos += 10 * MILLISECOND;
            sending.tick(nowNanos);
            respondReads();
        }
        assertEquals(2, served.size());
    }

    /** Otherwise it would be waited for, for ever. */
    @Test
    void aTransferDeniedForCorruptionIsReportedOnce() {
        var receiver = new NodeId("n1");
        sending.deny(receiver);
        assertEquals(List.of(), ended, "not within the turn that asks");
        for (int tick = 0; tick < 10; tick++) sending.tick(nowNanos += 10 * MILLISECOND);
        assertEquals(List.of(receiver), ended);
        sending.begin(nowNanos, receiver, 0);
        sending.taken(nowNanos, Optional.of(MANIFEST));
        sending.receive(nowNanos, receiver, want(receiver));
        respondReads();
        assertEquals(List.of(receiver), served, "once the state is sound");
    }

    /** It was away for longer than the sender waits for a response, after a long transfer. */
    @Test
    void aReceiverThatRestartsGoesOnWithTheSameSnapshot() {
        var receiver = new NodeId("n1");
        var patient =
                new SnapshotSender(
                        new Reads(),
                        new Network(),
                        SnapshotLimits.defaults(),
                        SnapshotLimits.defaults().newRate());
        patient.begin(nowNanos, receiver, 0);
        patient.taken(nowNanos, Optional.of(MANIFEST));
        for (int second = 0; second < 100; second++) {
            nowNanos += 1_000 * MILLISECOND;
            patient.receive(nowNanos, receiver, want(receiver));
            patient.tick(nowNanos);
        }
        for (int second = 0; second < 20; second++) patient.tick(nowNanos += 1_000 * MILLISECOND);
        assertEquals(List.of(receiver), ended);
        assertEquals(10, patient.neededIndex(), "the snapshot is still there");
        for (int second = 0; second < 60; second++) patient.tick(nowNanos += 1_000 * MILLISECOND);
        assertEquals(Long.MAX_VALUE, patient.neededIndex(), "nobody came back");
    }

    /** The state may be healthy again, with another content, when the next member needs one. */
    @Test
    void aSnapshotOfAStateThatProvedCorruptMeanwhileIsNotKept() {
        sending.begin(nowNanos, new NodeId("n1"), 0);
        sending.stop();
        sending.taken(nowNanos, Optional.of(MANIFEST));
        assertEquals(List.of(MANIFEST.id()), released);
        assertEquals(Long.MAX_VALUE, sending.neededIndex());
    }

    private SnapshotMessage.ChunkRequest want(NodeId by) {
        long had = served.stream().filter(by::equals).count();
        return new SnapshotMessage.ChunkRequest(MANIFEST.id(), 0, had * CHUNK_BYTES, CHUNK_BYTES);
    }

    private void respondReads() {
        for (long ticket : List.copyOf(tickets)) {
            tickets.remove(ticket);
            var content = Bytes.wrap(new byte[CHUNK_BYTES]);
            sending.read(new SnapshotResult.Read(ticket, Optional.of(content)));
        }
    }

    private final class Network implements SnapshotSender.Owner {

        @Override
        public void send(NodeId to, SnapshotMessage message) {
            if (message instanceof SnapshotMessage.Chunk) served.add(to);
            if (message instanceof SnapshotMessage.Offer) offers++;
        }

        @Override
        public void ended(NodeId to, Optional<LogId> base) {
            if (base.isEmpty()) ended.add(to);
        }

        @Override
        public boolean areFarTogether(NodeId one, NodeId other) {
            return false;
        }

        @Override
        public long releasedIndex() {
            return 0;
        }

        @Override
        public OptionalLong sendableIndex() {
            return OptionalLong.of(0);
        }

        @Override
        public void event(SnapshotEvent event) {}
    }

    private final class Reads extends NoOpSnapshotPort {

        @Override
        public void read(long ticket, SnapshotMessage.ChunkRequest chunk) {
            tickets.add(ticket);
        }

        @Override
        public void release(Bytes snapshot) {
            released.add(snapshot);
        }
    }
}
