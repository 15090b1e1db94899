package io.quorate.api.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Route;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.session.Floor;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreBatch;
import io.quorate.peer.TestNodeInfo;
import io.quorate.peer.TestPeers;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.snapshot.ByteRateLimiter;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.MalformedManifest;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;
import io.quorate.replica.storage.MemoryStates;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateKind;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.KeyspaceRoute;
import io.quorate.v1.ReadSnapshotRequest;
import io.quorate.v1.ReadSnapshotResponse;
import io.quorate.v1.ReleaseSnapshotRequest;
import io.quorate.v1.ReleaseSnapshotResponse;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.TakeSnapshotRequest;
import io.quorate.v1.TakeSnapshotResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Snapshots of real state directories, saved in virtual time. */
final class MaintenanceServiceTest {

    private static final int MIB = 1 << 20;

    /** Enough that one file of a snapshot takes several of the largest reads. */
    private static final int VALUES = 5;

    private final MockTicker time = Ticker.newMockTicker();
    private final EmbeddedChannel loop = EmbeddedChannel.builder().ticker(time).build();
    private final Source source = this.new Source();
    private MemoryStates states = new MemoryStates(1);
    private StateDirectories shelf;
    private KeyValueMachine state;
    private MaintenanceService service;

    @BeforeEach
    void start() throws IOException {

        shelf = StateDirectories.open(states, states, StateKind.KEY_VALUE);
        state = new KeyValueMachine(shelf.live());
        for (int i = 0; i < VALUES; i++) put("key-" + i, new byte[MIB - 1_000]);
        var identity = TestNodeInfo.of(7, new NodeId("n1"), 11, "h:1", "h:2", "0.1.0", "raft", "");
        service =
                new MaintenanceService(
                        loop.eventLoop(),
                        (_, then) -> then.accept(header(new ResponseHeaders(identity))),
                        new GrpcErrors(TestPeers.directory()),
                        source,
                        () -> {},
                        new ByteRateLimiter(MIB, MIB),
                        time::nanoTime);
    }

    private ResponseHeader header(ResponseHeaders headers) {
        var position = new ReplicaPosition(3, new Floor(state.epoch(), state.revision()));
        return headers.ofRead(position, ReplicaInput.ReadLevel.EVENTUAL);
    }

    @AfterEach
    void stop() throws IOException {
        shelf.close();
    }

    private void put(String key, byte[] value) {
        apply(new Command.Put(Keyspaces.DEFAULT, Bytes.utf8(key), Bytes.wrap(value)));
    }

    private void apply(Command command) {
        long index = state.applied().index() + 1;
        assertTrue(
                state.apply(List.of(Entry.command(3, index, CommandCodec.encode(command))))
                        .isPresent());
    }

    @Test
    void laterWritesDoNotChangeASnapshot() throws Exception {
        Manifest manifest = take();
        put("later", new byte[10]);
        for (int file = 0; file < manifest.files().size(); file++) {
            SnapshotFile of = manifest.files().get(file);
            var hash = new ContentHash();
            for (long at = 0; at < of.bytes(); at += MIB) {
                int length = (int) Math.min(MIB, of.bytes() - at);
                Asked<ReadSnapshotResponse> read = read(manifest, file, at, length);
                goOn(1_100);
                hash.add(Payloads.fromWire(read.respond().getContent()));
            }
            assertEquals(of.hash(), hash.finish());
        }
        assertEquals(VALUES, manifest.revision());
    }

    @Test
    void aFullDiskIsReportedAsThisMembers() {
        states.fill(true);

        assertEquals(
                "this member's disk has no room for a snapshot; not done",
                takeSnapshot().failure.orElseThrow().getDescription());
    }

    @Test
    void aMemberWithoutDataDoesNotBlameItsDisk() throws IOException {
        shelf.close();
        states = new MemoryStates(2);
        shelf = StateDirectories.open(states, states, StateKind.KEY_VALUE);

        Status refusal = takeSnapshot().failure.orElseThrow();

        assertEquals(Status.Code.UNAVAILABLE, refusal.getCode());
        assertTrue(refusal.getDescription().startsWith("this member has no data yet"));
    }

