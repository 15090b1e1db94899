package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.ReadLevel;
import io.quorate.auth.Permit;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.access.Access;
import io.quorate.core.access.Right;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.LineageTable;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Responses;
import io.quorate.v1.AddMembersRequest;
import io.quorate.v1.ChangeResponse;
import io.quorate.v1.CheckChangeRequest;
import io.quorate.v1.CheckResponse;
import io.quorate.v1.CheckStopRequest;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.LineageRequest;
import io.quorate.v1.LineageResponse;
import io.quorate.v1.NewMember;
import io.quorate.v1.PromoteMembersRequest;
import io.quorate.v1.RemoveMembersRequest;
import io.quorate.v1.ReplaceMemberRequest;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.SetWriteQuorumRequest;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;
import io.quorate.v1.TransferLeadershipRequest;
import io.quorate.v1.TransferLeadershipResponse;
import io.quorate.v1.UpdateMembersRequest;
import io.quorate.wire.Address;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Describes this node and its cluster, and changes its members and its leader. */
record ClusterService(GroupContext group, StatusBuilder description, MembershipSafetyChecks checks)
        implements ClusterGrpc.AsyncService {

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> responses) {
        Permit permit = Permit.ofCall();
        group.read(
                ReplicaInput.ReadLevel.EVENTUAL,
                responses,
                (state, position) -> Responses.send(responses, describe(permit, state, position)));
    }

    private StatusResponse describe(
            Permit permit, KeyValueMachine state, ReplicaPosition position) {
        StatusResponse status = description.of(group.mailbox().status(), state, position);
        Access access = permit.authorize(state, user -> user.has(Right.OBSERVE));
        if (access == Access.ALLOWED) return status;
        return StatusBuilder.withoutDetails(
                permit.isTenant() ? description.forTenant(status) : status);
    }

    @Override
    public void lineage(LineageRequest request, StreamObserver<LineageResponse> responses) {
        group.failures().requireFirstGroup();
        group.read(
                ReplicaInput.ReadLevel.LINEARIZABLE,
                responses,
                (state, position) -> Responses.send(responses, lineage(state, position)));
    }

    private LineageResponse lineage(KeyValueMachine state, ReplicaPosition position) {
        var response = LineageResponse.newBuilder();
        for (LineageTable.History history : state.lineage().committed()) {
            response.addHistoriesBuilder()
                    .setId(history.id())
                    .setBaseRevision(history.baseRevision())
                    .setOrigin(
                            switch (history.origin()) {
                                case NEW_CLUSTER -> LineageResponse.Origin.ORIGIN_NEW_CLUSTER;
                                case UPGRADE -> LineageResponse.Origin.ORIGIN_UPGRADE;
                                case RESTORE -> LineageResponse.Origin.ORIGIN_RESTORE;
                                case FAILOVER -> LineageResponse.Origin.ORIGIN_FAILOVER;
                            });
        }
        return response.setHeader(ReadLevel.LINEARIZABLE.header(group.headers(), position)).build();
    }

    @Override
    public void addMembers(AddMembersRequest request, StreamObserver<ChangeResponse> responses) {
        change(CheckChangeRequest.newBuilder().setAdd(request).build(), responses);
    }

    @Override
    public void removeMembers(
            RemoveMembersRequest request, StreamObserver<ChangeResponse> responses) {
        change(CheckChangeRequest.newBuilder().setRemove(request).build(), responses);
    }

    @Override
    public void replaceMember(
            ReplaceMemberRequest request, StreamObserver<ChangeResponse> responses) {
        change(CheckChangeRequest.newBuilder().setReplace(request).build(), responses);
    }

    @Override
    public void promoteMembers(
            PromoteMembersRequest request, StreamObserver<ChangeResponse> responses) {
        change(CheckChangeRequest.newBuilder().setPromote(request).build(), responses);
    }

    /**
     * Proposes a membership change. Unless the request sets {@code force}, first checks that no
     * keyspace would lose its quorum.
     */
    private void change(CheckChangeRequest request, StreamObserver<ChangeResponse> responses) {
        MembershipChange change = changeOf(request);
        boolean isForced =
                request.getAdd().getForce()
                        || request.getRemove().getForce()
                        || request.getReplace().getForce()
                        || request.getPromote().getForce();
        if (isForced) propose(change, responses);
        else checks.guard(change, responses, () -> propose(change, responses));
    }

    @Override
    public void checkChange(CheckChangeRequest request, StreamObserver<CheckResponse> responses) {
        checks.checkChange(changeOf(request), responses);
    }

    @Override
    public void checkStop(CheckStopRequest request, StreamObserver<CheckResponse> responses) {
        group.failures().requireFirstGroup();
        checks.checkStop(ids(request.getIdsList()), description.links().self().node(), responses);
    }

    private MembershipChange changeOf(CheckChangeRequest request) {
        group.failures().requireFirstGroup();
        return switch (request.getChangeCase()) {
            case ADD -> {
                var added = addresses(request.getAdd().getMembersList());
                yield request.getAdd().getAsLearners()
                        ? new MembershipChange.AddLearners(added)
                        : new MembershipChange.AddVoters(added);
            }
            case REMOVE -> new MembershipChange.Remove(ids(request.getRemove().getIdsList()));
            case REPLACE -> {
                NodeId old = id(request.getReplace().getId());
                NewMember replacement = request.getReplace().getReplacement();
                NodeId added = addresses(List.of(replacement)).firstKey();
                yield new MembershipChange.Replace(old, added, replacement.getPeerAddress());
            }
            case PROMOTE -> new MembershipChange.Promote(ids(request.getPromote().getIdsList()));
            case CHANGE_NOT_SET -> throw GrpcErrors.invalid("no change is named");
        };
    }

    @Override
    public void updateMembers(
            UpdateMembersRequest request, StreamObserver<ChangeResponse> responses) {
        group.failures().requireFirstGroup();
        propose(new MembershipChange.Readdress(addresses(request.getMembersList())), responses);
    }

    /** Sets this group's write quorum. All groups share one membership, but not this setting. */
    @Override
    public void setWriteQuorum(
            SetWriteQuorumRequest request, StreamObserver<ChangeResponse> responses) {
        propose(new MembershipChange.WriteQuorum(request.getVoters()), responses);
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request,
            StreamObserver<TransferLeadershipResponse> responses) {
        Optional<NodeId> to =
                request.getTo().isEmpty() ? Optional.empty() : Optional.of(id(request.getTo()));
        ChangeCallback callback = group.responding(responses, ClusterService::transferred);
        group.mailbox().post(new ReplicaInput.Transfer(to, callback));
    }

    private static TransferLeadershipResponse transferred(
            ResponseHeader header, Optional<NodeId> leader) {
        return TransferLeadershipResponse.newBuilder()
                .setHeader(header)
                .setLeader(leader.map(NodeId::node).map(NodeId::name).orElse(""))
                .build();
    }

    private void propose(MembershipChange change, StreamObserver<ChangeResponse> responses) {
        ChangeCallback callback =
                group.responding(
                        responses,
                        (header, _) -> ChangeResponse.newBuilder().setHeader(header).build());
        group.mailbox().post(new ReplicaInput.Change(change, callback));
    }

    private SortedMap<NodeId, String> addresses(List<NewMember> members) {
        var addresses = new TreeMap<NodeId, String>();
        for (NewMember member : members) {
            NodeId id = id(member.getId());
            checkAddress(id, member.getPeerAddress());
            if (addresses.put(id, member.getPeerAddress()) != null) {
                throw GrpcErrors.invalid(id + " is named twice");
            }
        }
        if (addresses.isEmpty()) throw GrpcErrors.invalid("no member is named");
        return addresses;
    }

    /**
     * Checks a member's address before the membership change is proposed, because every other
     * member will have to connect to that address.
     */
    private void checkAddress(NodeId id, String address) {
        try {
            if (Address.parse(address).isSix() && !description.links().supportsIpv6()) {
                throw GrpcErrors.invalid(
                        "not all members support IPv6 addresses yet: upgrade them, and try again"
                                + " when the cluster's version is 2");
            }
        } catch (IllegalArgumentException invalidAddress) {
            throw GrpcErrors.invalid(
                    "no member could connect to " + id + ": " + invalidAddress.getMessage());
        }
    }

    private static SortedSet<NodeId> ids(List<String> names) {
        var ids = new TreeSet<NodeId>();
        for (String name : names) ids.add(id(name));
        if (ids.isEmpty()) throw GrpcErrors.invalid("no member is named");
        return ids;
    }

    static NodeId id(String name) {
        if (NodeId.isValid(name)) return new NodeId(name);
        throw GrpcErrors.invalid(
                "a member's id has 1 to 64 characters: letters, digits, '.', '_' and '-'");
    }
}
