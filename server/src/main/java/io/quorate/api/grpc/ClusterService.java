package io.quorate.api.grpc;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.auth.Permit;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.core.NodeId;
import io.quorate.core.access.Access;
import io.quorate.core.access.Right;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.peer.GrpcPeers;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Responses;
import io.quorate.v1.AddMembersRequest;
import io.quorate.v1.ChangeResponse;
import io.quorate.v1.CheckChangeRequest;
import io.quorate.v1.CheckResponse;
import io.quorate.v1.CheckStopRequest;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.NewMember;
import io.quorate.v1.PromoteMembersRequest;
import io.quorate.v1.RemoveMembersRequest;
import io.quorate.v1.ReplaceMemberRequest;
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
import java.util.function.BiFunction;

/** Describes this node and its cluster, and changes its members and its leader. */
final class ClusterService extends ClusterGrpc.ClusterImplBase {

    private final ResponseHeaders headers;
    private final StatusBuilder description;
    private final ReplicaMailbox mailbox;
    private final GrpcErrors failures;
    private final GrpcPeers peers;
    private final MembershipSafetyChecks checks;

    ClusterService(
            GroupContext context,
            StatusBuilder description,
            GrpcPeers peers,
            MembershipSafetyChecks checks) {
        this.headers = context.headers();
        this.description = description;
        this.mailbox = context.mailbox();
        this.failures = context.failures();
        this.peers = peers;
        this.checks = checks;
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> responses) {
        Permit permit = Permit.ofCall();
        var callback =
                ReadCallback.of(
                        (state, position) ->
                                Responses.send(responses, describe(permit, state, position)),
                        failures.failing(responses));
        mailbox.post(new ReplicaInput.Read(ReplicaInput.ReadLevel.EVENTUAL, callback));
    }

    private StatusResponse describe(
            Permit permit, KeyValueMachine state, ReplicaPosition position) {
        StatusResponse status = description.of(mailbox.status(), state, position);
        Access access = permit.authorize(state, user -> user.has(Right.OBSERVE));
        return access == Access.ALLOWED ? status : StatusBuilder.withoutDetails(status);
    }

    @Override
    public void addMembers(AddMembersRequest request, StreamObserver<ChangeResponse> responses) {
        if (request.getForce()) change(responses, () -> changeOf(request));
        else changeIfSafe(responses, () -> changeOf(request));
    }

    @Override
    public void removeMembers(
            RemoveMembersRequest request, StreamObserver<ChangeResponse> responses) {
        if (request.getForce()) change(responses, () -> changeOf(request));
        else changeIfSafe(responses, () -> changeOf(request));
    }

    @Override
    public void replaceMember(
            ReplaceMemberRequest request, StreamObserver<ChangeResponse> responses) {
        if (request.getForce()) change(responses, () -> changeOf(request));
        else changeIfSafe(responses, () -> changeOf(request));
    }

    @Override
    public void promoteMembers(
            PromoteMembersRequest request, StreamObserver<ChangeResponse> responses) {
        if (request.getForce()) change(responses, () -> changeOf(request));
        else changeIfSafe(responses, () -> changeOf(request));
    }

    @Override
    public void checkChange(CheckChangeRequest request, StreamObserver<CheckResponse> responses) {
        Responses.checked(
                responses,
                () -> {
                    failures.requireFirstGroup();
                    checks.checkChange(changeOf(request), responses);
                });
    }

    @Override
    public void checkStop(CheckStopRequest request, StreamObserver<CheckResponse> responses) {
        Responses.checked(
                responses,
                () -> {
                    failures.requireFirstGroup();
                    checks.checkStop(ids(request.getIdsList()), peers.self().node(), responses);
                });
    }

    private MembershipChange changeOf(CheckChangeRequest request) {
        return switch (request.getChangeCase()) {
            case ADD -> changeOf(request.getAdd());
            case REMOVE -> changeOf(request.getRemove());
            case REPLACE -> changeOf(request.getReplace());
            case PROMOTE -> changeOf(request.getPromote());
            case CHANGE_NOT_SET -> throw GrpcErrors.invalid("no change is named");
        };
    }