    @Test
    void onlyAClientThatSavesAllGroupsGetsASnapshotThatNamesSome() {
        var orders =
                new Command.CreateKeyspace(
                        "orders", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
        apply(
                new Command.CreateRoutedKeyspace(
                        orders, new Route.InGroup(EngineKind.RAFT, Members.NONE)));
        assertEquals(Status.Code.UNIMPLEMENTED, takeSnapshot().failure());
        var asked = new Asked<TakeSnapshotResponse>();
        service.takeSnapshot(
                TakeSnapshotRequest.newBuilder().setSavesAllGroups(true).build(), asked);
        loop.runPendingTasks();
        assertEquals(
                List.of(KeyspaceRoute.newBuilder().setKeyspace("orders").setGroup(2).build()),
                asked.respond().getOtherGroupsList());
    }

    @Test
    void readsAreRateLimited() throws Exception {
        Manifest manifest = take();
        List<Asked<ReadSnapshotResponse>> reads = readsOf(manifest, 4);
        assertEquals(1, answered(reads));
        goOn(500);
        assertEquals(2, answered(reads), "what is spent at once may be more than is left");
        goOn(900);
        assertEquals(3, answered(reads));
        goOn(1_000);
        assertEquals(4, answered(reads));
        goOn(60_000);
        assertEquals(1, answered(readsOf(manifest, 2)), "a pause is not made up for");
    }

    @Test
    void moreReadsThanMayWaitAreRefused() throws Exception {
        Manifest manifest = take();
        List<Asked<ReadSnapshotResponse>> reads = readsOf(manifest, 1 + 32);
        assertEquals(1, answered(reads));
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, readsOf(manifest, 1).getFirst().failure());
        goOn(40_000);
        assertEquals(reads.size(), answered(reads));
    }

    @Test
    void noCallWaitsForTheDiskOfANodeThatStops() throws Exception {
        Manifest manifest = take();
        source.hasStopped = true;
        List<Asked<?>> calls = new ArrayList<>(readsOf(manifest, 2));
        calls.add(takeSnapshot());
        service.stop();
        calls.addAll(readsOf(manifest, 1));
        goOn(2_000);
        for (Asked<?> call : calls) assertEquals(Status.Code.UNAVAILABLE, call.failure());
    }

    @Test
    void aReplicaThatHasMovedServesItsSnapshotUntilItIsReleased() throws Exception {
        Manifest manifest = take();
        service.retire();
        assertTrue(read(manifest, largest(manifest), 0, 1).failure.isEmpty());
        assertFalse(service.isStopped());
        release(manifest);
        assertTrue(service.isStopped());
    }

    @Test
    void aSnapshotThatNoRestoreWouldTakeIsRefused() {
        StoreBatch rot = shelf.live().batch();
        rot.delete(ColumnFamily.LATEST, RowLayout.latest(Keyspaces.DEFAULT, Bytes.utf8("key-1")));
        assertTrue(shelf.live().write(rot));
        // More attempts than snapshots may be held: a refused one is released.
        for (int i = 0; i < 3; i++) {
            String why = takeSnapshot().failure.orElseThrow().getDescription();
            assertTrue(why.contains("could not be restored: its rows have the digest"), why);
        }
    }

    @Test
    void readsOfMissingDataAreRefused() throws Exception {
        Manifest manifest = take();
        int file = largest(manifest);
        long bytes = manifest.files().get(file).bytes();
        for (Asked<ReadSnapshotResponse> refused :
                List.of(
                        read(manifest, file, bytes, 1),
                        read(manifest, file, -1, 1),
                        read(manifest, file, 0, 0),
                        read(manifest, file, 0, MIB + 1),
                        read(manifest, manifest.files().size(), 0, 1),
                        read(manifest, -1, 0, 1))) {
            assertEquals(Status.Code.INVALID_ARGUMENT, refused.failure());
        }
        assertTrue(read(manifest, file, bytes - 1, 1).failure.isEmpty());
    }

