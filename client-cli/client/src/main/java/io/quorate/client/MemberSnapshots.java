package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.v1.MaintenanceGrpc;
import io.quorate.v1.ReadSnapshotRequest;
import io.quorate.v1.ReadSnapshotResponse;
import io.quorate.v1.ReleaseSnapshotRequest;
import io.quorate.v1.TakeSnapshotRequest;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The snapshots of one member. Thread-safe. Made by {@link KvClient#snapshotsOf}. */
public final class MemberSnapshots {

    /** How many bytes one read returns at most. */
    public static final int READ_BYTES_MAX = 1 << 20;

    private final KvClient client;
    private final String address;

    MemberSnapshots(KvClient client, String address) {
        this.client = client;
        this.address = address;
    }

    /** Takes a snapshot of the state that the member has applied. */
    public CompletableFuture<TakenSnapshot> take() {
        return client.userFuture(
                ask(
                        MaintenanceGrpc.getTakeSnapshotMethod(),
                        TakeSnapshotRequest.getDefaultInstance(),
                        response ->
                                new TakenSnapshot(
                                        Wire.header(response.getHeader()),
                                        Bytes.of(response.getManifest()))));
    }

    /**
     * Reads a part of one of the snapshot's files.
     *
     * @param name the SHA-256 of its manifest
     * @param file the file's position in the manifest, from 0
     * @param length at most {@link #READ_BYTES_MAX}, all of it within the file
     */
    public CompletableFuture<Bytes> read(Bytes name, int file, long offset, int length) {
        var request =
                ReadSnapshotRequest.newBuilder()
                        .setSnapshot(name.byteString())
                        .setFile(file)
                        .setOffset(offset)
                        .setLength(length)
                        .build();
        Function<ReadSnapshotResponse, SnapshotContent> reader =
                response ->
                        new SnapshotContent(
                                Wire.header(response.getHeader()), Bytes.of(response.getContent()));
        return client.userFuture(
                ask(MaintenanceGrpc.getReadSnapshotMethod(), request, reader)
                        .thenApply(SnapshotContent::content));
    }

    /** Tells the member that it can delete a snapshot. */
    public CompletableFuture<Void> release(Bytes name) {
        var request = ReleaseSnapshotRequest.newBuilder().setSnapshot(name.byteString()).build();
        return client.userFuture(
                ask(
                                MaintenanceGrpc.getReleaseSnapshotMethod(),
                                request,
                                response ->
                                        new SnapshotContent(
                                                Wire.header(response.getHeader()), Bytes.EMPTY))
                        .thenAccept(content -> {}));
    }

    private <Q extends MessageLite, R, T extends Answer> CompletableFuture<T> ask(
            MethodDescriptor<Q, R> method, Q request, Function<R, T> reader) {
        return client.askOne(address, method, request, reader);
    }
}
