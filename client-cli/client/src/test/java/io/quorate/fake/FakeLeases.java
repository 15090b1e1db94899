package io.quorate.fake;

import com.google.protobuf.ByteString;

import io.grpc.stub.StreamObserver;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.KeyValue;
import io.quorate.v1.LeaseResponse;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.ListLeasesRequest;
import io.quorate.v1.ListLeasesResponse;
import io.quorate.v1.RevokeLeaseRequest;
import io.quorate.v1.RevokeLeaseResponse;
import io.quorate.v1.TimeToLiveRequest;

import java.util.List;

/** Leases of a {@link FakeMember}, which never expire. */
final class FakeLeases extends LeasesGrpc.LeasesImplBase {

    private final FakeMember member;
    private final FakeCluster cluster;

    FakeLeases(FakeMember member, FakeCluster cluster) {
        this.member = member;
        this.cluster = cluster;
    }

    private LeaseResponse lease(long id) {
        long ttlMs = cluster.leases.get(id);
        return LeaseResponse.newBuilder()
                .setHeader(member.header(cluster.revision.get()))
                .setLease(id)
                .setTtlMs(ttlMs)
                .setLeftMs(ttlMs)
                .build();
    }

    @Override
    public void grant(GrantLeaseRequest request, StreamObserver<LeaseResponse> response) {
        member.serve(
                true,
                response,
                () -> {
                    long next = cluster.leases.isEmpty() ? 1 : cluster.leases.lastKey() + 1;
                    long id = request.getLease() == 0 ? next : request.getLease();
                    cluster.leases.put(id, request.getTtlMs());
                    cluster.granted.incrementAndGet();
                    return lease(id);
                });
    }

    @Override
    public void keepOnce(KeepLeaseRequest request, StreamObserver<LeaseResponse> response) {
        member.serve(true, response, () -> lease(request.getLease()));
    }

    @Override
    public void timeToLive(TimeToLiveRequest request, StreamObserver<LeaseResponse> response) {
        member.serve(true, response, () -> lease(request.getLease()));
    }

    @Override
    public void revoke(RevokeLeaseRequest request, StreamObserver<RevokeLeaseResponse> response) {
        member.serve(
                true,
                response,
                () -> {
                    cluster.leases.remove(request.getLease());
                    List<ByteString> attached =
                            cluster.map.values().stream()
                                    .filter(kv -> kv.getLease() == request.getLease())
                                    .map(KeyValue::getKey)
                                    .toList();
                    attached.forEach(cluster::delete);
                    return RevokeLeaseResponse.newBuilder()
                            .setHeader(member.header(cluster.revision.get()))
                            .setDeleted(attached.size())
                            .build();
                });
    }

    @Override
    public void list(ListLeasesRequest request, StreamObserver<ListLeasesResponse> response) {
        member.serve(
                false,
                response,
                () ->
                        ListLeasesResponse.newBuilder()
                                .setHeader(member.header(cluster.revision.get()))
                                .addAllLeases(cluster.leases.keySet())
                                .build());
    }
}
