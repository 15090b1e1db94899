package io.quorate.api.admin;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.ReadLevel;
import io.quorate.api.ring.RingRequests;
import io.quorate.auth.Permit;
import io.quorate.call.FailureCallback;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.Observers;
import io.quorate.call.Requests;
import io.quorate.call.SessionTokenState;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Partition;
import io.quorate.core.command.Route;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.state.table.LoadProgress;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Responses;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.CreateKeyspaceInNewGroupRequest;
import io.quorate.v1.CreateKeyspaceRequest;
import io.quorate.v1.CreatePlacedKeyspaceRequest;
import io.quorate.v1.DeleteKeyspaceRequest;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.KeyspaceResponse;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.ListKeyspacesRequest;
import io.quorate.v1.ListKeyspacesResponse;
import io.quorate.v1.RecoverKeyspaceRequest;
import io.quorate.v1.RecoverKeyspaceResponse;
import io.quorate.v1.RepairKeyspaceRequest;
import io.quorate.v1.RepairKeyspaceResponse;
import io.quorate.v1.Replication;
import io.quorate.v1.RequestContext;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** Creates, describes, alters, recovers and deletes keyspaces. Runs on the event loop. */
record KeyspacesService(
        GroupContext group,
        KeyspacePlacement placement,
        KeyspaceCatalog catalog,
        VersionChecks versions,
        NameRelease names,
        ServedGroup served,
        ClusterSurveyor surveyor,
        GroupRecovery groupRecovery,
        RingRecovery ringRecovery,
        PartitionDeletion partitions)
        implements KeyspacesGrpc.AsyncService {

    private static final String HISTORY_LIMIT = "a limit on history";

    @Override
    public void create(CreateKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
        if (tenantFeature(request).isPresent()) throw needsOwnGroup(tenantFeature(request).get());
        if (request.getReplication() == Replication.QUORUM)
            createOutsideFirstGroup(
                    request,
                    () -> placement.newRing(request, placement.placementMembers()),
                    responses);
        else change(Permit.ofCall(), creation(request), request.getContext(), responses);
    }

    @Override
    public void createInNewGroup(
            CreateKeyspaceInNewGroupRequest request, StreamObserver<KeyspaceResponse> responses) {
        requireConsensus(request.getKeyspace());
        createOutsideFirstGroup(
                request.getKeyspace(),
                () ->
                        withFloorAndLoadOf(
                                request.getKeyspace(),
                                new Route.InGroup(
                                        placement.engine(request.getEngine()),
                                        placement.placementMembers())),
                responses);
    }

    @Override
    public void createPlaced(
            CreatePlacedKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
        requireConsensus(request.getKeyspace());
        if (request.hasPartitioning()) {
            createPartitioned(request, responses);
            return;
        }
        createOutsideFirstGroup(
                request.getKeyspace(),
                () ->
                        withFloorAndLoadOf(
                                request.getKeyspace(),
                                placement.newPlacedGroup(
                                        placement.engine(request.getEngine()),
                                        request.getCopies())),
                responses);
    }

    private void createPartitioned(
            CreatePlacedKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
        int count = request.getPartitioning().getCount();
        int depth = request.getPartitioning().getDepth();
        Requests.check(Partition.whyInvalid(count, depth));
        CreateKeyspaceRequest keyspace = request.getKeyspace();
        if (keyspace.hasLoading())
            throw KeyspaceErrors.needsOneGroup("a load", "import the keys without their revisions");
        Permit permit = Permit.ofCall();
        Runnable create =
                () -> {
                    // Check that the name is free before choosing members for the partitions. An
                    // existing keyspace of this name might take up the members' remaining capacity.
                    // The client would then get the misleading error "no room" instead of "exists".
                    catalog.requireNoPartitions(keyspace.getName());
                    List<Route.InGroup> groups =
                            placement
                                    .newPartitions(
                                            count,
                                            placement.engine(request.getEngine()),
                                            request.getCopies())
                                    .stream()
                                    .map(route -> placement.aboveOldRevisions(route, 0))
                                    .toList();
                    propose(
                            permit,
                            keyspace,
                            new Command.CreatePartitionedKeyspace(
                                    creation(keyspace), depth, groups),
                            groups,
                            responses);
                };
        group.failures().requireFirstGroup();
        group.names().catchUp(responses, create);
    }

    private void propose(
            Permit permit,
            CreateKeyspaceRequest request,
            Command command,
            List<? extends Route> routes,
            StreamObserver<KeyspaceResponse> responses) {
        var counted = placement.reservations().reserve(request.getName(), routes, responses);
        Responses.checked(counted, () -> change(permit, command, request.getContext(), counted));
    }

    /**
     * Checks whether the request asks for a feature that requires the keyspace to have its own
     * consensus group. Returns the feature's name for an error message, or empty if there is no
     * such feature.
     */
    private static Optional<String> tenantFeature(CreateKeyspaceRequest request) {
        if (request.hasLoading()) return Optional.of("a load");
        return request.getLimits().getHistoryBytesMax() == 0
                ? Optional.empty()
                : Optional.of(HISTORY_LIMIT);
    }

    private static StatusRuntimeException needsOwnGroup(String feature) {
        return GrpcErrors.invalid(feature + " needs a consensus keyspace with a group of its own");
    }

    private Route withFloorAndLoadOf(CreateKeyspaceRequest request, Route.InGroup route) {
        if (!request.hasLoading()) return placement.aboveOldRevisions(route, 0);
        var load = request.getLoading();
        return placement
                .aboveOldRevisions(route, request.getRevisionFloor())
                .withLoad(
                        Optional.of(
                                new Route.InitialLoad(load.getSource(), load.getBaseRevision())));
    }

    private static void requireConsensus(CreateKeyspaceRequest request) {
        if (request.getReplication() == Replication.QUORUM)
            throw GrpcErrors.invalid("a quorum keyspace has no consensus group");
    }

    /**
     * Creates a keyspace that is leaderless or has its own consensus group. First makes a
     * linearizable read, so that this member knows the current cluster version. The version decides
     * which features are allowed, and a member that has just started might not know it yet.
     */
    private void createOutsideFirstGroup(
            CreateKeyspaceRequest request,
            Supplier<Route> route,
            StreamObserver<KeyspaceResponse> responses) {
        Permit permit = Permit.ofCall();
        Runnable create =
                () -> {
                    tenantFeature(request).ifPresent(versions::requireTenants);
                    var command = new Command.CreateRoutedKeyspace(creation(request), route.get());
                    propose(permit, request, command, List.of(command.route()), responses);
                };
        group.failures().requireFirstGroup();
        group.names().catchUp(responses, create);
    }

    private Command.CreateKeyspace creation(CreateKeyspaceRequest request) {
        group.failures().requireFirstGroup();
        var limits = request.getLimits();
        return new Command.CreateKeyspace(
                request.getName(),
                replication(request),
                new KeyspaceLimits(
                        limits.getKeysMax(),
                        limits.getBytesMax(),
                        limits.getValueBytesMax(),
                        limits.getHistoryBytesMax()));
    }

    private static Keyspace.Replication replication(CreateKeyspaceRequest request) {
        boolean describesRing = request.hasQuorum() || request.getReplicasCount() > 0;
        if (describesRing && request.getReplication() != Replication.QUORUM) {
            throw onlyForRings();
        }
        return switch (request.getReplication()) {
            case QUORUM -> Keyspace.Replication.QUORUM;
            case REPLICATION_UNSPECIFIED, CONSENSUS -> Keyspace.Replication.CONSENSUS;
            case UNRECOGNIZED ->
                    throw GrpcErrors.invalid(
                            "unknown replication " + request.getReplicationValue());
        };
    }

    @Override
    public void alter(AlterKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
        Permit permit = Permit.ofCall();
        IntConsumer alter =
                id -> {
                    if (request.hasHistoryBytesMax()) {
                        versions.requireTenants(HISTORY_LIMIT);
                        if (served.id().isFirst()) throw needsOwnGroup(HISTORY_LIMIT);
                    }
                    var limits = new Command.AlterKeyspace(id, limitsOf(request));
                    if (catalog.ringOf(id).isPresent())
                        alterRing(permit, limits, request, responses);
                    else if (RingRequests.altersRing(request)) throw onlyForRings();
                    else change(permit, limits, request.getContext(), responses);
                };
        resolveName(request.getName(), catalog::quorumKeyspace, responses, alter);
    }

    private static KeyspaceLimits.Alteration limitsOf(AlterKeyspaceRequest request) {
        OptionalLong unchanged = OptionalLong.empty();
        return new KeyspaceLimits.Alteration(
                request.hasKeysMax() ? OptionalLong.of(request.getKeysMax()) : unchanged,
                request.hasBytesMax() ? OptionalLong.of(request.getBytesMax()) : unchanged,
                request.hasValueBytesMax()
                        ? OptionalLong.of(request.getValueBytesMax())
                        : unchanged,
                request.hasHistoryBytesMax()
                        ? OptionalLong.of(request.getHistoryBytesMax())
                        : unchanged);
    }

    private static StatusRuntimeException onlyForRings() {
        return GrpcErrors.invalid("copies, R and W are only for quorum keyspaces");
    }

    /**
     * Alters a quorum (leaderless) keyspace. The change builds on the keyspace's current replicas
     * and settings, so these are first read linearizably.
     */
    private void alterRing(
            Permit permit,
            Command.AlterKeyspace limits,
            AlterKeyspaceRequest request,
            StreamObserver<KeyspaceResponse> responses) {
        Runnable alter =
                () -> {
                    versions.requireRingTypes("altering a quorum keyspace");
                    var command =
                            new Command.AlterRing(
                                    limits,
                                    placement.targetOf(
                                            request,
                                            catalog.ringOf(limits.keyspace())
                                                    .orElseThrow(KeyspaceErrors::deleted)));
                    change(permit, command, request.getContext(), responses);
                };
        group.names().catchUp(responses, alter);
    }

    @Override
    public void repair(
            RepairKeyspaceRequest request, StreamObserver<RepairKeyspaceResponse> responses) {
        String name = request.getName();
        Requests.check(Keyspaces.whyInvalidName(name));
        IntConsumer refuse =
                _ -> {
                    throw GrpcErrors.invalid(
                            "'%s' is no quorum keyspace: 'kvctl digest' compares its replicas"
                                    .formatted(name));
                };
        group.names().resolve(name, responses, refuse);
    }

    @Override
    public void delete(DeleteKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
        Permit permit = Permit.ofCall();
        var delayed = names.afterNameIsFree(responses);
        IntConsumer delete =
                id -> {
                    if (catalog.partitioned(request.getName()).isPresent())
                        partitions.delete(request.getName(), id, responses);
                    else
                        change(
                                permit,
                                new Command.DeleteKeyspace(id),
                                request.getContext(),
                                catalog.withoutMajority(request.getName())
                                        .map(keyspace -> describing(keyspace, delayed))
                                        .orElse(delayed));
                };
        resolveName(request.getName(), catalog::deletedByDirectory, responses, delete);
    }

    /**
     * Wraps {@code call} to replace the keyspace description in its response with {@code keyspace}.
     * The original description would wrongly show zero keys. It comes from the metadata group,
     * which does not count the keys that other consensus groups store.
     */
    private static StreamObserver<KeyspaceResponse> describing(
            io.quorate.v1.Keyspace keyspace, StreamObserver<KeyspaceResponse> call) {
        return Observers.of(
                response ->
                        Responses.send(call, response.toBuilder().setKeyspace(keyspace).build()),
                call::onError);
    }

    @Override
    public void recover(
            RecoverKeyspaceRequest request, StreamObserver<RecoverKeyspaceResponse> responses) {
        group.failures().requireFirstGroup();
        Requests.check(Keyspaces.whyInvalidName(request.getName()));
        served.requireLeader(group.failures());
        Runnable survey =
                () -> surveyor.survey(responses, result -> recover(request, result, responses));
        group.names().catchUp(responses, survey);
    }

    private void recover(
            RecoverKeyspaceRequest request,
            ClusterSurvey survey,
            StreamObserver<RecoverKeyspaceResponse> responses) {
        String name = request.getName();
        Optional<KeyspaceLocation> home = served.state().directory().named(name);
        if (home.filter(location -> groupRecovery.mayRecover(location, survey)).isPresent())
            groupRecovery.recover(home.get(), request.getAcceptDataLoss(), survey, responses);
        else if (home.flatMap(KeyspaceLocation::ring).isPresent())
            ringRecovery.recover(home.get(), request.getAcceptDataLoss(), survey, responses);
        else if (served.state().keyspaces().named(name).isEmpty())
            throw KeyspaceErrors.notFound(name);
        else
            throw GrpcErrors.invalid(
                    "'%s' is no quorum keyspace and is not placed, so it has nothing to recover"
                            .formatted(name));
    }

    /**
     * Looks up a keyspace's id by name, and passes the id to {@code then}.
     *
     * @param others a fallback lookup, used if this consensus group stores no keyspace of that name
     */
    private void resolveName(
            String name,
            Function<String, Optional<Keyspace>> others,
            StreamObserver<?> responses,
            IntConsumer then) {
        Requests.check(Keyspaces.whyInvalidName(name));
        group.names().with(others).resolve(name, responses, then);
    }

    private void change(
            Permit permit,
            Command command,
            RequestContext context,
            StreamObserver<KeyspaceResponse> responses) {
        Optional<SessionTokenState> session = group.headers().session(context);
        group.writes()
                .command(
                        permit,
                        command,
                        responses,
                        (done, at) -> changed(command, done, at, session));
    }

    private KeyspaceResponse changed(
            Command command,
            Outcome outcome,
            ReplicaPosition position,
            Optional<SessionTokenState> session) {
        if (!(outcome instanceof Outcome.OfKeyspace(long revision, Keyspace keyspace))) {
            throw new InvariantViolation("a keyspace's command came out as " + outcome);
        }
        var response =
                KeyspaceResponse.newBuilder()
                        .setHeader(group.headers().ofWrite(position, revision, session))
                        .setKeyspace(catalog.toWire(keyspace));
        if (command instanceof Command.CreateRoutedKeyspace(_, Route.InGroup route))
            route.load()
                    .map(load -> LoadProgress.atStart(load.source(), load.base()))
                    .map(LoadingService::toWire)
                    .ifPresent(response.getKeyspaceBuilder()::setLoading);
        return response.build();
    }

    @Override
    public void describe(
            DescribeKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
        ReadLevel level = currentLevel(request.getContext());
        String name = request.getName();
        Requests.check(Keyspaces.whyInvalidName(name));
        KeyspaceResolver.KeyspaceReader respond =
                (state, position, _) -> {
                    var response = KeyspaceResponse.newBuilder();
                    response.setHeader(level.header(group.headers(), position));
                    state.keyspaces()
                            .named(name)
                            .map(catalog::toWire)
                            .ifPresent(response::setKeyspace);
                    state.loading()
                            .map(LoadingService::toWire)
                            .ifPresent(load -> response.getKeyspaceBuilder().setLoading(load));
                    Responses.send(responses, response.build());
                };
        group.names().read(level::read, name, group.names().failureCallback(responses), respond);
    }

    @Override
    public void list(
            ListKeyspacesRequest request, StreamObserver<ListKeyspacesResponse> responses) {
        Permit permit = Permit.ofCall();
        group.failures().requireFirstGroup();
        ReadLevel level = currentLevel(request.getContext());
        KeyspaceResolver.KeyspaceReader respond =
                (_, position, _) -> {
                    var response = ListKeyspacesResponse.newBuilder();
                    response.setHeader(level.header(group.headers(), position));
                    response.addAllKeyspaces(catalog.keyspaces(permit.visibleKeyspaces()));
                    Responses.send(responses, response.build());
                };
        FailureCallback caller = group.names().failureCallback(responses);
        group.names().read(level::read, Keyspaces.DEFAULT_NAME, caller, respond);
    }

    private ReadLevel currentLevel(RequestContext context) {
        ReadLevel level = ReadLevel.of(context, group.headers());
        if (level instanceof ReadLevel.AtRevision) {
            throw GrpcErrors.invalid("keyspaces cannot be read at a past revision");
        }
        return level;
    }
}
