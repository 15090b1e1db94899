package io.quorate.fake;

import com.google.protobuf.Message;

import io.grpc.stub.StreamObserver;
import io.quorate.v1.AddMembersRequest;
import io.quorate.v1.ChangeResponse;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.LineageRequest;
import io.quorate.v1.LineageResponse;
import io.quorate.v1.Liveness;
import io.quorate.v1.Member;
import io.quorate.v1.MembershipPhase;
import io.quorate.v1.PromoteMembersRequest;
import io.quorate.v1.RemoveMembersRequest;
import io.quorate.v1.ReplaceMemberRequest;
import io.quorate.v1.Role;
import io.quorate.v1.SetWriteQuorumRequest;
import io.quorate.v1.Standing;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;
import io.quorate.v1.TransferLeadershipRequest;
import io.quorate.v1.TransferLeadershipResponse;
import io.quorate.v1.UpdateMembersRequest;

/** The status of a {@link FakeMember}. It records each change of members, and makes none. */
final class FakeClusterService extends ClusterGrpc.ClusterImplBase {

    private static final String PEER_ADDRESS = "127.0.0.1:7200";

    private final FakeMember member;
    private final FakeCluster cluster;

    FakeClusterService(FakeMember member, FakeCluster cluster) {
        this.member = member;
        this.cluster = cluster;
    }

    @Override
    public void lineage(LineageRequest request, StreamObserver<LineageResponse> observer) {
        observer.onNext(
                LineageResponse.newBuilder()
                        .setHeader(member.header(cluster.revision.get()))
                        .addHistories(LineageResponse.History.newBuilder().setId(cluster.historyId))
                        .addAllHistories(cluster.laterHistories.get())
                        .build());
        observer.onCompleted();
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
        long lag = member.leads() ? 0 : cluster.followersLag;
        var response =
                StatusResponse.newBuilder()
                        .setHeader(member.header(cluster.revision.get() - lag))
                        .setVersion("0.1.0")
                        .setEngine("raft")
                        .setRole(member.leads() ? Role.LEADER : Role.FOLLOWER)
                        .setLeader(cluster.leader().map(FakeMember::id).orElse(""))
                        .setCommitIndex(40)
                        .setAppliedIndex(member.leads() ? 40 : 38)
                        .setLastIndex(41)
                        .setFirstIndex(1);
        response.setPhase(MembershipPhase.MEMBERSHIP_SETTLED);
        for (FakeMember each : cluster.members()) {
            response.addMembers(
                    Member.newBuilder()
                            .setId(each.id())
                            .setStanding(Standing.STANDING_VOTER)
                            .setNext(Standing.STANDING_VOTER)
                            .setClientAddress(
                                    cluster.announced.getOrDefault(each.id(), each.address()))
                            .setPeerAddress(PEER_ADDRESS)
                            .setConnected(true)
                            .setLiveness(Liveness.LIVENESS_ALIVE)
                            .setMatchIndex(each == member ? 41 : 39)
                            .setIncarnation(0xF00D));
        }
        response.mergeFrom(cluster.addedToStatus);
        cluster.statusesServed.incrementAndGet();
        observer.onNext(response.build());
        observer.onCompleted();
    }

    private void accept(Message request, StreamObserver<ChangeResponse> response) {
        cluster.lastChange = request;
        var accepted = ChangeResponse.newBuilder().setHeader(member.header(cluster.revision.get()));
        member.serve(true, response, accepted::build);
    }

    @Override
    public void addMembers(AddMembersRequest request, StreamObserver<ChangeResponse> response) {
        accept(request, response);
    }

    @Override
    public void removeMembers(
            RemoveMembersRequest request, StreamObserver<ChangeResponse> response) {
        accept(request, response);
    }

    @Override
    public void replaceMember(
            ReplaceMemberRequest request, StreamObserver<ChangeResponse> response) {
        accept(request, response);
    }

    @Override
    public void promoteMembers(
            PromoteMembersRequest request, StreamObserver<ChangeResponse> response) {
        accept(request, response);
    }

    @Override
    public void updateMembers(
            UpdateMembersRequest request, StreamObserver<ChangeResponse> response) {
        accept(request, response);
    }

    @Override
    public void setWriteQuorum(
            SetWriteQuorumRequest request, StreamObserver<ChangeResponse> response) {
        accept(request, response);
    }

    /** Names the requested member as the new leader, or else n2. */
    @Override
    public void transferLeadership(
            TransferLeadershipRequest request,
            StreamObserver<TransferLeadershipResponse> response) {
        String leader = request.getTo().isEmpty() ? "n2" : request.getTo();
        var header = member.header(cluster.revision.get());
        var transferred =
                TransferLeadershipResponse.newBuilder().setHeader(header).setLeader(leader);
        member.serve(true, response, transferred::build);
    }
}
