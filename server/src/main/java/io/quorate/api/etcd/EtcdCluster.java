package io.quorate.api.etcd;

import static java.util.function.Predicate.not;

import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.EtcdError;
import io.quorate.etcd.Etcd;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GroupsGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.ListGroupsRequest;
import io.quorate.v1.Member;
import io.quorate.v1.PromoteMembersRequest;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.RemoveMembersRequest;
import io.quorate.v1.Role;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;
import io.quorate.v1.TransferLeadershipRequest;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/** The calls of etcd's Cluster and Maintenance services. Runs on the event loop. */
final class EtcdCluster {

    private EtcdCluster() {}

    /** Fetches this member's status, which also checks that the caller is signed in. */
    static CompletableFuture<StatusResponse> status(EtcdCall call) {
        return call.ask(ClusterGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    /**
     * Lists the members, even for an unauthenticated caller, because Patroni requests the list
     * before it signs in. Peer addresses are omitted for unauthenticated callers and for tenants
     * (callers of a non-default keyspace).
     */
    static CompletableFuture<Etcd.MembersResponse> members(EtcdCall call) {
        Optional<String> port = call.client().portKeyspace();
        Supplier<List<Member>> addresses = () -> call.node().membership().members().apply(port);
        if (port.isPresent() || !call.node().keyspace().isDefault())
            return CompletableFuture.completedFuture(members(call, addresses.get()));
        return EtcdErrors.recover(
                        status(call).thenApply(StatusResponse::getMembersList),
                        ErrorReason.UNAUTHENTICATED,
                        addresses)
                .thenApply(members -> members(call, members));
    }

    /**
     * Builds the member list. Clients connect to the listed URLs, so the URLs use https if this
     * call arrived over TLS.
     */
    private static Etcd.MembersResponse members(EtcdCall call, List<Member> members) {
        String scheme = call.isEncrypted() ? "https://" : "http://";
        var response = Etcd.MembersResponse.newBuilder().setHeader(call.header());
        for (Member member : members) {
            var etcdMember =
                    response.addMembersBuilder()
                            .setID(EtcdNode.memberId(member.getId()))
                            .setName(member.getId())
                            .setIsLearner(member.getLearner());
            if (!member.getPeerAddress().isEmpty())
                etcdMember.addPeerURLs(scheme + member.getPeerAddress());
            if (!member.getClientAddress().isEmpty())
                etcdMember.addClientURLs(scheme + member.getClientAddress());
        }
        return response.build();
    }

    private static Member member(StatusResponse status, long id, EtcdError ifUnknown) {
        return status.getMembersList().stream()
                .filter(member -> EtcdNode.memberId(member.getId()) == id)
                .findAny()
                .orElseThrow(ifUnknown::exception);
    }

    static CompletableFuture<Etcd.MembersResponse> remove(
            EtcdCall call, Etcd.MemberRequest request) {
        return status(call).thenCompose(status -> remove(call, status, request.getID()));
    }

    private static CompletableFuture<Etcd.MembersResponse> remove(
            EtcdCall call, StatusResponse status, long id) {
        Member removed = member(status, id, EtcdError.MEMBER_NOT_FOUND);
        List<Member> others =
                status.getMembersList().stream().filter(not(removed::equals)).toList();
        var request = RemoveMembersRequest.newBuilder().addIds(removed.getId()).build();
        return call.ask(ClusterGrpc.getRemoveMembersMethod(), request)
                .thenApply(_ -> members(call, others));
    }

    static CompletableFuture<Etcd.MembersResponse> promote(
            EtcdCall call, Etcd.MemberRequest request) {
        return status(call)
                .thenApply(status -> member(status, request.getID(), EtcdError.MEMBER_NOT_FOUND))
                .thenApply(EtcdCluster::promotion)
                .thenCompose(change -> call.ask(ClusterGrpc.getPromoteMembersMethod(), change))
                .thenCompose(_ -> members(call));
    }

    private static PromoteMembersRequest promotion(Member member) {
        if (!member.getLearner()) throw EtcdError.NOT_LEARNER.exception();
        return PromoteMembersRequest.newBuilder().addIds(member.getId()).build();
    }

    static CompletableFuture<Etcd.HeaderResponse> moveLeader(
            EtcdCall call, Etcd.MoveLeaderRequest request) {
        var moved =
                status(call)
                        .thenApply(status -> transfer(status, request.getTargetID()))
                        .thenCompose(to -> call.ask(ClusterGrpc.getTransferLeadershipMethod(), to));
        return EtcdErrors.replace(
                        moved, ErrorReason.UNFIT_CHANGE, EtcdError.BAD_TRANSFEREE.status())
                .thenApply(_ -> call.acknowledge());
    }

    private static TransferLeadershipRequest transfer(StatusResponse status, long to) {
        if (status.getRole() != Role.LEADER) throw EtcdError.NOT_LEADER.exception();
        String name = member(status, to, EtcdError.BAD_TRANSFEREE).getId();
        return TransferLeadershipRequest.newBuilder().setTo(name).build();
    }

    static CompletableFuture<Etcd.StatusResponse> ofMember(EtcdCall call, long diskBytes) {
        return status(call)
                .thenApply(status -> {
                    long bytes = Math.max(1, status.getStoreBytes());
                    var response =
                            Etcd.StatusResponse.newBuilder()
                                    .setHeader(call.header())
                                    .setVersion(call.node().version())
                                    .setDbSize(bytes)
                                    .setDbSizeInUse(bytes)
                                    .setDbSizeQuota(quota(call).orElse(diskBytes))
                                    .setRaftIndex(status.getCommitIndex())
                                    .setRaftAppliedIndex(status.getAppliedIndex())
                                    .setRaftTerm(status.getHeader().getTerm())
                                    .setIsLearner(status.getRole() == Role.LEARNER)
                                    .addAllErrors(status.getProblemsList());
                    if (isFull(call)) response.addErrors("alarm:NOSPACE");
                    if (status.getLeader().isEmpty())
                        response.addErrors(EtcdError.NO_LEADER.status().getDescription());
                    else response.setLeader(EtcdNode.memberId(status.getLeader()));
                    return response.build();
                });
    }

    /** The keyspace's limit on bytes, if it has one. */
    private static Optional<Long> quota(EtcdCall call) {
        return call.node()
                .group()
                .state
                .keyspaces()
                .live(call.node().keyspace().id())
                .map(keyspace -> keyspace.limits().bytesMax())
                .filter(bytes -> bytes > 0);
    }

    /** Reports only this member's own NOSPACE alarm, which is raised and cleared automatically. */
    static CompletableFuture<Etcd.AlarmResponse> alarm(EtcdCall call, Etcd.AlarmRequest request) {
        if (request.getAction() == Etcd.AlarmRequest.AlarmAction.ACTIVATE)
            throw EtcdErrors.unimplemented("an alarm cannot be raised by hand");
        return call.ask(GroupsGrpc.getListMethod(), ListGroupsRequest.getDefaultInstance())
                .thenApply(groups -> {
                    var response = Etcd.AlarmResponse.newBuilder().setHeader(call.header());
                    if ((groups.getCannotWrite() || isFull(call))
                            && request.getAction() == Etcd.AlarmRequest.AlarmAction.GET)
                        response.addAlarmsBuilder()
                                .setMemberID(call.node().memberId())
                                .setAlarm(Etcd.AlarmType.NOSPACE);
                    return response.build();
                });
    }

    /** Whether the call's keyspace has reached its quota. Always false for the default keyspace. */
    private static boolean isFull(EtcdCall call) {
        SelectedKeyspace keyspace = call.node().keyspace();
        return !keyspace.isDefault() && call.node().group().state.keyspaces().isFull(keyspace.id());
    }

    /** Does nothing, because RocksDB reclaims space by itself. */
    static CompletableFuture<Etcd.HeaderResponse> defragment(EtcdCall call) {
        return status(call).thenApply(_ -> call.acknowledge());
    }

    /** A checksum of the keys at a revision, equal on all members. Revision 0 means the newest. */
    static CompletableFuture<Etcd.HashKVResponse> hash(EtcdCall call, long requested) {
        long revision = requested > 0 ? requested : call.node().revision();
        var checksum = new CRC32C();
        Predicate<RangeResponse> add =
                page -> {
                    page.getKvsList().forEach(kv -> checksum.update(kv.toByteArray()));
                    return true;
                };
        var all = RangeRequest.newBuilder().setContext(RangeQuery.at(revision)).build();
        return call.read(KvGrpc.getRangeMethod(), all, add)
                .thenApply(_ -> {
                    long compacted = call.node().group().state.compactedRevision();
                    return Etcd.HashKVResponse.newBuilder()
                            .setHeader(call.header())
                            .setHash((int) checksum.getValue())
                            .setHashRevision(revision)
                            .setCompactRevision(compacted == 0 ? -1 : compacted)
                            .build();
                });
    }
}
