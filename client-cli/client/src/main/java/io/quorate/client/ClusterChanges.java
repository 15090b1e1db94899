package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallKind;
import io.quorate.v1.AddMembersRequest;
import io.quorate.v1.ChangeResponse;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.NewMember;
import io.quorate.v1.PromoteMembersRequest;
import io.quorate.v1.RemoveMembersRequest;
import io.quorate.v1.ReplaceMemberRequest;
import io.quorate.v1.SetWriteQuorumRequest;
import io.quorate.v1.TransferLeadershipRequest;
import io.quorate.v1.UpdateMembersRequest;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Changes the members and the leader of a cluster. Requests go to the leader, as writes do. The
 * client resends one only if it certainly did not take effect. A future fails only with a {@link
 * KvException}.
 *
 * <p>A new voter starts as a learner, and votes only once it has caught up. The id of a removed
 * member is never valid again, so a node that lost its disk needs a new id.
 */
public final class ClusterChanges {

    private enum Mode {
        CHECKED,
        FORCED
    }

    private final KvClient client;
    private final boolean isForced;

    ClusterChanges(KvClient client) {
        this(client, Mode.CHECKED);
    }

    private ClusterChanges(KvClient client, Mode mode) {
        this.client = client;
        this.isForced = mode == Mode.FORCED;
    }

    /** Says what a change, or the stop of a member, would do to each keyspace. */
    public ClusterChecks checks() {
        return new ClusterChecks(client);
    }

    /**
     * A copy whose membership changes go ahead even if a quorum keyspace, or a keyspace in its own
     * consensus group, would lose its quorum. By default the leader refuses such a change with
     * {@code WOULD_LOSE_QUORUM}.
     */
    public ClusterChanges forced() {
        return new ClusterChanges(client, Mode.FORCED);
    }

    /** Adds voters, given each new id and the host:port where its peers reach it. */
    public CompletableFuture<ChangeResult> addVoters(Map<String, String> addresses) {
        return add(addition(addresses));
    }

    /**
     * Adds learners, which get the log but no vote.
     *
     * @param addresses each new id, and host:port where its peers reach it
     */
    public CompletableFuture<ChangeResult> addLearners(Map<String, String> addresses) {
        return add(addition(addresses).setAsLearners(true));
    }

    private CompletableFuture<ChangeResult> add(AddMembersRequest.Builder request) {
        return change(ClusterGrpc.getAddMembersMethod(), request.setForce(isForced).build());
    }

    /** Removes members, for good. */
    public CompletableFuture<ChangeResult> remove(Collection<String> ids) {
        var request = removal(ids).setForce(isForced).build();
        return change(ClusterGrpc.getRemoveMembersMethod(), request);
    }

    /** Replaces a member with a new one, and removes the old one for good. */
    public CompletableFuture<ChangeResult> replace(String id, String newId, String address) {
        var request = replacement(id, newId, address).setForce(isForced).build();
        return change(ClusterGrpc.getReplaceMemberMethod(), request);
    }

    /** Turns learners into voters. */
    public CompletableFuture<ChangeResult> promote(Collection<String> ids) {
        var request = promotion(ids).setForce(isForced).build();
        return change(ClusterGrpc.getPromoteMembersMethod(), request);
    }

    static AddMembersRequest.Builder addition(Map<String, String> addresses) {
        var request = AddMembersRequest.newBuilder();
        addresses.forEach((id, address) -> request.addMembers(member(id, address)));
        return request;
    }

    static RemoveMembersRequest.Builder removal(Collection<String> ids) {
        return RemoveMembersRequest.newBuilder().addAllIds(List.copyOf(ids));
    }

    static ReplaceMemberRequest.Builder replacement(String id, String newId, String address) {
        return ReplaceMemberRequest.newBuilder().setId(id).setReplacement(member(newId, address));
    }

    static PromoteMembersRequest.Builder promotion(Collection<String> ids) {
        return PromoteMembersRequest.newBuilder().addAllIds(List.copyOf(ids));
    }

    /**
     * Gives members new peer addresses (host:port, by member id), as one change. Older releases do
     * not support this. Client addresses are not changed here: each member announces its own.
     */
    public CompletableFuture<ChangeResult> update(Map<String, String> addresses) {
        var request = UpdateMembersRequest.newBuilder();
        addresses.forEach((id, address) -> request.addMembers(member(id, address)));
        return change(ClusterGrpc.getUpdateMembersMethod(), request.build());
    }

    /**
     * Sets how many voters must store a write. This applies to group 1, unless {@link
     * KvClient#inGroup} named another. Only Paxos supports this. With a smaller write quorum, an
     * election needs more voters, and fewer disk failures suffice to lose a write.
     *
     * @param voters from 2 to a majority, or 0 for a majority of however many voters there are
     */
    public CompletableFuture<ChangeResult> writeQuorum(int voters) {
        var request = SetWriteQuorumRequest.newBuilder().setVoters(voters).build();
        return change(ClusterGrpc.getSetWriteQuorumMethod(), request);
    }

    /**
     * Makes another voter the leader of the group chosen with {@link KvClient#inGroup}. By default
     * that is group 1.
     *
     * @param to the new leader's id; empty for the voter whose log is longest
     */
    public CompletableFuture<TransferResult> transferLeadership(String to) {
        var request = TransferLeadershipRequest.newBuilder().setTo(to).build();
        var method = ClusterGrpc.getTransferLeadershipMethod();
        return client.calls.request(CallKind.WRITE, method, request, Wire::transfer).userFuture();
    }

    private static NewMember member(String id, String address) {
        return NewMember.newBuilder().setId(id).setPeerAddress(address).build();
    }

    private <Q extends MessageLite> CompletableFuture<ChangeResult> change(
            MethodDescriptor<Q, ChangeResponse> method, Q request) {
        return client.calls.request(CallKind.WRITE, method, request, Wire::change).userFuture();
    }
}
