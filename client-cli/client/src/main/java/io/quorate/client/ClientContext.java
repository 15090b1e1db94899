package io.quorate.client;

import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.client.core.Endpoint;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Routing;
import io.quorate.client.internal.Log;
import io.quorate.client.internal.call.CallbackThreads;
import io.quorate.client.internal.call.GuardedExecutor;
import io.quorate.client.internal.call.TimerWheel;
import io.quorate.client.internal.net.EndpointName;
import io.quorate.client.internal.net.HostNames;
import io.quorate.client.internal.net.NamedAddresses;
import io.quorate.wire.Address;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * What the calls of one client share: the event loop, the routes to the groups, a link to each
 * endpoint, and the timers. Everything but {@link #execute} and {@link #close} belongs to the event
 * loop.
 */
final class ClientContext {

    /** How long {@link #close} waits until the outstanding calls have ended. */
    private static final long CLOSE_SECONDS_MAX = 2;

    private final MultiThreadIoEventLoopGroup group;
    private final EventLoop loop;
    private final Transport transport;
    private final HostNames hostNames;
    private final Optional<Tls> tls;
    private final Optional<Credentials> credentials;
    private final Authenticator authenticator;
    private final Optional<String> exposedEndpoint;
    private final NamedAddresses namedAddresses = new NamedAddresses();

    private final ClientMetrics metrics;
    private final List<ClientInterceptor> interceptors;
    private final Routing routing;
    private final Routes routes;
    private final TimerWheel wheel;
    private final CallbackThreads callbackThreads;
    private final Executor callbacks;
    private final EndpointLinks[] links = new EndpointLinks[Routing.ADDRESSES_MAX];

    private final Set<PipelineStreams> pipelines = new LinkedHashSet<>();

    private final Set<WatchCall> watches = new LinkedHashSet<>();

    private final HeldLeases heldLeases = new HeldLeases();
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();
    private final MemberDiscovery search = new MemberDiscovery(this);
    private final MemberLinks memberLinks = new MemberLinks(this);
    private final int outstandingMax;
    private final Batching batching;
    private int outstanding;
    private volatile boolean closed;

    /**
     * @param executor runs users' callbacks; if empty, the client's own threads do
     * @param hostNames resolves host names
     * @param token a token that another client obtained with the same credentials, to reuse
     */
    ClientContext(
            List<String> addresses,
            Transport transport,
            int outstandingMax,
            Batching batching,
            Optional<Executor> executor,
            HostNames hostNames,
            Optional<Tls> tls,
            Optional<Credentials> credentials,
            Optional<Authenticator.Bearer> token,
            ClientMetrics metrics,
            List<ClientInterceptor> interceptors) {
        this.exposedEndpoint =
                tls.isPresent()
                        ? Optional.empty()
                        : addresses.stream().filter(PlainTextGuard::isExposed).findFirst();
        if (credentials.isPresent() && exposedEndpoint.isPresent()) {
            throw new IllegalArgumentException(exposedEndpoint.get() + ": " + PlainTextGuard.RULE);
        }
        this.credentials = credentials;
        this.authenticator = new Authenticator(this, credentials, token);
        this.interceptors = GuardedCall.around(interceptors, this::executeLater);
        this.metrics = metrics;
        this.batching = batching;
        this.hostNames = hostNames;
        this.tls = tls;
        this.outstandingMax = outstandingMax;
        this.transport = transport;
        this.routing =
                new Routing(
                        addresses,
                        new SplittableRandom(System.nanoTime()),
                        ClientContext::leaderChanged);
        if (credentials.flatMap(Credentials::user).isPresent()) routing.useTokens();
        this.routes = new Routes(this, routing);
        var threads = new DefaultThreadFactory("quorate-client", true);
        this.group = new MultiThreadIoEventLoopGroup(1, threads, transport.ioHandler());
        this.loop = group.next();
        this.wheel = new TimerWheel(loop, System.nanoTime());
        this.callbackThreads = new CallbackThreads();
        this.callbacks =
                executor.isPresent()
                        ? new GuardedExecutor(loop, executor.get(), callbackThreads)
                        : callbackThreads;
    }

    private static void leaderChanged(LeaderHint leader) {
        Log.info("The cluster has a new leader: {} at {}", leader.node(), leader.address());
    }

    Optional<Tls> tls() {
        return tls;
    }

    Optional<Credentials> credentials() {
        return credentials;
    }

    Authenticator authenticator() {
        return authenticator;
    }

    /** A configured endpoint that is unsafe for secrets: plaintext and not local. Thread-safe. */
    Optional<String> exposedEndpoint() {
        return exposedEndpoint;
    }

    ClientMetrics metrics() {
        return metrics;
    }

    /**
     * The calling thread's gRPC context, which interceptors see in every attempt of a call. It
     * keeps only the values, not the caller's deadline or cancellation.
     */
    Context callerContext() {
        return interceptors.isEmpty() ? Context.ROOT : Context.current().fork();
    }

    HeldLeases heldLeases() {
        return heldLeases;
    }

    /** The executor for users' code, which never runs on the event loop. */
    Executor callbacks() {
        return callbacks;
    }

    /**
     * Runs a task on the event loop. Runs it inline if the caller is on the loop, or if the loop
     * has stopped, when no other task can race with it.
     */
    void execute(Runnable task) {
        if (loop.inEventLoop()) task.run();
        else executeLater(task);
    }

    /** Runs a task on the event loop, later; never if that has ended by then. */
    void schedule(long nanos, Runnable task) {
        try {
            var unused = loop.schedule(task, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopped) {
            return;
        }
    }

    /** Runs a task on the event loop after the current one, or inline if the loop has stopped. */
    void executeLater(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException stopped) {
            task.run();
        }
    }

    boolean isOnLoop() {
        return loop.inEventLoop();
    }

    void checkNotOnLoop() {
        if (isOnLoop()) {
            throw new IllegalStateException(
                    "a blocking call on the client's event loop would wait for itself");
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Admits one more outstanding call, unless the client is overloaded. */
    boolean tryAdmit() {
        if (outstanding == outstandingMax) return false;
        outstanding++;
        markUsed();
        return true;
    }

    /** Marks the client as in use, which keeps the discovery of moved members running. */
    void markUsed() {
        search.markUsed();
    }

    /** Whether any admitted call is still outstanding. */
    boolean hasCalls() {
        return outstanding > 0;
    }

    /** Frees the slot of an admitted call that has ended. */
    void callEnded() {
        outstanding--;
    }

    Routes routes() {
        return routes;
    }

    /** The routing of group 1, which shares its endpoints with all others. */
    Routing routing() {
        return routing;
    }

    TimerWheel wheel() {
        return wheel;
    }

    MemberLinks memberLinks() {
        return memberLinks;
    }

    /** The current watches. */
    Set<WatchCall> watches() {
        return watches;
    }

    /** The connections to an endpoint. Retires those of any earlier address with the same index. */
    EndpointLinks links(Endpoint endpoint) {
        EndpointLinks known = links[endpoint.index()];
        if (known != null) {
            if (known.address().equals(endpoint.address())) return known;
            known.retire();
            unreachable.remove(known.address());
        }
        var name = new EndpointName(hostNames, (its, all) -> execute(() -> alsoGiven(its, all)));
        links[endpoint.index()] =
                new EndpointLinks(
                        this,
                        endpoint,
                        (to, windowBytes, nowNanos) -> connected(to, name, windowBytes, nowNanos));
        return links[endpoint.index()];
    }

    private void alsoGiven(Address name, List<String> addresses) {
        for (String address : addresses) {
            routing.alsoGiven(address);
            boolean isConfigured =
                    routing.configured().stream().anyMatch(its -> its.address().equals(address));
            if (tls.isPresent() && !isConfigured) {
                namedAddresses.add(address, name.toString());
            }
        }
    }

    private Link connected(Endpoint endpoint, EndpointName name, int windowBytes, long nowNanos) {
        Optional<String> authority = namedAddresses.nameOf(endpoint.address());
        var link =
                new Link(
                        endpoint,
                        loop,
                        transport,
                        name,
                        tls,
                        authority,
                        interceptors,
                        guardOf(endpoint),
                        windowBytes,
                        nowNanos);
        new ConnectionMonitor(link, endpoint.address(), unreachable, this).follow();
        return link;
    }

    private Optional<PlainTextGuard> guardOf(Endpoint endpoint) {
        if (tls.isPresent() || !PlainTextGuard.isExposed(endpoint.address()))
            return Optional.empty();
        return Optional.of(new PlainTextGuard(credentials.isPresent(), this::executeLater));
    }

    /** Whether the next call should go on a stream. */
    boolean isBatchingWorthwhile() {
        return batching.isWorthwhile(outstanding);
    }

    /** The streams of the pipelines that users have opened. */
    Set<PipelineStreams> pipelines() {
        return pipelines;
    }

    /**
     * Ends every outstanding call, so that each caller gets its outcome, and then closes the
     * connections.
     */
    void close() {
        if (closed) return;
        closed = true;
        var done = new CountDownLatch(1);
        execute(
                () -> {
                    for (TimerWheel.Task sleeper : wheel.tasks()) {
                        if (sleeper instanceof Call<?, ?> call) call.cancel();
                        if (sleeper instanceof BatchedCall<?, ?, ?> call) call.closeStream();
                    }
                    for (WatchCall watch : List.copyOf(watches)) watch.cancel();
                    routes.close();
                    List.copyOf(pipelines).forEach(PipelineStreams::close);
                    for (EndpointLinks toOne : links) {
                        if (toOne != null) toOne.close();
                    }
                    done.countDown();
                });
        boolean onLoop = loop.inEventLoop();
        if (!onLoop) await(done);
        var unused = group.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        callbackThreads.close();
    }

    private static void await(CountDownLatch done) {
        try {
            done.await(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
