package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.auth.Permit;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.MembershipSync;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaMove;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.planner.ClusterState;
import io.quorate.core.planner.NodeLoads;
import io.quorate.core.planner.NodeState;
import io.quorate.core.planner.SiteState;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.replica.placement.PlacementStatus;
import io.quorate.transport.Responses;
import io.quorate.v1.CancelMoveRequest;
import io.quorate.v1.ChangeResponse;
import io.quorate.v1.ConfigurePlacementRequest;
import io.quorate.v1.DrainRequest;
import io.quorate.v1.MoveReplicaRequest;
import io.quorate.v1.PlacementGrpc;
import io.quorate.v1.PlacementStatusRequest;
import io.quorate.v1.PlacementStatusResponse;
import io.quorate.v1.SetCopiesRequest;

import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reports which members hold each group's replicas, and lets operators change that placement. Each
 * change is proposed to the metadata group (group 1), which stores the placement. Runs on the event
 * loop.
 */
record PlacementService(
        GroupContext context, ServedGroup first, LocalGroups localGroups, VersionChecks versions)
        implements PlacementGrpc.AsyncService {

    @Override
    public void status(
            PlacementStatusRequest request, StreamObserver<PlacementStatusResponse> responses) {
        // First let this node catch up with the metadata group (group 1), which stores the
        // placement. A caller who has just started a replica move then sees the move in the status,
        // whichever member answers.
        if (directory().usesPlacement() && first.engineView().leader().isPresent())
            context.names().catchUp(responses, () -> sendStatus(responses));
        else sendStatus(responses);
    }

    private void sendStatus(StreamObserver<PlacementStatusResponse> responses) {
        var response = describe(localGroups.placement().status(), Permit.ofCall()::sees);
        Responses.send(responses, response.setHeader(first.header(context.headers())).build());
    }

    static PlacementStatusResponse.Builder describe(
            PlacementStatus status, Predicate<GroupId> isVisible) {
        var response =
                PlacementStatusResponse.newBuilder()
                        .setPaused(status.settings().isPaused())
                        .setVoters(status.settings().voters());
        for (PlacementStatus.Node node : status.nodes()) {
            NodeState state = node.state();
            response.addMembersBuilder()
                    .setId(state.id().name())
                    .setSite(state.site())
                    .setZone(state.zone())
                    .setHost(state.host())
                    .setUp(state.isUp())
                    .setVoter(node.isVoter())
                    .setDraining(node.isDraining())
                    .setDiskPercent(state.disk().percent());
        }

        for (PlacementStatus.Group group : status.groups()) {
            if (isVisible.test(group.id())) describe(group, response.addGroupsBuilder());
        }
        for (PlacementStatus.Group ring : status.rings()) {
            if (isVisible.test(ring.id())) describe(ring, response.addRingsBuilder());
        }
        return response;
    }

    private static void describe(
            PlacementStatus.Group group, io.quorate.v1.PlacedGroup.Builder wire) {
        wire.setNumber(group.id().value())
                .setKeyspace(group.keyspace())
                .setCopies(group.copies())
                .addAllReplicas(GroupsService.names(group.replicas()))
                .addAllLearners(GroupsService.names(group.learners()))
                .setLeader(name(group.leader()))
                .setStoreBytes(group.bytes());
        group.obstacle()
                .ifPresent(obstacle ->
                        wire.getObstacleBuilder()
                                .setReason(obstacle.reason().word())
                                .setWhy(obstacle.why()));
        group.move()
                .ifPresent(move ->
                        wire.getMoveBuilder()
                                .setFrom(name(move.from()))
                                .setTo(name(move.to()))
                                .setReason(move.reason())
                                .setCancelled(move.isCancelled())
                                .setStage(move.progress().name().toLowerCase(Locale.ROOT))
                                .setCopiedBytes(move.copiedBytes())
                                .setAgeMs(TimeUnit.NANOSECONDS.toMillis(move.ageNanos())));
    }

    private static String name(Optional<NodeId> node) {
        return node.map(NodeId::name).orElse("");
    }

    @Override
    public void move(MoveReplicaRequest request, StreamObserver<ChangeResponse> responses) {
        GroupId group = group(request.getGroup());
        Optional<NodeId> from = Optional.of(ClusterService.id(request.getFrom()));
        Optional<NodeId> to = Optional.of(ClusterService.id(request.getTo()));
        change(
                responses,
                () ->
                        new PlacementChange.BeginMove(
                                group, lastMove(group), from, to, ReplicaMove.Reason.OPERATOR));
    }

    @Override
    public void cancelMove(CancelMoveRequest request, StreamObserver<ChangeResponse> responses) {
        GroupId group = group(request.getGroup());
        change(responses, () -> new PlacementChange.CancelMove(group, lastMove(group)));
    }

    private long lastMove(GroupId group) {
        return directory().replicasOf(group).map(ReplicaSet::moves).orElse(0L);
    }

    @Override
    public void setCopies(SetCopiesRequest request, StreamObserver<ChangeResponse> responses) {
        GroupId group = group(request.getGroup());
        change(
                responses,
                () -> new PlacementChange.SetCopies(group, request.getCopies(), members().ids()));
    }

    @Override
    public void drain(DrainRequest request, StreamObserver<ChangeResponse> responses) {
        NodeId node = ClusterService.id(request.getMember());
        change(responses, () -> new PlacementChange.SetDraining(node, !request.getCancel()));
    }

    @Override
    public void configure(
            ConfigurePlacementRequest request, StreamObserver<ChangeResponse> responses) {
        PlacementChange change =
                switch (request.getSettingCase()) {
                    case PAUSED -> new PlacementChange.SetPaused(request.getPaused());
                    case VOTERS -> new PlacementChange.SetVoters(request.getVoters());
                    case SETTING_NOT_SET -> throw GrpcErrors.invalid("no setting is named");
                };
        change(responses, () -> change);
    }

    private static GroupId group(int number) {
        if (number <= 0) throw GrpcErrors.invalid("a group's number is from 1 to 2^31 - 1");
        return new GroupId(number);
    }

    private Directory directory() {
        return first.state().directory();
    }

    private Members members() {
        return first.state().members().orElse(Members.NONE);
    }

    /**
     * Builds a placement change, checks it, and proposes it. First catches up with the metadata
     * group (group 1), so that {@code build} sees the current placement.
     */
    private void change(StreamObserver<ChangeResponse> responses, Supplier<PlacementChange> build) {
        context.names()
                .catchUp(
                        responses,
                        () -> {
                            first.requireLeader(context.failures());
                            versions.requirePlacement();
                            PlacementChange change = build.get();
                            if (change instanceof PlacementChange.SetCopies set)
                                requireAllMembers(set.group());
                            Optional<String> why =
                                    PlacementRules.whyNot(change, directory(), members())
                                            .or(() -> whyNotNow(change));
                            if (why.isPresent()) throw ApiError.UNFIT_CHANGE.notDone(why.get());
                            propose(change, responses);
                        });
    }

    /**
     * Throws a gRPC error if the consensus group should run on all members, but has not yet caught
     * up with the cluster's latest membership change.
     *
     * <p>Call this before switching a group from all members to a fixed number of replicas. The
     * switch first records every cluster member as a replica of the group. That record would be
     * wrong if a member had not joined the group yet.
     */
    private void requireAllMembers(GroupId id) {
        if (directory()
                .find(id)
                .filter(location -> location.engine().isPresent() && location.placed().isEmpty())
                .isEmpty()) return;
        boolean hasThem =
                !members().isChanging()
                        && localGroups.groups().get().stream()
                                .filter(group -> group.id().equals(id))
                                .flatMap(group -> group.state().members().stream())
                                .anyMatch(
                                        members -> MembershipSync.hasMembersOf(members, members()));
        if (!hasThem) throw context.failures().of(new Failure.ChangeInProgress());
    }

    /** Why a replica move cannot start, according to the nodes' status reports; empty if it can. */
    private Optional<String> whyNotNow(PlacementChange change) {
        if (!(change instanceof PlacementChange.BeginMove move)) return Optional.empty();
        ClusterState cluster = localGroups.placement().clusterState();
        ClusterState.Group group = cluster.groups().get(move.group());
        if (group == null)
            return Optional.of(
                    "group "
                            + move.group().value()
                            + " has no leader; if 'kvctl digest' calls it divided, first choose a"
                            + " state with 'kvctl group transfer-leader'");
        NodeId from = move.from().orElseThrow();
        NodeId to = move.to().orElseThrow();
        if (SiteState.of(cluster).stream().anyMatch(site -> site.has(from) != site.has(to)))
            return Optional.of(from + " and " + to + " are in different sites");
        return new NodeLoads(cluster).whyNot(to, group.bytes());
    }

    private void propose(PlacementChange change, StreamObserver<ChangeResponse> responses) {
        var callback =
                new WriteCallback() {
                    @Override
                    public void done(Outcome outcome, ReplicaPosition position) {
                        var response =
                                ChangeResponse.newBuilder()
                                        .setHeader(context.headers().ofChange(position));
                        if (hasTakenEffect(change)) Responses.send(responses, response.build());
                        else
                            Responses.fail(
                                    responses,
                                    ApiError.UNFIT_CHANGE.notDone("another change has come first"));
                    }

                    @Override
                    public void failed(Failure failure) {
                        Responses.fail(responses, context.failures().of(failure));
                    }
                };
        context.mailbox()
                .post(
                        new ReplicaInput.Write(
                                CommandCodec.encode(new Command.ChangePlacement(change)),
                                callback));
    }

    /**
     * Whether a placement change took effect when its log entry was applied. The state machine
     * ignores a change that an earlier entry has made stale. For example, the automatic placement
     * planner may have started another replica move first.
     */
    private boolean hasTakenEffect(PlacementChange change) {
        return switch (change) {
            case PlacementChange.BeginMove begin ->
                    directory()
                            .replicasOf(begin.group())
                            .flatMap(ReplicaSet::move)
                            .filter(move ->
                                    move.old().map(NodeId::node).equals(begin.from())
                                            && move.added().map(NodeId::node).equals(begin.to()))
                            .isPresent();
            case PlacementChange.SetCopies set -> directory().replicasOf(set.group()).isPresent();
            default -> true;
        };
    }
}
