package io.quorate.api.admin;

import com.google.protobuf.ByteString;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.core.Bytes;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.replica.api.Failure;
import io.quorate.replica.snapshot.ByteRateLimiter;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.KeyspaceRoute;
import io.quorate.v1.MaintenanceGrpc;
import io.quorate.v1.ReadSnapshotRequest;
import io.quorate.v1.ReadSnapshotResponse;
import io.quorate.v1.ReleaseSnapshotRequest;
import io.quorate.v1.ReleaseSnapshotResponse;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.TakeSnapshotRequest;
import io.quorate.v1.TakeSnapshotResponse;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Serves snapshots to clients that save backups, with a rate limit. Runs on the event loop; another
 * thread reads the disk.
 */
public final class MaintenanceService implements MaintenanceGrpc.AsyncService {

    /** The most snapshots that clients may hold at once. Each keeps obsolete files on disk. */
    private static final int HELD_MAX = 2;

    /** A snapshot is released if no client has read it for this long. */
    private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** The most bytes per snapshot read. This stays within a client's message size limit. */
    private static final int READ_BYTES_MAX = 1 << 20;

    /**
     * How many snapshot reads may wait for the rate limiter. This is several times the number that
     * one client sends at once.
     */
    private static final int WAITING_MAX = 32;

    private static final String NO_WHOLE_BACKUP =
            "this cluster has keyspaces in groups of their own, which this client would leave out"
                    + " of the backup: save it with a newer kvctl";

    /** The interval between retries of snapshot reads that wait for the rate limiter. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * A snapshot and how many clients hold it. Clients that ask for a snapshot while the replica's
     * data is unchanged share the same snapshot.
     *
     * @param header the header for all responses about the snapshot. It is saved here because the
     *     replica can be moved or deleted while clients still read the snapshot
     */
    private record HeldSnapshot(
            Manifest manifest, ResponseHeader header, int holders, long usedNanos) {

        HeldSnapshot usedAt(long nowNanos) {
            return new HeldSnapshot(manifest, header, holders, nowNanos);
        }

        HeldSnapshot withoutOneHolder() {
            return new HeldSnapshot(manifest, header, holders - 1, usedNanos);
        }
    }

    /** Supplies the header for a response, or fails the call. */
    public interface HeaderSource {
        void then(StreamObserver<?> call, Consumer<ResponseHeader> callback);
    }

    private record PendingRead(
            ReadSnapshotRequest request,
            ResponseHeader header,
            StreamObserver<ReadSnapshotResponse> responses) {}

    private final EventLoop loop;
    private final HeaderSource headerSource;
    private final GrpcErrors failures;
    private final SnapshotSource source;
    private final Runnable requireServing;
    private final LongSupplier clock;
    private final ByteRateLimiter rate;
    private final ArrayDeque<PendingRead> waiting = new ArrayDeque<>();
    private final Map<Bytes, HeldSnapshot> held = new LinkedHashMap<>();

    /**
     * The calls that wait for the disk thread. That thread drops its work when the node stops, so
     * {@link #stop} must fail these calls.
     */
    private final Set<StreamObserver<?>> awaitingDisk = new LinkedHashSet<>();

    private final Future<?> expiryTimer;
    private int pendingTakes;
    private boolean isServeScheduled;
    private boolean isRetired;
    private boolean isStopped;

    /**
     * Creates the service.
     *
     * @param requireServing throws a gRPC error if this member is not allowed to take a snapshot
     *     now
     * @param rate the limit on the rate of snapshot reads, shared by all clients
     * @param clock a monotonic clock, in nanoseconds
     */
    MaintenanceService(
            EventLoop loop,
            HeaderSource headerSource,
            GrpcErrors failures,
            SnapshotSource source,
            Runnable requireServing,
            ByteRateLimiter rate,
            LongSupplier clock) {
        this.loop = loop;
        this.headerSource = headerSource;
        this.failures = failures;
        this.source = source;
        this.requireServing = requireServing;
        this.clock = clock;
        this.rate = rate;
        rate.begin(clock.getAsLong());
        long period = IDLE_NANOS_MAX / 4;
        expiryTimer =
                loop.scheduleAtFixedRate(
                        this::releaseExpired, period, period, TimeUnit.NANOSECONDS);
    }

    /**
     * Called when the replica was deleted or has moved. The service stops as soon as no client
     * holds a snapshot.
     */
    public void retire() {
        isRetired = true;
        stopIfUnused();
    }

