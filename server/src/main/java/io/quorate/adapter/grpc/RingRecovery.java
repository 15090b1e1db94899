package io.quorate.adapter.grpc;

import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.access.KeyspaceNames;
import io.quorate.adapter.grpc.call.Asker;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.call.KeyspaceFailures;
import io.quorate.adapter.grpc.call.Requests;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.directory.Home;
import io.quorate.replica.Arrival;
import io.quorate.replica.Failure;
import io.quorate.replica.Standing;
import io.quorate.replica.WriteAnswer;
import io.quorate.v1.RecoverKeyspaceRequest;
import io.quorate.v1.RecoverKeyspaceResponse;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Recovers a ring at an operator's request, by abandoning its leaving replicas that do not respond. No replica may decide that by itself. On
 * the loop.
 */
final class RingRecovery {

    private final ServedGroup first;
    private final KeyspaceNames names;
    private final Surveyor surveyor;
    private final Headers headers;
    private final Failures failures;

    RingRecovery(
            ServedGroup first,
            KeyspaceNames names,
            Surveyor surveyor,
            Headers headers,
            Failures failures) {
        this.first = first;
        this.names = names;
        this.surveyor = surveyor;
        this.headers = headers;
        this.failures = failures;
    }

    /** Reads first, so that the directory is current. Throws the call's status. */
    void recover(RecoverKeyspaceRequest request, StreamObserver<RecoverKeyspaceResponse> call) {
        failures.requireFirstGroup();
        Requests.check(Keyspaces.whyInvalidName(request.getName()));
        if (!first.bearings().leads())
            throw failures.of(new Failure.NotLeader(first.bearings().leader()));
        Runnable survey =
                () -> surveyor.survey(call, it -> recover(request, it.responders(), call));
        names.confirm(
                Keyspaces.DEFAULT_NAME,
                Asker.of(call, failures),
                _ -> Answers.checked(call, survey));
    }

    private void recover(
            RecoverKeyspaceRequest request,
            Set<NodeId> up,
            StreamObserver<RecoverKeyspaceResponse> call) {
        Home home = homeOf(request.getName());
        Ring ring = home.ring().orElseThrow();
        List<NodeId> silent = absent(ring.at(Ring.Stage.LEAVING), up);
        var response =
                RecoverKeyspaceResponse.newBuilder()
                        .addAllGivenUp(GroupsService.names(silent))
                        .addAllRemaining(
                                GroupsService.names(
                                        ring.holders().stream().filter(up::contains).toList()))
                        .addAllAwaited(GroupsService.names(absent(ring.replicas(), up)));
        giveUp(home, request.getAcceptDataLoss() ? silent : List.of(), response, call);
    }

    private static List<NodeId> absent(List<NodeId> nodes, Set<NodeId> up) {
        return nodes.stream().filter(node -> !up.contains(node)).toList();
    }

    private Home homeOf(String name) {
        Optional<Home> home = first.state().directory().named(name);
        if (home.flatMap(Home::ring).isPresent()) return home.orElseThrow();
        if (first.state().keyspaces().named(name).isEmpty()) throw KeyspaceFailures.noSuch(name);
        throw Failures.invalid(
                "'" + name + "' is no quorum keyspace, so it has no ring to recover");
    }

    private void giveUp(
            Home home,
            List<NodeId> leavers,
            RecoverKeyspaceResponse.Builder response,
            StreamObserver<RecoverKeyspaceResponse> call) {
        if (leavers.isEmpty()) {
            Standing standing = Standing.of(first.bearings().round(), first.state());
            Answers.send(call, response.setHeader(headers.ofChange(standing)).build());
            return;
        }
        int seat = home.ring().orElseThrow().seatOf(leavers.getFirst()).orElseThrow();
        var command = new Command.ChangeRing(home.group(), new RingChange.Left(seat));
        var next =
                new WriteAnswer() {
                    @Override
                    public void done(Outcome outcome, Standing standing) {
                        giveUp(home, leavers.subList(1, leavers.size()), response, call);
                    }

                    @Override
                    public void failed(Failure failure) {
                        boolean isFirst = leavers.size() == response.getGivenUpCount();
                        var partly = new Failure.OutcomeUnknown("only some replicas are given up");
                        Answers.fail(call, failures.of(isFirst ? failure : partly));
                    }
                };
        first.arrivals().post(new Arrival.Write(CommandCodec.encode(command), next));
    }
}