    @Test
    void atMostTwoSnapshotsAreHeldAndEachExpiresAMinuteAfterItsLastRead() throws Exception {
        Manifest first = take();
        put("later", new byte[10]);
        Manifest second = take();
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, takeSnapshot().failure());
        goOn(50_000);
        assertTrue(read(second, largest(second), 0, 1).failure.isEmpty());
        goOn(30_000);
        assertEquals(Status.Code.INVALID_ARGUMENT, read(first, largest(first), 0, 1).failure());
        assertTrue(read(second, largest(second), 0, 1).failure.isEmpty());
        take();
    }

    /**
     * Nothing was written in between, so both clients share one snapshot. The first release must
     * not take it from the other.
     */
    @Test
    void aSharedSnapshotSurvivesItsReleaseByOneClient() throws Exception {
        Manifest snapshot = take();
        assertEquals(snapshot, take());
        release(snapshot);
        assertEquals(1, read(snapshot, largest(snapshot), 0, 1).respond().getContent().size());
        release(snapshot);
        assertEquals(
                Status.Code.INVALID_ARGUMENT, read(snapshot, largest(snapshot), 0, 1).failure());
        assertEquals(Optional.empty(), shelf.read(snapshot.id(), largest(snapshot), 0, 1));
    }

    /** Advances time, and runs each task when it is due. */
    private void goOn(long millis) {
        for (long gone = 0; gone < millis; gone += 10) {
            time.advance(10, TimeUnit.MILLISECONDS);
            loop.runPendingTasks();
        }
    }

    private Asked<TakeSnapshotResponse> takeSnapshot() {
        var asked = new Asked<TakeSnapshotResponse>();
        Responses.checked(
                asked, () -> service.takeSnapshot(TakeSnapshotRequest.getDefaultInstance(), asked));
        loop.runPendingTasks();
        return asked;
    }

    private Manifest take() throws MalformedManifest {
        return Manifest.decode(Payloads.fromWire(takeSnapshot().respond().getManifest()));
    }

    private static int largest(Manifest manifest) {
        int largest = 0;
        for (int file = 1; file < manifest.files().size(); file++) {
            long bytes = manifest.files().get(file).bytes();
            if (bytes > manifest.files().get(largest).bytes()) largest = file;
        }
        return largest;
    }

    private Asked<ReadSnapshotResponse> read(Manifest manifest, int file, long offset, int length) {
        var asked = new Asked<ReadSnapshotResponse>();
        var request =
                ReadSnapshotRequest.newBuilder()
                        .setSnapshot(Payloads.toWire(manifest.id()))
                        .setFile(file)
                        .setOffset(offset)
                        .setLength(length)
                        .build();
        Responses.checked(asked, () -> service.readSnapshot(request, asked));
        loop.runPendingTasks();
        return asked;
    }

    private List<Asked<ReadSnapshotResponse>> readsOf(Manifest manifest, int count) {
        List<Asked<ReadSnapshotResponse>> reads = new ArrayList<>();
        for (int i = 0; i < count; i++) reads.add(read(manifest, largest(manifest), 0, MIB));
        return reads;
    }

    private static long answered(List<Asked<ReadSnapshotResponse>> reads) {
        return reads.stream().filter(read -> read.answer.isPresent()).count();
    }

    private void release(Manifest manifest) {
        var asked = new Asked<ReleaseSnapshotResponse>();
        service.releaseSnapshot(
                ReleaseSnapshotRequest.newBuilder()
                        .setSnapshot(Payloads.toWire(manifest.id()))
                        .build(),
                asked);
        assertTrue(asked.answer.isPresent());
    }

    /** A call, and its result. */
    private static final class Asked<T> implements StreamObserver<T> {

        private Optional<T> answer = Optional.empty();
        private Optional<Status> failure = Optional.empty();

        T respond() {
            return answer.orElseThrow(() -> new AssertionError("no answer, but " + failure));
        }

        Status.Code failure() {
            return failure.orElseThrow(() -> new AssertionError("it did not fail")).getCode();
        }

        @Override
        public void onNext(T response) {
            assertTrue(answer.isEmpty(), "one answer a call");
            answer = Optional.of(response);
        }

        @Override
        public void onError(Throwable cause) {
            failure = Optional.of(Status.fromThrowable(cause));
        }

        @Override
        public void onCompleted() {}
    }

    /** A snapshot source that runs on the caller's thread. */
    private final class Source implements SnapshotSource {

        private boolean hasStopped;

        @Override
        public void take(Consumer<Result> then) {
            if (!hasStopped) then.accept(done(() -> SnapshotSource.takeFrom(shelf)));
        }

        @Override
        public void read(
                Bytes snapshot, int file, long offset, int length, Consumer<Optional<Bytes>> then) {
            if (hasStopped) return;
            then.accept(done(() -> shelf.read(snapshot, file, offset, length)));
        }

        @Override
        public void release(Bytes snapshot) {
            done(() -> {
                shelf.release(snapshot);
                return snapshot;
            });
        }

        private static <T> T done(Callable<T> work) {
            try {
                return work.call();
            } catch (Exception failed) {
                throw new AssertionError(failed);
            }
        }
    }
}
