package io.quorate.fake;

import com.google.protobuf.ByteString;

import io.grpc.stub.StreamObserver;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.KeyValue;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.LeaderResponse;

import java.util.Comparator;

/** Elections of a {@link FakeMember}: the oldest key below the name leads. */
final class FakeElections extends ElectionsGrpc.ElectionsImplBase {

    private final FakeMember member;
    private final FakeCluster cluster;

    FakeElections(FakeMember member, FakeCluster cluster) {
        this.member = member;
        this.cluster = cluster;
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
        LeaderResponse response = response(request);
        cluster.leaderResponses.execute(() -> {
            observer.onNext(response);
            observer.onCompleted();
        });
    }

    private LeaderResponse response(LeaderRequest request) {
        ByteString places = request.getName().concat(ByteString.copyFromUtf8("/"));
        synchronized (cluster) {
            var response =
                    LeaderResponse.newBuilder().setHeader(member.header(cluster.revision.get()));
            cluster.map.values().stream()
                    .filter(kv -> kv.getKey().startsWith(places))
                    .min(Comparator.comparingLong(KeyValue::getCreateRevision))
                    .ifPresent(response::setLeader);
            return response.build();
        }
    }
}