    private MembershipChange changeOf(AddMembersRequest request) {
        var added = addresses(request.getMembersList());
        return request.getAsLearners()
                ? new MembershipChange.AddLearners(added)
                : new MembershipChange.AddVoters(added);
    }

    private static MembershipChange changeOf(RemoveMembersRequest request) {
        return new MembershipChange.Remove(ids(request.getIdsList()));
    }

    private MembershipChange changeOf(ReplaceMemberRequest request) {
        NodeId old = id(request.getId());
        NewMember replacement = request.getReplacement();
        var added = addresses(List.of(replacement));
        return new MembershipChange.Replace(old, added.firstKey(), replacement.getPeerAddress());
    }

    private static MembershipChange changeOf(PromoteMembersRequest request) {
        return new MembershipChange.Promote(ids(request.getIdsList()));
    }

    @Override
    public void updateMembers(
            UpdateMembersRequest request, StreamObserver<ChangeResponse> responses) {
        change(
                responses,
                () -> new MembershipChange.Readdress(addresses(request.getMembersList())));
    }

    /** Sets this group's write quorum. Unlike the membership, it is configured per group. */
    @Override
    public void setWriteQuorum(
            SetWriteQuorumRequest request, StreamObserver<ChangeResponse> responses) {
        var change = new MembershipChange.WriteQuorum(request.getVoters());
        mailbox.post(new ReplicaInput.Change(change, callback(responses, this::changed)));
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request,
            StreamObserver<TransferLeadershipResponse> responses) {
        try {
            Optional<NodeId> to =
                    request.getTo().isEmpty() ? Optional.empty() : Optional.of(id(request.getTo()));
            mailbox.post(new ReplicaInput.Transfer(to, callback(responses, this::transferred)));
        } catch (StatusRuntimeException invalid) {
            Responses.fail(responses, invalid);
        }
    }

    private TransferLeadershipResponse transferred(
            ReplicaPosition position, Optional<NodeId> leader) {
        return TransferLeadershipResponse.newBuilder()
                .setHeader(headers.ofChange(position))
                .setLeader(leader.map(NodeId::name).orElse(""))
                .build();
    }

    /** Decodes a membership change. Throws a gRPC error if the request is malformed. */
    private interface ChangeDecoder {
        MembershipChange change();
    }

    private void change(StreamObserver<ChangeResponse> responses, ChangeDecoder decoder) {
        try {
            failures.requireFirstGroup();
            mailbox.post(
                    new ReplicaInput.Change(decoder.change(), callback(responses, this::changed)));
        } catch (StatusRuntimeException invalid) {
            Responses.fail(responses, invalid);
        }
    }

    private void changeIfSafe(StreamObserver<ChangeResponse> responses, ChangeDecoder decoder) {
        Responses.checked(
                responses,
                () -> {
                    failures.requireFirstGroup();
                    checks.guard(decoder.change(), responses, () -> change(responses, decoder));
                });
    }

    private ChangeResponse changed(ReplicaPosition position, Optional<NodeId> leader) {
        return ChangeResponse.newBuilder().setHeader(headers.ofChange(position)).build();
    }

    private <T> ChangeCallback callback(
            StreamObserver<T> responses, BiFunction<ReplicaPosition, Optional<NodeId>, T> done) {
        return new ChangeCallback() {
            @Override
            public void done(ReplicaPosition position, Optional<NodeId> leader) {
                Responses.send(responses, done.apply(position, leader));
            }

            @Override
            public void failed(Failure failure) {
                Responses.fail(responses, failures.of(failure));
            }
        };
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

    /** Checks an address before it is proposed, because every member has to connect to it. */
    private void checkAddress(NodeId id, String address) {
        try {
            if (Address.parse(address).isSix() && !peers.supportsIpv6()) {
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

    private static NodeId id(String name) {
        if (NodeId.isValid(name)) return new NodeId(name);
        throw GrpcErrors.invalid(
                "a member's id has 1 to 64 characters: letters, digits, '.', '_' and '-'");
    }
}
