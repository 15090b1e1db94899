package io.quorate.adapter.grpc;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.NodeId;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.ChangeAnswer;
import io.quorate.replica.Failure;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Standing;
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

    private final Headers headers;
    private final StatusDescription description;
    private final Arrivals arrivals;
    private final Failures failures;
    private final GrpcPeers peers;
    private final MemberChecks checks;

    ClusterService(
            Headers headers,
            StatusDescription description,
            Arrivals arrivals,
            Failures failures,
            GrpcPeers peers,
            MemberChecks checks) {
        this.headers = headers;
        this.description = description;
        this.arrivals = arrivals;
        this.failures = failures;
        this.peers = peers;
        this.checks = checks;
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> responses) {
        var answer =
                new ReadAnswer() {
                    @Override
                    public void serve(KeyValueMachine state, Standing standing) {
                        Answers.send(responses, description.of(arrivals.status(), state, standing));
                    }

                    @Override
                    public void failed(Failure failure) {
                        Answers.fail(responses, failures.of(failure));
                    }
                };
        arrivals.post(new Arrival.Read(Arrival.Level.EVENTUAL, answer));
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
        Answers.checked(
                responses,
                () -> {
                    failures.requireFirstGroup();
                    checks.checkChange(changeOf(request), responses);
                });
    }

    @Override
    public void checkStop(CheckStopRequest request, StreamObserver<CheckResponse> responses) {
        Answers.checked(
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
            case CHANGE_NOT_SET -> throw Failures.invalid("no change is named");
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

    /** Unlike the members, the write quorum is each group's own. */
    @Override
    public void setWriteQuorum(
            SetWriteQuorumRequest request, StreamObserver<ChangeResponse> responses) {
        var change = new MembershipChange.WriteQuorum(request.getVoters());
        arrivals.post(new Arrival.Change(change, answer(responses, this::changed)));
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request,
            StreamObserver<TransferLeadershipResponse> responses) {
        try {
            Optional<NodeId> to =
                    request.getTo().isEmpty() ? Optional.empty() : Optional.of(id(request.getTo()));
            arrivals.post(new Arrival.Transfer(to, answer(responses, this::transferred)));
        } catch (StatusRuntimeException invalid) {
            Answers.fail(responses, invalid);
        }
    }

    private TransferLeadershipResponse transferred(Standing standing, Optional<NodeId> leader) {
        return TransferLeadershipResponse.newBuilder()
                .setHeader(headers.ofChange(standing))
                .setLeader(leader.map(NodeId::name).orElse(""))
                .build();
    }

    /** Decodes a request. Throws the call's status if the request is malformed. */
    private interface Asked {
        MembershipChange change();
    }

    private void change(StreamObserver<ChangeResponse> responses, Asked asked) {
        try {
            failures.requireFirstGroup();
            arrivals.post(new Arrival.Change(asked.change(), answer(responses, this::changed)));
        } catch (StatusRuntimeException invalid) {
            Answers.fail(responses, invalid);
        }
    }

    private void changeIfSafe(StreamObserver<ChangeResponse> responses, Asked asked) {
        Answers.checked(
                responses,
                () -> {
                    failures.requireFirstGroup();
                    checks.guard(asked.change(), responses, () -> change(responses, asked));
                });
    }

    private ChangeResponse changed(Standing standing, Optional<NodeId> leader) {
        return ChangeResponse.newBuilder().setHeader(headers.ofChange(standing)).build();
    }

    private <T> ChangeAnswer answer(
            StreamObserver<T> responses, BiFunction<Standing, Optional<NodeId>, T> done) {
        return new ChangeAnswer() {
            @Override
            public void done(Standing standing, Optional<NodeId> leader) {
                Answers.send(responses, done.apply(standing, leader));
            }

            @Override
            public void failed(Failure failure) {
                Answers.fail(responses, failures.of(failure));
            }
        };
    }

    private SortedMap<NodeId, String> addresses(List<NewMember> members) {
        var addresses = new TreeMap<NodeId, String>();
        for (NewMember member : members) {
            NodeId id = id(member.getId());
            checkAddress(id, member.getPeerAddress());
            if (addresses.put(id, member.getPeerAddress()) != null) {
                throw Failures.invalid(id + " is named twice");
            }
        }
        if (addresses.isEmpty()) throw Failures.invalid("no member is named");
        return addresses;
    }

    /** Checks an address before it is proposed, because every member has to connect to it. */
    private void checkAddress(NodeId id, String address) {
        try {
            if (Address.parse(address).isSix() && !peers.dialsSix()) {
                throw Failures.invalid(
                        "not all members support IPv6 addresses yet: upgrade them, and try again"
                                + " when the cluster's version is 2");
            }
        } catch (IllegalArgumentException unfit) {
            throw Failures.invalid("no member could connect to " + id + ": " + unfit.getMessage());
        }
    }

    private static SortedSet<NodeId> ids(List<String> names) {
        var ids = new TreeSet<NodeId>();
        for (String name : names) ids.add(id(name));
        if (ids.isEmpty()) throw Failures.invalid("no member is named");
        return ids;
    }

    private static NodeId id(String name) {
        if (NodeId.isValid(name)) return new NodeId(name);
        throw Failures.invalid(
                "a member's id has 1 to 64 characters: letters, digits, '.', '_' and '-'");
    }
}
