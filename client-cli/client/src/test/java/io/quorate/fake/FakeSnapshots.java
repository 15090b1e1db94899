package io.quorate.fake;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

import io.grpc.stub.StreamObserver;
import io.quorate.v1.MaintenanceGrpc;
import io.quorate.v1.ReadSnapshotRequest;
import io.quorate.v1.ReadSnapshotResponse;
import io.quorate.v1.ReleaseSnapshotRequest;
import io.quorate.v1.ReleaseSnapshotResponse;
import io.quorate.v1.TakeSnapshotRequest;
import io.quorate.v1.TakeSnapshotResponse;

import java.nio.ByteBuffer;

/** Snapshots of a {@link FakeMember}: a manifest of one file, or of none. */
final class FakeSnapshots extends MaintenanceGrpc.MaintenanceImplBase {

    private static final int MAGIC = 0x51534E50;
    private static final int VERSION = 1;
    private static final int MANIFEST_BYTES_MAX = 100;

    private final FakeMember member;
    private final FakeCluster cluster;

    FakeSnapshots(FakeMember member, FakeCluster cluster) {
        this.member = member;
        this.cluster = cluster;
    }

    @Override
    public void takeSnapshot(
            TakeSnapshotRequest request, StreamObserver<TakeSnapshotResponse> response) {
        cluster.snapshotsHeld.incrementAndGet();
        long revision = cluster.revision.get() - cluster.snapshotsLag;
        var taken =
                TakeSnapshotResponse.newBuilder()
                        .setHeader(member.header(revision))
                        .setManifest(manifest(revision));
        if (cluster.snapshotsAreTorn)
            taken.setLastGroup(2)
                    .putTxnChecksums(2, 1)
                    .addOtherGroupsBuilder()
                    .setGroup(2)
                    .setKeyspace("orders");
        response.onNext(taken.build());
        response.onCompleted();
    }

    private ByteString manifest(long revision) {
        byte[] content = cluster.snapshotContent;
        ByteBuffer manifest = ByteBuffer.allocate(MANIFEST_BYTES_MAX);
        manifest.putInt(MAGIC).putInt(VERSION).putLong(7).putLong(revision).putLong(revision);
        manifest.putInt(content.length == 0 ? 0 : 1);
        if (content.length > 0) {
            manifest.putShort((short) 1).put((byte) 'f').putLong(content.length);
            manifest.put(Hashing.sha256().hashBytes(content).asBytes());
        }
        return ByteString.copyFrom(manifest.flip());
    }

    @Override
    public void readSnapshot(
            ReadSnapshotRequest request, StreamObserver<ReadSnapshotResponse> response) {
        int from = Math.toIntExact(request.getOffset());
        ByteString content =
                cluster.snapshotsArriveDamaged
                        ? ByteString.copyFrom(new byte[request.getLength()])
                        : ByteString.copyFrom(cluster.snapshotContent, from, request.getLength());
        response.onNext(
                ReadSnapshotResponse.newBuilder()
                        .setHeader(member.header(0))
                        .setContent(content)
                        .build());
        response.onCompleted();
    }

    @Override
    public void releaseSnapshot(
            ReleaseSnapshotRequest request, StreamObserver<ReleaseSnapshotResponse> response) {
        member.serve(
                false,
                response,
                () -> {
                    cluster.snapshotsHeld.decrementAndGet();
                    return ReleaseSnapshotResponse.newBuilder().setHeader(member.header(0)).build();
                });
    }
}
