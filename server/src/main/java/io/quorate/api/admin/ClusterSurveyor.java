package io.quorate.api.admin;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.quorate.api.forward.ForwardingChannels;
import io.quorate.auth.Permit;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Observers;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.replica.api.Failure;
import io.quorate.transport.Responses;
import io.quorate.v1.GroupsGrpc;
import io.quorate.v1.ListGroupsRequest;
import io.quorate.v1.ListGroupsResponse;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Takes a {@link ClusterSurvey} by polling this node and its peers at their peer ports, so that a
 * client needs to reach only one member. Runs on the event loop.
 */
final class ClusterSurveyor {

    /** The timeout for a peer's response. A peer that takes longer counts as down. */
    private static final long RESPONSE_MILLIS_MAX = 2_000;

    /**
     * How long a survey waits for lagging members to apply the log entries that were committed when
     * the survey began.
     */
    private static final long CATCH_UP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final long ROUND_MILLIS = 100;

    /**
     * The limit on concurrent surveys. It is low because each survey polls every peer, and only
     * operators' commands need surveys.
     */
    private static final int OPEN_MAX = 8;

    private final ServiceContext node;
    private final ForwardingChannels channels;
    private final GroupsService localService;
    private final GrpcErrors failures;
    private int open;

    ClusterSurveyor(ServiceContext node, ForwardingChannels channels, GrpcErrors failures) {
        this.node = node;
        this.channels = channels;
        this.localService = new GroupsService(node.links(), node.localGroups());
        this.failures = failures;
    }

    /**
     * Polls this node and its peers, and passes the resulting survey to {@code then}. Throws a gRPC
     * error if too many surveys are in progress.
     *
     * @param then not run if the client has canceled the call. If it throws a gRPC error, the call
     *     fails with that error
     */
    void survey(StreamObserver<?> call, Consumer<ClusterSurvey> then) {
        if (open >= OPEN_MAX) throw failures.of(new Failure.Overloaded("checks of the members"));
        open++;
        long endNanos = System.nanoTime() + CATCH_UP_NANOS_MAX;
        Consumer<ClusterSurvey> end =
                survey -> {
                    open--;
                    if (!Responses.isCancelled(call))
                        Responses.checked(call, () -> then.accept(survey));
                };
        round(
                node.links().up(),
                first -> awaitCatchUp(new ClusterSurvey(first, older()), endNanos, end));
    }

    private void awaitCatchUp(ClusterSurvey survey, long endNanos, Consumer<ClusterSurvey> end) {
        SortedSet<NodeId> lagging = survey.lagging();
        if (lagging.isEmpty() || System.nanoTime() - endNanos > 0) {
            end.accept(survey);
            return;
        }
        Runnable again =
                () ->
                        round(
                                lagging,
                                responses -> {
                                    survey.update(lagging, responses);
                                    awaitCatchUp(survey, endNanos, end);
                                });
        var _ = node.loop().schedule(again, ROUND_MILLIS, TimeUnit.MILLISECONDS);
    }

    private Set<NodeId> older() {
        var peers = node.links().directory();
        var older = new TreeSet<>(node.links().reachable().keySet());
        older.removeIf(peer -> peers.clusterVersion(peer) >= ClusterVersion.WITH_REPAIRS);
        return older;
    }

    /**
     * Asks each of {@code nodes} for the status of its groups, and passes the responses to {@code
     * then}. Ignores a response if its sender is not the node expected at that address.
     */
    private void round(Set<NodeId> nodes, Consumer<Map<NodeId, ListGroupsResponse>> then) {
        Map<NodeId, ListGroupsResponse> responses = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (var peer : node.links().reachable().entrySet()) {
            NodeId id = peer.getKey();
            Consumer<ListGroupsResponse> keep =
                    response -> {
                        if (response.getHeader().getNode().equals(id.name()))
                            responses.put(id, response);
                    };
            if (nodes.contains(id)) calls.add(request(id, peer.getValue()).thenAccept(keep));
        }
        NodeId self = node.links().self().node();
        if (nodes.contains(self)) responses.put(self, localService.list(Permit.NODE));
        var all = CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
        var _ = all.whenComplete((_, _) -> node.loop().execute(() -> then.accept(responses)));
    }

    private CompletableFuture<ListGroupsResponse> request(NodeId peer, String address) {
        var result = new CompletableFuture<ListGroupsResponse>();
        StreamObserver<ListGroupsResponse> observer =
                Observers.of(
                        result::complete,
                        result::completeExceptionally,
                        () -> result.cancel(false));
        var stub =
                GroupsGrpc.newStub(channels.channelTo(peer, address).orElseThrow())
                        .withDeadlineAfter(RESPONSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
        // Do not inherit the caller's deadline: a short one would make the peer seem down.
        Context.ROOT.run(() -> stub.list(ListGroupsRequest.getDefaultInstance(), observer));
        return result;
    }
}
