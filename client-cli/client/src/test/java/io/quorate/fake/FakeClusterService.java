package io.quorate.fake;

import io.grpc.stub.StreamObserver;
import io.quorate.v1.AddMembersRequest;
import io.quorate.v1.ChangeResponse;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.Liveness;
import io.quorate.v1.Member;
import io.quorate.v1.MembershipPhase;
import io.quorate.v1.NewMember;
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

/** What a {@link FakeMember} says of its cluster, and how it takes changes of the members. */
final class FakeClusterService extends ClusterGrpc.ClusterImplBase {

    private static final String PEER_ADDRESS = "127.0.0.1:7200";

    private final FakeMember member;
    private final FakeCluster cluster;
    private volatile int writeQuorum;

    FakeClusterService(FakeMember member, FakeCluster cluster) {
        this.member = member;
        this.cluster = cluster;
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
                        .setWriteQuorum(writeQuorum)
                        .setFirstIndex(1);
        response.setPhase(MembershipPhase.MEMBERSHIP_SETTLED);
        for (FakeMember each : cluster.members()) {
            response.addMembers(
                    described(each.id(), Standing.STANDING_VOTER)
                            .setClientAddress(
                                    cluster.announced.getOrDefault(each.id(), each.address()))
                            .setPeerAddress(cluster.moved.getOrDefault(each.id(), PEER_ADDRESS))
                            .setConnected(true)
                            .setLiveness(Liveness.LIVENESS_ALIVE)
                            .setMatchIndex(each == member ? 41 : 39)
                            .setIncarnation(0xF00D));
        }
        cluster.added.forEach(
                (added, standing) ->
                        response.addMembers(
                                described(added, standing).setPeerAddress("10.0.0.4:7201")));
        response.addAllRemovedIds(cluster.removed);
        cluster.statusesServed.incrementAndGet();
        observer.onNext(response.build());
        observer.onCompleted();
    }

    private static Member.Builder described(String id, Standing standing) {
        return Member.newBuilder().setId(id).setStanding(standing).setNext(standing);
    }

    private ChangeResponse changed() {
        return ChangeResponse.newBuilder().setHeader(member.header(cluster.revision.get())).build();
    }

    @Override
    public void addMembers(AddMembersRequest request, StreamObserver<ChangeResponse> response) {
        Standing standing =
                request.getAsLearners() ? Standing.STANDING_LEARNER : Standing.STANDING_VOTER;
        member.serve(
                true,
                response,
                () -> {
                    for (NewMember added : request.getMembersList()) {
                        cluster.added.put(added.getId(), standing);
                    }
                    return changed();
                });
    }

    @Override
    public void removeMembers(
            RemoveMembersRequest request, StreamObserver<ChangeResponse> response) {
        member.serve(
                true,
                response,
                () -> {
                    cluster.removed.addAll(request.getIdsList());
                    cluster.added.keySet().removeAll(request.getIdsList());
                    return changed();
                });
    }

    @Override
    public void replaceMember(
            ReplaceMemberRequest request, StreamObserver<ChangeResponse> response) {
        member.serve(
                true,
                response,
                () -> {
                    cluster.removed.add(request.getId());
                    String replacement = request.getReplacement().getId();
                    cluster.added.put(replacement, Standing.STANDING_VOTER);
                    return changed();
                });
    }

    @Override
    public void promoteMembers(
            PromoteMembersRequest request, StreamObserver<ChangeResponse> response) {
        member.serve(
                true,
                response,
                () -> {
                    for (String id : request.getIdsList()) {
                        cluster.added.put(id, Standing.STANDING_VOTER);
                    }
                    return changed();
                });
    }

    @Override
    public void updateMembers(
            UpdateMembersRequest request, StreamObserver<ChangeResponse> response) {
        member.serve(
                true,
                response,
                () -> {
                    for (NewMember moved : request.getMembersList()) {
                        cluster.moved.put(moved.getId(), moved.getPeerAddress());
                    }
                    return changed();
                });
    }

    @Override
    public void setWriteQuorum(
            SetWriteQuorumRequest request, StreamObserver<ChangeResponse> response) {
        member.serve(
                true,
                response,
                () -> {
                    writeQuorum = request.getVoters();
                    return changed();
                });
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request,
            StreamObserver<TransferLeadershipResponse> response) {
        member.serve(
                true,
                response,
                () -> {
                    FakeMember transferee =
                            cluster.members().stream()
                                    .filter(each -> each.id().equals(request.getTo()))
                                    .findFirst()
                                    .orElse(cluster.member(2));
                    cluster.elect(transferee);
                    return TransferLeadershipResponse.newBuilder()
                            .setHeader(member.header(cluster.revision.get()))
                            .setLeader(transferee.id())
                            .build();
                });
    }
}