    private void stopIfUnused() {
        if (isRetired && held.isEmpty() && pendingTakes == 0) stop();
    }

    boolean isStopped() {
        return isStopped;
    }

    boolean holds(ByteString snapshot) {
        return held.containsKey(Payloads.fromWire(snapshot));
    }

    /** Refuses the waiting calls, and all later calls that need the disk. */
    void stop() {
        isStopped = true;
        expiryTimer.cancel(false);
        waiting.forEach(read -> refuse(read.responses()));
        waiting.clear();
        awaitingDisk.forEach(this::refuse);
        awaitingDisk.clear();
    }

    private void refuse(StreamObserver<?> responses) {
        Responses.fail(responses, failures.of(new Failure.ShuttingDown()));
    }

    private void submitToDisk(StreamObserver<?> responses, Runnable task) {
        if (isStopped) {
            refuse(responses);
            return;
        }
        awaitingDisk.add(responses);
        task.run();
    }

    private void releaseExpired() {
        long now = clock.getAsLong();
        for (HeldSnapshot snapshot : List.copyOf(held.values())) {
            if (now - snapshot.usedNanos() <= IDLE_NANOS_MAX) continue;
            for (int i = 0; i < snapshot.holders(); i++) release(snapshot.manifest().id());
        }
    }

    @Override
    public void takeSnapshot(
            TakeSnapshotRequest request, StreamObserver<TakeSnapshotResponse> responses) {
        requireServing.run();
        headerSource.then(responses, header -> take(request, header, responses));
    }

    private void take(
            TakeSnapshotRequest request,
            ResponseHeader header,
            StreamObserver<TakeSnapshotResponse> responses) {
        releaseExpired();
        int holders = held.values().stream().mapToInt(HeldSnapshot::holders).sum();
        if (holders + pendingTakes >= HELD_MAX) {
            Responses.fail(responses, failures.of(new Failure.Overloaded("snapshots")));
            return;
        }
        pendingTakes++;
        Consumer<SnapshotSource.Result> then =
                result -> loop.execute(() -> taken(request, header, result, responses));
        submitToDisk(responses, () -> source.take(then));
    }

    private void taken(
            TakeSnapshotRequest request,
            ResponseHeader header,
            SnapshotSource.Result result,
            StreamObserver<TakeSnapshotResponse> responses) {
        pendingTakes--;
        if (!awaitingDisk.remove(responses)) return;
        switch (result) {
            case SnapshotSource.Taken taken -> hold(request, header, taken, responses);
            case SnapshotSource.Damaged(String why) ->
                    Responses.fail(
                            responses,
                            ApiError.STATE_UNSOUND.notDone(
                                    "this member's data is damaged, so its snapshot"
                                            + " could not be restored: "
                                            + why));
            case SnapshotSource.NotTaken why -> Responses.fail(responses, refusal(why));
        }
        stopIfUnused();
    }

    private StatusRuntimeException refusal(SnapshotSource.NotTaken why) {
        return switch (why) {
            case NO_STATE -> failures.of(new Failure.NoState());
            case NO_SPACE ->
                    ApiError.NO_SPACE.notDone("this member's disk has no room for a snapshot");
            case FAILED ->
                    ApiError.STATE_UNSOUND.notDone(
                            "this member could not read its data for a snapshot, and its log"
                                    + " says why");
        };
    }

    private void hold(
            TakeSnapshotRequest request,
            ResponseHeader ofReplica,
            SnapshotSource.Taken taken,
            StreamObserver<TakeSnapshotResponse> responses) {
        Manifest manifest = taken.manifest();
        List<KeyspaceRoute> others =
                taken.contents().directory().locations().stream()
                        .map(MaintenanceService::route)
                        .toList();
        if (!others.isEmpty() && !request.getSavesAllGroups()) {
            source.release(manifest.id());
            Responses.fail(responses, GrpcErrors.unsupported(NO_WHOLE_BACKUP));
            return;
        }

        HeldSnapshot same = held.get(manifest.id());
        int holders = same == null ? 1 : same.holders() + 1;
        ResponseHeader header = ofReplica.toBuilder().setRevision(manifest.revision()).build();
        held.put(manifest.id(), new HeldSnapshot(manifest, header, holders, clock.getAsLong()));
        var response =
                TakeSnapshotResponse.newBuilder()
                        .addAllOtherGroups(others)
                        .setLastGroup(taken.contents().directory().last().value())
                        .setManifest(Payloads.toWire(manifest.encode()));
        taken.contents()
                .txnChecksums()
                .forEach((id, sum) -> response.putTxnChecksums(id.value(), sum));
        Responses.send(responses, response.setHeader(header).build());
    }

