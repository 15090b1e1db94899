package io.quorate.client;

import io.quorate.client.core.Guarantee;
import io.quorate.client.internal.call.MemberLinks;
import io.quorate.v1.KeyspaceRoute;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.MaintenanceGrpc;
import io.quorate.v1.ReadSnapshotRequest;
import io.quorate.v1.ReadSnapshotResponse;
import io.quorate.v1.ReleaseSnapshotRequest;
import io.quorate.v1.TakeSnapshotRequest;
import io.quorate.v1.TakeSnapshotResponse;

import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Takes and downloads snapshots of one member. Downloads go to the member that took the last
 * snapshot, even behind a load balancer. Thread-safe. Made by {@link KvClient#snapshotsOf}.
 */
public final class MemberSnapshots {

    /** How many bytes one read returns at most. */
    public static final int READ_BYTES_MAX = 1 << 20;

    private final KvClient client;
    private final String address;
    private volatile KvClient holder;

    MemberSnapshots(KvClient client, String address) {
        this.client = client;
        this.address = address;
        this.holder = client;
    }

    /**
     * Takes a snapshot of the state that the member has applied. Fails with {@code UNSUPPORTED} if
     * the cluster has more groups than the snapshot would contain; use {@link #takePart} then.
     */
    public CompletableFuture<TakenSnapshot> take() {
        var request = TakeSnapshotRequest.getDefaultInstance();
        var method = MaintenanceGrpc.getTakeSnapshotMethod();
        return client.calls.askOne(address, method, request, this::taken).userFuture();
    }

    /**
     * Takes a snapshot of one group, as part of a backup of all groups. Begin with group 1, whose
     * snapshot lists the other groups.
     */
    public CompletableFuture<BackupPart> takePart() {
        return takePart(this::part);
    }

    /**
     * Like {@link #takePart}, and also returns checksums of cross-group transactions. Comparing the
     * groups' checksums reveals whether a backup contains only part of such a transaction.
     */
    public CompletableFuture<GroupSnapshot> takeWithChecksums() {
        return takePart(this::withChecksums);
    }

    private GroupSnapshot withChecksums(TakeSnapshotResponse response) {
        return new GroupSnapshot(
                part(response), Map.copyOf(response.getTxnChecksumsMap()), response.getLastGroup());
    }

    private <T extends CallResult> CompletableFuture<T> takePart(
            Function<TakeSnapshotResponse, T> reader) {
        var request = TakeSnapshotRequest.newBuilder().setSavesAllGroups(true).build();
        var method = MaintenanceGrpc.getTakeSnapshotMethod();
        return client.calls.askOne(address, method, request, reader).userFuture();
    }

    /**
     * Whether the member is a serving replica of this quorum keyspace, and is up to date with the
     * session token {@code seen}. That means it has all of the keyspace's writes that the token
     * covers. The client must be bound to the keyspace's group.
     */
    public CompletableFuture<Boolean> holds(String keyspace, Token seen) {
        RequestOptions alone =
                client.options()
                        .withKeyspace(keyspace)
                        .withBackupQuorum(1)
                        .withConsistency(Consistency.session(seen, EnumSet.allOf(Guarantee.class)));
        var context = alone.inRing(System.nanoTime() + alone.timeoutNanos());
        // The key that is read does not matter. Before it serves a session read, a replica checks
        // that it has all writes in the session's token, whatever their keys.
        var request = Requests.get(context, Bytes.utf8("any"));
        var read =
                client.calls.askOne(address, KvGrpc.getGetMethod(), request, QuorumWire::siblings);
        return client.userFuture(read.start().thenApply(response -> isAlone(response.header())));
    }

    private static boolean isAlone(Header read) {
        return read.quorum()
                .filter(receipt -> receipt.replicas().equals(List.of(read.node())))
                .isPresent();
    }

    private TakenSnapshot taken(TakeSnapshotResponse response) {
        if (client.options().member().equals(MemberLinks.ANY)) {
            holder = client.with(client.options().withMember(response.getHeader().getNode()));
        }
        return new TakenSnapshot(
                Wire.header(response.getHeader()), Bytes.of(response.getManifest()));
    }

    private BackupPart part(TakeSnapshotResponse response) {
        var others = new TreeMap<Integer, String>();
        var rings = new HashSet<Integer>();
        for (KeyspaceRoute route : response.getOtherGroupsList()) {
            others.put(route.getGroup(), route.getKeyspace());
            if (route.getQuorum()) rings.add(route.getGroup());
        }
        return new BackupPart(
                taken(response), Collections.unmodifiableSortedMap(others), Set.copyOf(rings));
    }

    /**
     * Reads a part of one of a snapshot's files.
     *
     * @param name identifies the snapshot: the SHA-256 of its manifest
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
        Function<ReadSnapshotResponse, Reply<Bytes>> reader =
                response -> Reply.of(response.getHeader(), Bytes.of(response.getContent()));
        var call =
                holder.calls.askOne(
                        address, MaintenanceGrpc.getReadSnapshotMethod(), request, reader);
        return client.userFuture(call.start().thenApply(Reply::value));
    }

    /** Tells the member that it can delete a snapshot. */
    public CompletableFuture<Void> release(Bytes name) {
        var request = ReleaseSnapshotRequest.newBuilder().setSnapshot(name.byteString()).build();
        var method = MaintenanceGrpc.getReleaseSnapshotMethod();
        var call =
                holder.calls.askOne(
                        address, method, request, done -> Reply.of(done.getHeader(), done));
        return client.userFuture(call.start().thenAccept(released -> {}));
    }
}
