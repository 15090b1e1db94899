package io.quorate.client.internal.call;

import io.grpc.Context;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Routing;
import io.quorate.client.internal.Log;
import io.quorate.client.internal.loop.ClientLoop;
import io.quorate.client.internal.loop.TimerWheel;
import io.quorate.client.internal.net.ClientSettings;
import io.quorate.client.internal.net.Links;
import io.quorate.client.internal.net.PlainTextGuard;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * What the calls of one client share: the event loop, the connections, the routes to the groups and
 * the credential. The loop owns the parts that are not marked as thread-safe.
 */
public final class ClientContext {

    public final ClientSettings settings;
    public final ClientLoop loop;
    public final Links links;

    /** The routing state of group 1. All other groups share its endpoints. */
    public final Routing routing;

    public final Routes routes;
    public final Authenticator authenticator;
    public final Set<LoopTask> watches = new LinkedHashSet<>();

    /** The streams of the pipelines that users have opened. */
    public final Set<PipelineStreams> pipelines = new LinkedHashSet<>();

    final MemberLinks memberLinks = new MemberLinks(this);
    private final MemberDiscovery discovery = new MemberDiscovery(this);
    private int outstanding;
    private volatile boolean closed;

    /** {@code token}, if present, is the auth token of another client with the same password. */
    public ClientContext(ClientSettings settings, Optional<Authenticator.Bearer> token) {
        Optional<String> exposed = settings.exposedEndpoint();
        if (settings.login().isPresent() && exposed.isPresent())
            throw new IllegalArgumentException(exposed.get() + ": " + PlainTextGuard.RULE);
        this.settings = settings;
        var random = new SplittableRandom(System.nanoTime());
        routing = new Routing(settings.addresses(), random, ClientContext::leaderChanged);
        if (settings.login().flatMap(ClientSettings.Login::user).isPresent()) routing.useTokens();
        authenticator = new Authenticator(this, settings.login(), token);
        routes = new Routes(this, routing);
        loop = new ClientLoop(settings.ioHandler(), settings.executor());
        links = new Links(settings, loop, routing);
    }

    private static void leaderChanged(LeaderHint leader) {
        Log.info("The cluster has a new leader: {} at {}", leader.node(), leader.address());
    }

    /**
     * The calling thread's gRPC context, which interceptors see in every attempt of a call. It
     * keeps only the values, not the caller's deadline or cancellation. Thread-safe.
     */
    Context callerContext() {
        return settings.interceptors().isEmpty() ? Context.ROOT : Context.current().fork();
    }

    /** Whether {@link #close} was called. Thread-safe. */
    public boolean isClosed() {
        return closed;
    }

    /** Admits one more outstanding call, unless the client is overloaded. */
    public boolean tryAdmit() {
        if (outstanding == settings.outstandingMax()) return false;
        outstanding++;
        markUsed();
        return true;
    }

    /** Marks the client as in use. Only a client in use looks for members' new addresses. */
    public void markUsed() {
        discovery.markUsed();
    }

    /** Whether any admitted call is still outstanding. */
    public boolean hasCalls() {
        return outstanding > 0;
    }

    /** Frees the slot of an admitted call that has ended. */
    public void callEnded() {
        outstanding--;
    }

    /** Whether to batch the next call on a shared stream, given the number of outstanding calls. */
    public boolean isBatchingWorthwhile() {
        return settings.isBatchingWorthwhile().test(outstanding);
    }

    /** Cancels a task on the event loop, unless the client is closed. Thread-safe. */
    public void cancel(LoopTask task) {
        if (!closed) loop.execute(task::cancel);
    }

    /** Ends all calls, so each caller gets its outcome, then closes connections. Thread-safe. */
    public void close() {
        if (closed) return;
        closed = true;
        loop.shutDown(this::endCalls);
    }

    private void endCalls() {
        for (TimerWheel.Task sleeper : loop.wheel.tasks()) {
            if (sleeper instanceof Call<?, ?> call) call.cancel();
            if (sleeper instanceof BatchedCall<?> call) call.closeStream();
        }
        List.copyOf(watches).forEach(LoopTask::cancel);
        routes.close();
        List.copyOf(pipelines).forEach(PipelineStreams::close);
        links.close();
    }
}
