package io.quorate.replica.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.LogId;
import io.quorate.core.store.Store;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** A snapshot's receiver, whose sender has many others to serve. */
final class SnapshotReceiverTest {

    private static final long SECOND = 1_000_000_000L;
    private static final NodeId OLD = new NodeId("n1");
    private static final NodeId NEW = new NodeId("n2");
    private static final SnapshotLimits LIMITS =
            new SnapshotLimits(
                    1_000, 1, 1_000, SECOND / 2, SECOND, 2 * SECOND, 10 * SECOND, SECOND, 1);

    private final List<SnapshotEvent> events = new ArrayList<>();
    private final List<Manifest> begun = new ArrayList<>();
    private final SnapshotReceiver receiving = new SnapshotReceiver(new Disk(), new Node(), LIMITS);
    private final List<SnapshotMessage> sent = new ArrayList<>();
    private int dropped;
    private long commitIndex;
    private long nowNanos;

    /** Two members that send slowly must not take each other's place for ever. */
    @Test
    void aSenderThatRepeatsItsOfferKeepsItsPlaceThoughNoChunkComes() {
        offer(OLD, manifest(10));
        receiving.begun(nowNanos, new SnapshotResult.Begun(manifest(10).id(), List.of(0L)));
        for (int halfSeconds = 0; halfSeconds < 60; halfSeconds++) {
            pass(SECOND / 2);
            offer(OLD, manifest(10));
            offer(NEW, manifest(20));
        }
        assertEquals(List.of(manifest(10)), begun);
        assertEquals(0, givenUp());
    }

    @Test
    void aSilentSenderMakesWayForAnotherOffer() {
        offer(OLD, manifest(10));
        receiving.begun(nowNanos, new SnapshotResult.Begun(manifest(10).id(), List.of(0L)));
        pass(3 * SECOND);
        offer(NEW, manifest(20));
        assertEquals(List.of(manifest(10), manifest(20)), begun);
    }

    @Test
    void aSenderThatOnlyOffersIsGivenUpInTheEnd() {
        offer(OLD, manifest(10));
        receiving.begun(nowNanos, new SnapshotResult.Begun(manifest(10).id(), List.of(0L)));
        for (int halfSeconds = 0; halfSeconds < 220 && givenUp() == 0; halfSeconds++) {
            pass(SECOND / 2);
            offer(OLD, manifest(10));
        }
        assertEquals(1, givenUp());
    }

    /** Each time it is told that it failed, a sender takes a fresh one and reads all of it. */
    @Test
    void aSenderIsKeptWaitingWhileTheDiskIsFull() {
        offer(OLD, manifest(10));
        receiving.noSpace(nowNanos, new SnapshotResult.NoSpace(manifest(10).id(), "full"));
        for (int halfSeconds = 0; halfSeconds < 19; halfSeconds++) {
            pass(SECOND / 2);
            offer(OLD, manifest(10));
        }
        assertEquals(List.of(manifest(10)), begun);
        assertEquals(1, dropped, "what came gives its room back");
        assertTrue(sent.stream().allMatch(SnapshotMessage.Busy.class::isInstance), sent::toString);
        pass(SECOND);
        offer(OLD, manifest(10));
        assertEquals(List.of(manifest(10), manifest(10)), begun);
    }

    /** It waits for the next offer, but not for ever: the log may do without. */
    @Test
    void partsOfAnAbandonedSnapshotAreDeletedOnceTheLogGrows() {
        offer(OLD, manifest(10));
        receiving.begun(nowNanos, new SnapshotResult.Begun(manifest(10).id(), List.of(0L)));
        pass(11 * SECOND);
        assertEquals(1, givenUp());
        pass(SECOND);
        assertEquals(0, dropped);
        commitIndex = 5;
        pass(SECOND);
        pass(SECOND);
        assertEquals(1, dropped);
    }

    @Test
    void aCorruptFileOfOneChunkIsRequestedAgain() {
        var file = new SnapshotFile("DATA", 10, Bytes.wrap(new byte[ContentHash.BYTES]));
        var manifest = new Manifest(new LogId(1, 10), 10, List.of(file));
        Bytes id = manifest.id();
        offer(OLD, manifest);
        receiving.begun(nowNanos, new SnapshotResult.Begun(id, List.of(0L)));
        receiving.receive(
                nowNanos,
                SnapshotMessage.Chunk.of(
                        new SnapshotMessage.ChunkRequest(id, 0, 0, 10), Bytes.wrap(new byte[10])));
        sent.clear();
        receiving.written(nowNanos, new SnapshotResult.Written(id, 0, 0));

        assertEquals(List.of(new SnapshotMessage.ChunkRequest(id, 0, 0, 10)), sent);
        assertEquals(new SnapshotEvent.CorruptFile(OLD, "DATA"), events.getLast());
    }

    private void offer(NodeId from, Manifest manifest) {
        receiving.receive(nowNanos, from, new SnapshotMessage.Offer(manifest));
    }

    private void pass(long nanos) {
        nowNanos += nanos;
        receiving.tick(nowNanos);
    }

    private long givenUp() {
        return events.stream().filter(SnapshotEvent.NotInstalled.class::isInstance).count();
    }

    private static Manifest manifest(long index) {
        var file = new SnapshotFile("DATA", 50_000, Bytes.wrap(new byte[ContentHash.BYTES]));
        return new Manifest(new LogId(1, index), index, List.of(file));
    }

    private final class Node implements SnapshotReceiver.Owner {

        @Override
        public void send(NodeId to, SnapshotMessage message) {
            sent.add(message);
        }

        @Override
        public boolean mayComeFrom(NodeId member) {
            return true;
        }

        @Override
        public long commitIndex() {
            return commitIndex;
        }

        @Override
        public void installing() {}

        @Override
        public void installed(Manifest manifest, Store store) {}

        @Override
        public void event(SnapshotEvent event) {
            events.add(event);
        }
    }

    private final class Disk extends NoOpSnapshotPort {

        @Override
        public void begin(Manifest manifest) {
            begun.add(manifest);
        }

        @Override
        public void drop() {
            dropped++;
        }
    }
}