    private static KeyspaceRoute route(KeyspaceLocation home) {
        return KeyspaceRoute.newBuilder()
                .setKeyspace(home.keyspace().name())
                .setGroup(home.group().value())
                .setQuorum(home.ring().isPresent())
                .build();
    }

    @Override
    public void readSnapshot(
            ReadSnapshotRequest request, StreamObserver<ReadSnapshotResponse> responses) {
        Bytes snapshot = Payloads.fromWire(request.getSnapshot());
        HeldSnapshot entry = held.get(snapshot);
        if (entry == null)
            throw GrpcErrors.invalid("this member does not have that snapshot, or has released it");
        check(request, entry.manifest());
        held.put(snapshot, entry.usedAt(clock.getAsLong()));
        if (waiting.size() >= WAITING_MAX)
            throw failures.of(new Failure.Overloaded("snapshot reads"));
        waiting.add(new PendingRead(request, entry.header(), responses));
        serve();
    }

    /** Starts the queued snapshot chunk reads in order, as far as the byte rate limit allows. */
    private void serve() {
        rate.refill(clock.getAsLong());
        while (!waiting.isEmpty() && !rate.isExhausted()) {
            PendingRead next = waiting.poll();
            if (Responses.isCancelled(next.responses())) continue;
            rate.spend(next.request().getLength());
            submitToDisk(next.responses(), () -> read(next));
        }
        if (waiting.isEmpty() || isServeScheduled) return;
        isServeScheduled = true;
        var _ = loop.schedule(this::serveLater, WAIT_NANOS, TimeUnit.NANOSECONDS);
    }

    private void serveLater() {
        isServeScheduled = false;
        serve();
    }

    private void read(PendingRead read) {
        ReadSnapshotRequest request = read.request();
        source.read(
                Payloads.fromWire(request.getSnapshot()),
                request.getFile(),
                request.getOffset(),
                request.getLength(),
                content -> loop.execute(() -> respond(read, content)));
    }

    private static void check(ReadSnapshotRequest request, Manifest manifest) {
        int file = request.getFile();
        if (file < 0 || file >= manifest.files().size())
            throw GrpcErrors.invalid("the snapshot has no file " + Integer.toUnsignedString(file));
        if (request.getLength() <= 0 || request.getLength() > READ_BYTES_MAX)
            throw GrpcErrors.invalid("the length of a read is 1 to " + READ_BYTES_MAX + " bytes");
        long offsetMax = manifest.files().get(file).bytes() - request.getLength();
        if (request.getOffset() < 0 || request.getOffset() > offsetMax)
            throw GrpcErrors.invalid("the read goes beyond the end of the file");
    }

    private void respond(PendingRead read, Optional<Bytes> content) {
        StreamObserver<ReadSnapshotResponse> responses = read.responses();
        if (!awaitingDisk.remove(responses)) return;
        if (content.isEmpty()) {
            String why = "this member can no longer read the snapshot: take another one";
            Responses.fail(responses, GrpcErrors.invalid(why));
            return;
        }
        var response = ReadSnapshotResponse.newBuilder().setContent(Payloads.toWire(content.get()));
        Responses.send(responses, response.setHeader(read.header()).build());
    }

    @Override
    public void releaseSnapshot(
            ReleaseSnapshotRequest request, StreamObserver<ReleaseSnapshotResponse> responses) {
        Bytes snapshot = Payloads.fromWire(request.getSnapshot());
        Consumer<ResponseHeader> respond =
                header ->
                        Responses.send(
                                responses,
                                ReleaseSnapshotResponse.newBuilder().setHeader(header).build());
        HeldSnapshot entry = held.get(snapshot);
        release(snapshot);
        if (entry == null) headerSource.then(responses, respond);
        else respond.accept(entry.header());
    }

    private void release(Bytes snapshot) {
        HeldSnapshot entry = held.remove(snapshot);
        if (entry == null) return;
        source.release(snapshot);
        if (entry.holders() > 1) held.put(snapshot, entry.withoutOneHolder());
        stopIfUnused();
    }
}
