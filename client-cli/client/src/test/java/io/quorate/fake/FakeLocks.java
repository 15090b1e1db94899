package io.quorate.fake;

import com.google.protobuf.ByteString;

import io.grpc.stub.StreamObserver;
import io.quorate.v1.Fence;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;

/** Locks of a {@link FakeMember}: all are free whenever they are requested, or none is. */
final class FakeLocks extends LocksGrpc.LocksImplBase {

    private final FakeMember member;
    private final FakeCluster cluster;

    FakeLocks(FakeMember member, FakeCluster cluster) {
        this.member = member;
        this.cluster = cluster;
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> response) {
        member.serve(true, response, () -> held(request));
    }

    private LockResponse held(LockRequest request) {
        cluster.placeNamed = request.getCreateRevision();
        String place = "/" + Long.toHexString(request.getLease());
        ByteString key = request.getName().concat(ByteString.copyFromUtf8(place));
        long revision = cluster.revision.incrementAndGet();
        cluster.store(key, ByteString.EMPTY, request.getLease(), revision);
        return LockResponse.newBuilder()
                .setHeader(member.header(revision))
                .setFence(Fence.newBuilder().setKey(key).setCreateRevision(revision))
                .setHeld(!cluster.locksAreTaken)
                .build();
    }
}
