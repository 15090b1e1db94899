package io.quorate.api.grpc;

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
import io.quorate.v1.TakeSnapshotRequest;
import io.quorate.v1.TakeSnapshotResponse;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Serves snapshots to clients that save backups, with a rate limit. Runs on the event loop; another
 * thread reads the disk.
 */
final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {

    /**
     * How many snapshots clients may hold here at once. Each keeps files that the store does not
     * need any more.
     */
    private static final int HELD_MAX = 2;

    /** A snapshot is released if no client has read it for this long. */
    private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** The limit on one read, which is less than the largest message that a client accepts. */
    private static final int READ_BYTES_MAX = 1 << 20;

    /**
     * How many reads may wait for the rate limiter: several times what one client sends at once.
     */
    private static final int WAITING_MAX = 32;

    private static final String NO_WHOLE_BACKUP =
            "this cluster has keyspaces in groups of their own, which this client would leave out"
                    + " of the backup: save it with a newer kvctl";

    /** How often waiting reads are checked. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * A snapshot and the number of clients that hold it. Clients share a snapshot if nothing was
     * written in between.
     */
    private record HeldSnapshot(Manifest manifest, int holders, long usedNanos) {

        HeldSnapshot usedAt(long nowNanos) {
            return new HeldSnapshot(manifest, holders, nowNanos);
        }
    }

    private record PendingRead(
            ReadSnapshotRequest request, StreamObserver<ReadSnapshotResponse> responses) {}

    private final EventLoop loop;
    private final HeaderSource headerSource;
    private final GrpcErrors failures;
    private final SnapshotSource source;
    private final LongSupplier clock;
    private final ByteRateLimiter rate;
    private final ArrayDeque<PendingRead> waiting = new ArrayDeque<>();
    private final Map<Bytes, HeldSnapshot> held = new LinkedHashMap<>();

    /** Calls that wait for the disk thread, which starts no more work once the group stops. */
    private final Set<StreamObserver<?>> awaitingDisk = new LinkedHashSet<>();

    private Optional<Future<?>> expiryTimer = Optional.empty();
    private int pendingTakes;
    private boolean isServeScheduled;
    private boolean isStopped;

    /**
     * @param rate the rate limit, shared by all clients
     * @param clock monotonic, in nanoseconds
     */
    MaintenanceService(
            EventLoop loop,
            HeaderSource headerSource,
            GrpcErrors failures,
            SnapshotSource source,
            ByteRateLimiter rate,
            LongSupplier clock) {
        this.loop = loop;
        this.headerSource = headerSource;
        this.failures = failures;
        this.source = source;
        this.clock = clock;
        this.rate = rate;
        rate.begin(clock.getAsLong());
    }

    /** Starts the timer that releases idle snapshots. */
    void start() {
        long period = IDLE_NANOS_MAX / 4;
        expiryTimer =
                Optional.of(
                        loop.scheduleAtFixedRate(
                                this::releaseExpired, period, period, TimeUnit.NANOSECONDS));
    }

    /** Refuses the calls that wait, and all further ones that need the disk. */
    void stop() {
        isStopped = true;
        expiryTimer.ifPresent(timer -> timer.cancel(false));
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
        held.entrySet()
                .removeIf(
                        one -> {
                            HeldSnapshot it = one.getValue();
                            if (now - it.usedNanos() <= IDLE_NANOS_MAX) return false;
                            for (int i = 0; i < it.holders(); i++) source.release(one.getKey());
                            return true;
                        });
    }

    @Override
    public void takeSnapshot(
            TakeSnapshotRequest request, StreamObserver<TakeSnapshotResponse> responses) {
        releaseExpired();
        if (holders() + pendingTakes >= HELD_MAX) {
            Responses.fail(responses, failures.of(new Failure.Overloaded("snapshots")));
            return;
        }
        pendingTakes++;
        submitToDisk(
                responses,
                () -> source.take(taken -> loop.execute(() -> taken(request, taken, responses))));
    }

    private int holders() {
        return held.values().stream().mapToInt(HeldSnapshot::holders).sum();
    }

    private void taken(
            TakeSnapshotRequest request,
            SnapshotSource.Result result,
            StreamObserver<TakeSnapshotResponse> responses) {
        pendingTakes--;
        if (!awaitingDisk.remove(responses)) return;
        switch (result) {
            case SnapshotSource.Taken taken -> hold(request, taken, responses);
            case SnapshotSource.NotTaken why -> Responses.fail(responses, refusal(why));
        }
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
        Map<Integer, Long> checksums = new TreeMap<>();
        taken.contents().txnChecksums().forEach((group, sum) -> checksums.put(group.value(), sum));
        HeldSnapshot same = held.get(manifest.id());
        int holders = same == null ? 1 : same.holders() + 1;
        held.put(manifest.id(), new HeldSnapshot(manifest, holders, clock.getAsLong()));
        headerSource.then(
                responses,
                header ->
                        Responses.send(
                                responses,
                                TakeSnapshotResponse.newBuilder()
                                        .setHeader(
                                                header.toBuilder().setRevision(manifest.revision()))
                                        .addAllOtherGroups(others)
                                        .putAllTxnChecksums(checksums)
                                        .setLastGroup(taken.contents().directory().last().value())
                                        .setManifest(Payloads.toWire(manifest.encode()))
                                        .build()));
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
        HeldSnapshot of = held.get(snapshot);
        Optional<String> problem = whyNotRead(request, Optional.ofNullable(of));
        if (problem.isPresent()) {
            Responses.fail(responses, GrpcErrors.invalid(problem.get()));
            return;
        }
        held.put(snapshot, of.usedAt(clock.getAsLong()));
        if (waiting.size() >= WAITING_MAX) {
            Responses.fail(responses, failures.of(new Failure.Overloaded("snapshot reads")));
            return;
        }
        waiting.add(new PendingRead(request, responses));
        serve();
    }

    /** Does the waiting reads in their order, as far as the rate allows. */
    private void serve() {
        rate.refill(clock.getAsLong());
        while (!waiting.isEmpty() && !rate.isExhausted()) {
            PendingRead next = waiting.poll();
            if (Responses.isCancelled(next.responses())) continue;
            rate.spend(next.request().getLength());
            submitToDisk(next.responses(), () -> read(next.request(), next.responses()));
        }
        if (waiting.isEmpty() || isServeScheduled) return;
        isServeScheduled = true;
        var _ = loop.schedule(this::serveLater, WAIT_NANOS, TimeUnit.NANOSECONDS);
    }

    private void serveLater() {
        isServeScheduled = false;
        serve();
    }

    private void read(ReadSnapshotRequest request, StreamObserver<ReadSnapshotResponse> responses) {
        source.read(
                Payloads.fromWire(request.getSnapshot()),
                request.getFile(),
                request.getOffset(),
                request.getLength(),
                content -> loop.execute(() -> read(content, responses)));
    }

    private static Optional<String> whyNotRead(
            ReadSnapshotRequest request, Optional<HeldSnapshot> held) {
        if (held.isEmpty()) {
            return Optional.of("this member does not have that snapshot, or has released it");
        }
        int file = request.getFile();
        if (file < 0 || file >= held.get().manifest().files().size()) {
            return Optional.of("the snapshot has no file " + Integer.toUnsignedString(file));
        }
        if (request.getLength() <= 0 || request.getLength() > READ_BYTES_MAX) {
            return Optional.of("the length of a read is 1 to " + READ_BYTES_MAX + " bytes");
        }
        long left = held.get().manifest().files().get(file).bytes() - request.getLength();
        boolean isWithin = request.getOffset() >= 0 && request.getOffset() <= left;
        return isWithin
                ? Optional.empty()
                : Optional.of("the read goes beyond the end of the file");
    }

    private void read(Optional<Bytes> content, StreamObserver<ReadSnapshotResponse> responses) {
        if (!awaitingDisk.remove(responses)) return;
        if (content.isEmpty()) {
            Responses.fail(
                    responses,
                    GrpcErrors.invalid(
                            "this member can no longer read the snapshot: take another one"));
            return;
        }
        headerSource.then(
                responses,
                header ->
                        Responses.send(
                                responses,
                                ReadSnapshotResponse.newBuilder()
                                        .setHeader(header)
                                        .setContent(Payloads.toWire(content.get()))
                                        .build()));
    }

    @Override
    public void releaseSnapshot(
            ReleaseSnapshotRequest request, StreamObserver<ReleaseSnapshotResponse> responses) {
        Bytes snapshot = Payloads.fromWire(request.getSnapshot());
        release(snapshot);
        headerSource.then(
                responses,
                header ->
                        Responses.send(
                                responses,
                                ReleaseSnapshotResponse.newBuilder().setHeader(header).build()));
    }

    private void release(Bytes snapshot) {
        HeldSnapshot of = held.remove(snapshot);
        if (of == null) return;
        source.release(snapshot);
        if (of.holders() == 1) return;
        held.put(snapshot, new HeldSnapshot(of.manifest(), of.holders() - 1, of.usedNanos()));
    }
}
