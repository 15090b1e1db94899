package io.quorate.fake;

import io.grpc.stub.StreamObserver;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.KeepClientRequest;
import io.quorate.v1.KeepClientResponse;
import io.quorate.v1.RegisterClientRequest;
import io.quorate.v1.RegisterClientResponse;

import java.util.concurrent.TimeUnit;

/** Registers clients with a {@link FakeMember}. */
final class FakeClients extends ClientsGrpc.ClientsImplBase {

    private static final long TTL_MS = TimeUnit.MINUTES.toMillis(10);

    private final FakeMember member;
    private final FakeCluster cluster;

    FakeClients(FakeMember member, FakeCluster cluster) {
        this.member = member;
        this.cluster = cluster;
    }

    @Override
    public void register(
            RegisterClientRequest request, StreamObserver<RegisterClientResponse> response) {
        member.serve(
                true,
                response,
                () ->
                        RegisterClientResponse.newBuilder()
                                .setHeader(member.header(cluster.revision.get()))
                                .setClientId(cluster.registered.incrementAndGet())
                                .setTtlMs(TTL_MS)
                                .build());
    }

    @Override
    public void keepAlive(KeepClientRequest request, StreamObserver<KeepClientResponse> response) {
        var header = member.header(cluster.revision.get());
        member.serve(
                true, response, () -> KeepClientResponse.newBuilder().setHeader(header).build());
    }
}
