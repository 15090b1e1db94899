package io.quorate.adapter.grpc;

import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.access.KeyspaceNames;
import io.quorate.adapter.grpc.access.ReadLevel;
import io.quorate.adapter.grpc.access.Writes;
import io.quorate.adapter.grpc.call.Asker;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.call.Requests;
import io.quorate.adapter.grpc.call.Token;
import io.quorate.adapter.grpc.dynamo.RingKeyspaces;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Route;
import io.quorate.core.engine.Members;
import io.quorate.replica.Standing;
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
import io.quorate.v1.Replication;
import io.quorate.v1.RequestContext;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.IntConsumer;

/** Creates, describes, alters and deletes keyspaces. */
final class KeyspacesService extends KeyspacesGrpc.KeyspacesImplBase {

    private final Writes writes;
    private final Headers headers;
    private final Failures failures;
    private final KeyspaceNames names;
    private final Homes homes;
    private final RingRecovery recovery;

    KeyspacesService(
            Writes writes,
            Headers headers,
            Failures failures,
            KeyspaceNames names,
            Homes homes,
            RingRecovery recovery) {
        this.recovery = recovery;
        this.writes = writes;
        this.headers = headers;
        this.failures = failures;
        this.names = names;
        this.homes = homes;
    }

    @Override
    public void create(CreateKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
        if (request.getReplication() == Replication.QUORUM) {
            createHome(
                    request,
                    members -> RingKeyspaces.found(request, members, homes.zones()),
                    responses);
            return;
        }
        Answers.checked(
                responses, () -> change(creation(request), request.getContext(), responses));
    }

    @Override
    public void createInNewGroup(
            CreateKeyspaceInNewGroupRequest request, StreamObserver<KeyspaceResponse> responses) {
        if (request.getKeyspace().getReplication() == Replication.QUORUM) {
            Answers.fail(responses, Failures.invalid("a quorum keyspace has no consensus group"));
            return;
        }
        createHome(
                request.getKeyspace(),
                members -> new Route.InGroup(homes.engine(request.getEngine()), members),
                responses);
    }

    /**
     * Reads first, because a member that has just started may not know the cluster's version yet.
     */
    private void createHome(
            CreateKeyspaceRequest request,
            Function<Members, Route> placing,
            StreamObserver<KeyspaceResponse> responses) {
        Runnable create =
                () -> {
                    var command =
                            new Command.CreateHome(
                                    creation(request), placing.apply(homes.ground()));
                    var counted = homes.withRoom(request.getName(), responses);
                    Answers.checked(counted, () -> change(command, request.getContext(), counted));
                };
        Answers.checked(
                responses,
                () -> {
                    failures.requireFirstGroup();
                    names.confirm(
                            Keyspaces.DEFAULT_NAME,
                            Asker.of(responses, failures),
                            _ -> Answers.checked(responses, create));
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
        if (request.hasQuorum() && request.getReplication() != Replication.QUORUM) {
            throw Failures.invalid("copies, R and W are only for quorum keyspaces");
        }
        return switch (request.getReplication()) {
            case QUORUM -> Keyspace.Replication.QUORUM;
            case REPLICATION_UNSPECIFIED, CONSENSUS -> Keyspace.Replication.CONSENSUS;
            case UNRECOGNIZED ->
                    throw Failures.invalid("unknown replication " + request.getReplicationValue());
        };
    }

    @Override
    public void alter(AlterKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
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
        named(
                names,
                request.getName(),
                responses,
                id ->
                        change(
                                new Command.AlterKeyspace(id, limits),
                                request.getContext(),
                                responses));
    }

    @Override
    public void delete(DeleteKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
        named(
                names.with(homes::onRing),
                request.getName(),
                responses,
                id ->
                        change(
                                new Command.DeleteKeyspace(id),
                                request.getContext(),
                                homes.onceFree(responses)));
    }

    @Override
    public void recover(
            RecoverKeyspaceRequest request, StreamObserver<RecoverKeyspaceResponse> responses) {
        Answers.checked(responses, () -> recovery.recover(request, responses));
    }

    private static void named(
            KeyspaceNames names,
            String name,
            StreamObserver<KeyspaceResponse> responses,
            IntConsumer then) {
        Answers.checked(
                responses,
                () -> {
                    Requests.check(Keyspaces.whyInvalidName(name));
                    names.resolve(name, responses, then);
                });
    }

    private void change(
            Command command, RequestContext context, StreamObserver<KeyspaceResponse> responses) {
        Optional<Token> session = headers.session(context);
        writes.command(
                command, responses, (outcome, standing) -> changed(outcome, standing, session));
    }

    private KeyspaceResponse changed(Outcome outcome, Standing standing, Optional<Token> session) {
        if (!(outcome instanceof Outcome.OfKeyspace(long revision, Keyspace keyspace))) {
            throw new InvariantViolation("a keyspace's command came out as " + outcome);
        }
        return KeyspaceResponse.newBuilder()
                .setHeader(headers.ofWrite(standing, revision, session))
                .setKeyspace(homes.described(keyspace))
                .build();
    }

    @Override
    public void describe(
            DescribeKeyspaceRequest request, StreamObserver<KeyspaceResponse> responses) {
        Answers.checked(
                responses,
                () -> {
                    ReadLevel level = now(request.getContext());
                    Requests.check(Keyspaces.whyInvalidName(request.getName()));
                    names.read(
                            level::read,
                            request.getName(),
                            Asker.of(responses, failures),
                            (state, standing, _) -> {
                                var response =
                                        KeyspaceResponse.newBuilder()
                                                .setHeader(level.header(headers, standing));
                                state.keyspaces()
                                        .named(request.getName())
                                        .ifPresent(
                                                found ->
                                                        response.setKeyspace(
                                                                homes.described(found)));
                                Answers.send(responses, response.build());
                            });
                });
    }

    @Override
    public void list(
            ListKeyspacesRequest request, StreamObserver<ListKeyspacesResponse> responses) {
        Answers.checked(
                responses,
                () -> {
                    failures.requireFirstGroup();
                    ReadLevel level = now(request.getContext());
                    names.read(
                            level::read,
                            Keyspaces.DEFAULT_NAME,
                            Asker.of(responses, failures),
                            (_, standing, _) -> {
                                var response =
                                        ListKeyspacesResponse.newBuilder()
                                                .setHeader(level.header(headers, standing));
                                homes.keyspaces().stream()
                                        .map(homes::described)
                                        .forEach(response::addKeyspaces);
                                Answers.send(responses, response.build());
                            });
                });
    }

    private ReadLevel now(RequestContext context) {
        ReadLevel level = ReadLevel.of(context, headers);
        if (level instanceof ReadLevel.AtRevision) {
            throw Failures.invalid("keyspaces cannot be read at a past revision");
        }
        return level;
    }
}
