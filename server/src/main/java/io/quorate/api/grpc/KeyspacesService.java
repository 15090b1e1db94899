package io.quorate.api.grpc;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.ReadLevel;
import io.quorate.api.group.WriteSubmitter;
import io.quorate.api.ring.RingRequests;
import io.quorate.auth.Permit;
import io.quorate.call.FailureCallback;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.Requests;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.SessionTokenState;
import io.quorate.core.InvariantViolation;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Route;
import io.quorate.core.engine.Members;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Responses;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.CreateKeyspaceInNewGroupRequest;
import io.quorate.v1.CreateKeyspaceRequest;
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

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.IntConsumer;

/** Creates, describes, alters and deletes keyspaces. */
final class KeyspacesService extends KeyspacesGrpc.KeyspacesImplBase {

    private final WriteSubmitter writes;
    private final ResponseHeaders headers;
    private final GrpcErrors failures;
    private final KeyspaceResolver names;
    private final KeyspacePlacement placement;
    private final RingRecovery recovery;

    KeyspacesService(GroupContext context, KeyspacePlacement placement, RingRecovery recovery) {
        this.recovery = recovery;
        this.writes = context.writes();
        this.headers = context.headers();
        this.failures = context.failures();
        this.names = context.names();
        this.placement = placement;
    }

    @Override
    public void create(CreateKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
        Permit permit = Permit.ofCall();
        if (request.getReplication() == Replication.QUORUM) {
            createOutsideFirstGroup(
                    request,
                    members ->
                            RingRequests.newRoute(
                                    request,
                                    members,
                                    placement.zones(),
                                    placement::requireRingTypes),
                    responses);
            return;
        }
        Responses.checked(
                responses,
                () -> change(permit, creation(request), request.getContext(), responses));
    }

    @Override
    public void createInNewGroup(
            CreateKeyspaceInNewGroupRequest request, StreamObserver<KeyspaceResponse> responses) {
        if (request.getKeyspace().getReplication() == Replication.QUORUM) {
            Responses.fail(
                    responses, GrpcErrors.invalid("a quorum keyspace has no consensus group"));
            return;
        }
        createOutsideFirstGroup(
                request.getKeyspace(),
                members -> new Route.InGroup(placement.engine(request.getEngine()), members),
                responses);
    }

    /**
     * Creates a keyspace in its own group or ring. Does a linearizable read first, because a member
     * that has just started may not know the cluster's version yet.
     */
    private void createOutsideFirstGroup(
            CreateKeyspaceRequest request,
            Function<Members, Route> routeOf,
            StreamObserver<KeyspaceResponse> responses) {
        Permit permit = Permit.ofCall();
        Runnable create =
                () -> {
                    var command =
                            new Command.CreateRoutedKeyspace(
                                    creation(request), routeOf.apply(placement.placementMembers()));
                    var counted = placement.reserveCapacity(request.getName(), responses);
                    Responses.checked(
                            counted, () -> change(permit, command, request.getContext(), counted));
                };
        Responses.checked(
                responses,
                () -> {
                    failures.requireFirstGroup();
                    names.confirm(
                            Keyspaces.DEFAULT_NAME,
                            FailureCallback.of(responses, failures),
                            _ -> Responses.checked(responses, create));
                });
    }

    private Command.CreateKeyspace creation(CreateKeyspaceRequest request) {
        failures.requireFirstGroup();
        var limits = request.getLimits();
        return new Command.CreateKeyspace(
                request.getName(),
                replication(request),
                new KeyspaceLimits(
                        limits.getKeysMax(), limits.getBytesMax(), limits.getValueBytesMax()));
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
        var limits =
                new KeyspaceLimits.Alteration(
                        request.hasKeysMax()
                                ? OptionalLong.of(request.getKeysMax())
                                : OptionalLong.empty(),
                        request.hasBytesMax()
                                ? OptionalLong.of(request.getBytesMax())
                                : OptionalLong.empty(),
                        request.hasValueBytesMax()
                                ? OptionalLong.of(request.getValueBytesMax())
                                : OptionalLong.empty());
        resolveName(
                names.with(placement::quorumKeyspace),
                request.getName(),
                responses,
                id -> {
                    var alter = new Command.AlterKeyspace(id, limits);
                    if (placement.ringOf(id).isPresent())
                        alterRing(permit, alter, request, responses);
                    else if (RingRequests.altersRing(request)) throw onlyForRings();
                    else change(permit, alter, request.getContext(), responses);
                });
    }

    private static StatusRuntimeException onlyForRings() {
        return GrpcErrors.invalid("copies, R and W are only for quorum keyspaces");
    }

