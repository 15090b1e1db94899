package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.v1.KeyspaceRoute;
import io.quorate.v1.MaintenanceGrpc;
import io.quorate.v1.ReadSnapshotRequest;
import io.quorate.v1.ReadSnapshotResponse;
import io.quorate.v1.ReleaseSnapshotRequest;
import io.quorate.v1.TakeSnapshotRequest;
import io.quorate.v1.TakeSnapshotResponse;

import java.util.Collections;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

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

    /**
     * Takes a snapshot of the state that the member has applied. Fails with {@code UNSUPPORTED} if
     * that would leave out other groups; {@link #takePart} does not.
     */
    public CompletableFuture<TakenSnapshot> take() {
        var request = TakeSnapshotRequest.getDefaultInstance();
        return client.userFuture(
                ask(MaintenanceGrpc.getTakeSnapshotMethod(), request, MemberSnapshots::taken));
    }

    /** Takes a snapshot of one group, for a caller that saves all groups. Begin with group 1. */
    public CompletableFuture<BackupPart> takePart() {
        var request = TakeSnapshotRequest.newBuilder().setSavesAllGroups(true).build();
        return client.userFuture(
                ask(MaintenanceGrpc.getTakeSnapshotMethod(), request, MemberSnapshots::part));
    }

    private static TakenSnapshot taken(TakeSnapshotResponse response) {
        return new TakenSnapshot(
                Wire.header(response.getHeader()), Bytes.of(response.getManifest()));
    }

    private static BackupPart part(TakeSnapshotResponse response) {
        var others = new TreeMap<Integer, String>();
        for (KeyspaceRoute route : response.getOtherGroupsList())
            others.put(route.getGroup(), route.getKeyspace());
        Set<Integer> rings =
                response.getOtherGroupsList().stream()
                        .filter(KeyspaceRoute::getQuorum)
                        .map(KeyspaceRoute::getGroup)
                        .collect(Collectors.toUnmodifiableSet());
        return new BackupPart(taken(response), Collections.unmodifiableSortedMap(others), rings);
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
