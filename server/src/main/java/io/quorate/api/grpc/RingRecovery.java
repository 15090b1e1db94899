package io.quorate.api.grpc;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.Requests;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.transport.Responses;
import io.quorate.v1.RecoverKeyspaceRequest;
import io.quorate.v1.RecoverKeyspaceResponse;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Recovers a quorum keyspace that is stuck waiting for removed replicas to hand over their keys.
 * Recovery makes the keyspace give up on the replicas that do not respond. Only an operator may
 * request it; a replica never starts it. A placed keyspace goes to {@link GroupRecovery}. Runs on
 * the event loop.
 */
record RingRecovery(
        GroupContext context, ServedGroup first, ClusterSurveyor surveyor, GroupRecovery groups) {

    /**
     * Recovers a quorum keyspace's replica set. First refreshes this node's list of keyspaces with
     * a linearizable read. Throws a gRPC error if the request is invalid or this node does not
     * lead.
     */
    void recover(RecoverKeyspaceRequest request, StreamObserver<RecoverKeyspaceResponse> call) {
        context.failures().requireFirstGroup();
        Requests.check(Keyspaces.whyInvalidName(request.getName()));
        first.requireLeader(context.failures());
        Runnable survey =
                () -> surveyor.survey(call, it -> recover(request, it.responders(), call));
        context.names().catchUp(call, survey);
    }

    private void recover(
            RecoverKeyspaceRequest request,
            Set<NodeId> up,
            StreamObserver<RecoverKeyspaceResponse> call) {
        KeyspaceLocation home = locationOf(request.getName());
        if (home.placed().isPresent()) {
            groups.recover(home, request.getAcceptDataLoss(), up, call);
            return;
        }
        Ring ring = home.ring().orElseThrow();
        List<NodeId> silent = absent(ring.at(Ring.Stage.LEAVING), up);
        List<NodeId> remaining = ring.holders().stream().filter(up::contains).toList();
        var response =
                RecoverKeyspaceResponse.newBuilder()
                        .addAllGivenUp(GroupsService.names(silent))
                        .addAllRemaining(GroupsService.names(remaining))
                        .addAllAwaited(GroupsService.names(absent(ring.replicas(), up)));
        List<NodeId> leavers = request.getAcceptDataLoss() ? silent : List.of();
        if (leavers.isEmpty() || first.state().clusterVersion() < ClusterVersion.WITH_HISTORY_IDS) {
            abandon(home, leavers, response, call);
            return;
        }
        var next =
                new WriteCallback() {
                    @Override
                    public void done(Outcome outcome, ReplicaPosition position) {
                        abandon(home, leavers, response, call);
                    }

                    @Override
                    public void failed(Failure failure) {
                        Responses.fail(call, context.failures().of(failure));
                    }
                };
        first.mailbox()
                .post(
                        new ReplicaInput.Write(
                                CommandCodec.encode(new Command.BeginHistory()), next));
    }

    private static List<NodeId> absent(List<NodeId> nodes, Set<NodeId> up) {
        return nodes.stream().filter(node -> !up.contains(node)).toList();
    }

    private KeyspaceLocation locationOf(String name) {
        Optional<KeyspaceLocation> home = first.state().directory().named(name);
        if (home.filter(its -> its.ring().isPresent() || its.placed().isPresent()).isPresent())
            return home.orElseThrow();
        if (first.state().keyspaces().named(name).isEmpty()) throw KeyspaceErrors.notFound(name);
        throw GrpcErrors.invalid(
                "'"
                        + name
                        + "' is no quorum keyspace and is not placed, so it has"
                        + " nothing to recover");
    }

    private void abandon(
            KeyspaceLocation home,
            List<NodeId> leavers,
            RecoverKeyspaceResponse.Builder response,
            StreamObserver<RecoverKeyspaceResponse> call) {
        if (leavers.isEmpty()) {
            response.setHeader(context.headers().ofChange(first.position()));
            Responses.send(call, response.build());
            return;
        }
        int seat = home.ring().orElseThrow().seatOf(leavers.getFirst()).orElseThrow();
        var command = new Command.ChangeRing(home.group(), new RingChange.Left(seat));
        var next =
                new WriteCallback() {
                    @Override
                    public void done(Outcome outcome, ReplicaPosition position) {
                        abandon(home, leavers.subList(1, leavers.size()), response, call);
                    }

                    @Override
                    public void failed(Failure failure) {
                        boolean isFirst = leavers.size() == response.getGivenUpCount();
                        var partly = new Failure.OutcomeUnknown("only some replicas are given up");
                        Responses.fail(call, context.failures().of(isFirst ? failure : partly));
                    }
                };
        first.mailbox().post(new ReplicaInput.Write(CommandCodec.encode(command), next));
    }
}
