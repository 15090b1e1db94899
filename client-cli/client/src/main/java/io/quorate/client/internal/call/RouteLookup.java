package io.quorate.client.internal.call;

import io.grpc.ClientCall;
import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Floors;
import io.quorate.client.core.Input;
import io.quorate.client.core.Reason;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.KeyspaceResponse;
import io.quorate.v1.KeyspaceRoute;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.RequestContext;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds a keyspace's group. It asks group 1, which lists all keyspaces, to describe the keyspace.
 * Either the response or a redirect names the group. The first few attempts are linearizable, even
 * if the caller chose a weaker consistency level. Otherwise a partitioned member might report a
 * keyspace that has since been deleted.
 */
final class RouteLookup extends Call<DescribeKeyspaceRequest, KeyspaceResponse> {

    private final Consumer<Integer> found;
    private final Consumer<Failure> failed;
    private final long beganNanos = System.nanoTime();
    private int attempts;
    private KeyspaceResponse response = KeyspaceResponse.getDefaultInstance();
    private Optional<KeyspaceRoute> elsewhere = Optional.empty();

    RouteLookup(
            GroupHandle first,
            String keyspace,
            ConsistencyLevel level,
            long deadlineNanos,
            Consumer<Integer> found,
            Consumer<Failure> failed) {
        super(
                first,
                KeyspacesGrpc.getDescribeMethod(),
                DescribeKeyspaceRequest.newBuilder()
                        .setName(keyspace)
                        .setContext(RequestContext.newBuilder().setLevel(level))
                        .build(),
                new CallMachine(first.routing, CallKind.LINEARIZABLE_READ, deadlineNanos));
        this.found = found;
        this.failed = failed;
        asBackground();
    }

    @Override
    protected DescribeKeyspaceRequest request() {
        boolean searchesOn =
                ++attempts <= RouteCheck.RESPONSES_MAX
                        && System.nanoTime() - beganNanos < RouteCheck.SEARCH_NANOS;
        if (!searchesOn) return super.request();
        var confirmed = RequestContext.newBuilder().setLevel(ConsistencyLevel.LINEARIZABLE);
        return super.request().toBuilder().setContext(confirmed).build();
    }

    @Override
    protected void begun(ClientCall<DescribeKeyspaceRequest, KeyspaceResponse> newAttempt) {
        response = KeyspaceResponse.getDefaultInstance();
    }

    @Override
    public void onMessage(KeyspaceResponse message) {
        response = message;
    }

    @Override
    void routed(KeyspaceRoute route) {
        elsewhere = Optional.of(route);
    }

    @Override
    protected Input ended() {
        if (!response.hasHeader()) return UnaryCall.NO_RESPONSE;
        core.routing.met(response.getHeader().getClusterId());
        return new Input.Answered(response.getHeader().getNode());
    }

    @Override
    protected void succeeded() {
        found.accept(core.routes.groupOf(Routes.routeOf(response.getKeyspace())));
    }

    /**
     * Two kinds of error still reveal the keyspace's group. A redirect names that group.
     * UNSUPPORTED comes from an old server, which keeps all keyspaces in group 1.
     */
    @Override
    protected void failed(Failure why) {
        if (elsewhere.isPresent()) found.accept(core.routes.groupOf(elsewhere.get()));
        else if (why.reason() == Reason.UNSUPPORTED) found.accept(Floors.FIRST_GROUP);
        else failed.accept(why);
    }
}