    /**
     * Alters a quorum keyspace. Does a linearizable read first, because the new configuration is
     * computed from the current ring.
     */
    private void alterRing(
            Permit permit,
            Command.AlterKeyspace limits,
            AlterKeyspaceRequest request,
            StreamObserver<KeyspaceResponse> responses) {
        Runnable alter =
                () -> {
                    placement.requireRingTypes("altering a quorum keyspace");
                    Ring ring =
                            placement
                                    .ringOf(limits.keyspace())
                                    .orElseThrow(KeyspaceErrors::deleted);
                    Optional<Ring.Target> target =
                            RingRequests.altersRing(request)
                                    ? Optional.of(
                                            RingRequests.target(
                                                    request,
                                                    ring,
                                                    placement::placementMembers,
                                                    placement.zones(),
                                                    placement::isUp))
                                    : Optional.empty();
                    change(
                            permit,
                            new Command.AlterRing(limits, target),
                            request.getContext(),
                            responses);
                };
        names.confirm(
                Keyspaces.DEFAULT_NAME,
                FailureCallback.of(responses, failures),
                _ -> Responses.checked(responses, alter));
    }

    @Override
    public void repair(
            RepairKeyspaceRequest request, StreamObserver<RepairKeyspaceResponse> responses) {
        resolveName(
                names,
                request.getName(),
                responses,
                _ -> {
                    throw GrpcErrors.invalid(
                            "'"
                                    + request.getName()
                                    + "' is no quorum keyspace:"
                                    + " 'kvctl digest' compares its replicas");
                });
    }

    @Override
    public void delete(DeleteKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
        Permit permit = Permit.ofCall();
        resolveName(
                names.with(placement::quorumKeyspace),
                request.getName(),
                responses,
                id ->
                        change(
                                permit,
                                new Command.DeleteKeyspace(id),
                                request.getContext(),
                                placement.afterNameIsFree(responses)));
    }

    @Override
    public void recover(
            RecoverKeyspaceRequest request, StreamObserver<RecoverKeyspaceResponse> responses) {
        Responses.checked(responses, () -> recovery.recover(request, responses));
    }

    private static void resolveName(
            KeyspaceResolver names, String name, StreamObserver<?> responses, IntConsumer then) {
        Responses.checked(
                responses,
                () -> {
                    Requests.check(Keyspaces.whyInvalidName(name));
                    names.resolve(name, responses, then);
                });
    }

    private void change(
            Permit permit,
            Command command,
            RequestContext context,
            StreamObserver<KeyspaceResponse> responses) {
        Optional<SessionTokenState> session = headers.session(context);
        writes.command(
                permit,
                command,
                responses,
                (outcome, position) -> changed(outcome, position, session));
    }

    private KeyspaceResponse changed(
            Outcome outcome, ReplicaPosition position, Optional<SessionTokenState> session) {
        if (!(outcome instanceof Outcome.OfKeyspace(long revision, Keyspace keyspace))) {
            throw new InvariantViolation("a keyspace's command came out as " + outcome);
        }
        return KeyspaceResponse.newBuilder()
                .setHeader(headers.ofWrite(position, revision, session))
                .setKeyspace(placement.toWire(keyspace))
                .build();
    }

    @Override
    public void describe(
            DescribeKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
        Responses.checked(
                responses,
                () -> {
                    ReadLevel level = currentLevel(request.getContext());
                    Requests.check(Keyspaces.whyInvalidName(request.getName()));
                    names.read(
                            level::read,
                            request.getName(),
                            FailureCallback.of(responses, failures),
                            (state, position, _) -> {
                                var response =
                                        KeyspaceResponse.newBuilder()
                                                .setHeader(level.header(headers, position));
                                state.keyspaces()
                                        .named(request.getName())
                                        .ifPresent(
                                                found ->
                                                        response.setKeyspace(
                                                                placement.toWire(found)));
                                Responses.send(responses, response.build());
                            });
                });
    }

    @Override
    public void list(
            ListKeyspacesRequest request, StreamObserver<ListKeyspacesResponse> responses) {
        Permit permit = Permit.ofCall();
        Responses.checked(
                responses,
                () -> {
                    failures.requireFirstGroup();
                    ReadLevel level = currentLevel(request.getContext());
                    names.read(
                            level::read,
                            Keyspaces.DEFAULT_NAME,
                            FailureCallback.of(responses, failures),
                            (_, position, _) -> {
                                var response =
                                        ListKeyspacesResponse.newBuilder()
                                                .setHeader(level.header(headers, position));
                                placement.keyspaces().stream()
                                        .filter(keyspace -> permit.sees(keyspace.id()))
                                        .map(placement::toWire)
                                        .forEach(response::addKeyspaces);
                                Responses.send(responses, response.build());
                            });
                });
    }

    private ReadLevel currentLevel(RequestContext context) {
        ReadLevel level = ReadLevel.of(context, headers);
        if (level instanceof ReadLevel.AtRevision) {
            throw GrpcErrors.invalid("keyspaces cannot be read at a past revision");
        }
        return level;
    }
}
