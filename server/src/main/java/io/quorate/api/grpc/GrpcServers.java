package io.quorate.api.grpc;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.quorate.adapter.tls.NodeTls;
import io.quorate.adapter.tls.Port;
import io.quorate.adapter.tls.TlsMode;
import io.quorate.adapter.tls.TlsPort;
import io.quorate.api.LocalClient;
import io.quorate.api.admin.ServiceContext;
import io.quorate.api.etcd.KeyspacePorts;
import io.quorate.api.http.HttpGateway;
import io.quorate.auth.AccessControl;
import io.quorate.auth.limit.UserLimiter;
import io.quorate.auth.limit.UserLimits;
import io.quorate.call.memory.CallMemory;
import io.quorate.call.memory.InboundBufferLimiter;
import io.quorate.call.memory.RequestStreams;
import io.quorate.call.memory.SlowClientEvictor;
import io.quorate.core.engine.Members;
import io.quorate.peer.PeerService;
import io.quorate.replica.node.Mailboxes;
import io.quorate.transport.ConnectionTracker;
import io.quorate.transport.FairReadScheduler;
import io.quorate.transport.GreetingGate;
import io.quorate.transport.IdleClientCloser;
import io.quorate.transport.KeepAlive;
import io.quorate.transport.RefusedUploadCanceller;
import io.quorate.transport.Sockets;
import io.quorate.transport.WriteCoalescer;
import io.quorate.wire.AuthorizationHeader;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * This node's two gRPC listeners, for clients and for peers: their sockets, their limits on
 * connections and messages, and the order in which they stop. Both run on the node's event loop.
 */
public final class GrpcServers {

    /**
     * The size limit of a client's message, in bytes, as in etcd. It is large enough for the
     * largest valid write.
     */
    private static final int CLIENT_MESSAGE_BYTES_MAX = 2 << 20;

    /**
     * The size limit of a gRPC message from a peer, in bytes. Peers batch their messages, and a
     * batch may exceed its target size by one message. This limit has room for such a batch.
     */
    private static final int PEER_MESSAGE_BYTES_MAX = 8 << 20;

    /**
     * The limit on connections to the peer port: four for each possible member. A member has one
     * connection for its own messages and one for forwarded calls, and each may briefly overlap
     * with its replacement.
     */
    private static final int PEER_CONNECTIONS_MAX = 4 * Members.MEMBERS_MAX;

    /**
     * The size limit on a call's headers: the longest auth token, plus 4 KiB for all other headers.
     */
    private static final int METADATA_BYTES_MAX = AuthorizationHeader.TOKEN_BYTES_MAX + (4 << 10);

    /**
     * The HTTP/2 flow-control window: how many bytes a client can send on a stream before the
     * server reads them. The window is large enough for one batch of operations in the streaming
     * Pipeline RPC.
     */
    private static final int WINDOW_BYTES = 512 << 10;

    /**
     * The limit on open calls on one client connection. HTTP/2 makes further calls wait. Members'
     * connections have no limit, because a follower forwards all its clients' calls over a single
     * connection.
     */
    private static final int CALLS_PER_CONNECTION_MAX = 10_000;

    /**
     * How often to check for free memory, while calls are paused because unread responses have
     * reached their memory limit.
     */
    private static final long BUDGET_RETRY_MILLIS = 2;

    private final ServiceContext context;
    private final EventLoop loop;
    private final CallMemory memory;
    private final NodeApi api;
    private final PortServices services;
    private final HttpGateway gateway;
    private final ConnectionTracker clientConnections;
    private final ConnectionTracker peerConnections;
    private final InboundBufferLimiter readAheadLimiter;
    private final PeerService peerService;
    private final Server clients;
    private final Server peers;

    /**
     * Creates the servers without listening yet.
     *
     * @param etcdListen additional client addresses, by keyspace name. Each address serves etcd's
     *     API for its keyspace
     * @param mailboxes the replicas' input queues, which receive the messages from peers
     * @param connectionsMax the limit on clients' connections
     * @param hosts decides whether the Host header of an HTTP request names this node
     * @param etcdVersion the version that etcd's API reports
     */
    public GrpcServers(
            ServiceContext context,
            InetSocketAddress clientListen,
            Map<String, InetSocketAddress> etcdListen,
            InetSocketAddress peerListen,
            NodeTls tls,
            Mailboxes mailboxes,
            int connectionsMax,
            HttpGateway.Hosts hosts,
            String etcdVersion) {
        this.context = context;
        this.loop = context.loop();
        this.memory = context.memory();
        var reads = new FairReadScheduler(loop, System::nanoTime);
        TlsPort clientTls = tls.port(Port.CLIENT);
        TlsPort peerTls = tls.port(Port.PEER);
        clientConnections =
                new ConnectionTracker(
                        connectionsMax,
                        pipeline -> addClientHandlers(pipeline, clientTls, reads),
                        clientTls::evictOldest);
        peerConnections =
                new ConnectionTracker(
                        PEER_CONNECTIONS_MAX,
                        pipeline -> addPeerHandlers(pipeline, peerTls),
                        peerTls::evictOldest);
        var streams = new RequestStreams(List.of(clientConnections, peerConnections));
        readAheadLimiter = new InboundBufferLimiter(streams, memory.responses(), loop);
        var keyspacePorts = new KeyspacePorts(etcdListen);
        api = new NodeApi(context, tls.toPeers(), keyspacePorts, etcdVersion);
        services = new PortServices(context, api, keyspacePorts, streams);
        gateway =
                new HttpGateway(
                        services.localClient,
                        memory,
                        context.pool(),
                        hosts,
                        etcdVersion,
                        api.etcd::isCatchingUp);
        peerService = new PeerService(context.links(), mailboxes);
        clients = newClientServer(clientListen, etcdListen.values());
        peers = newPeerServer(peerListen);
        startTimers();
    }

    private Server newClientServer(
            InetSocketAddress listen, Collection<InetSocketAddress> etcdListen) {
        NettyServerBuilder server =
                builder(listen, clientConnections, KeepAlive.FOR_CLIENTS)
                        .maxInboundMessageSize(CLIENT_MESSAGE_BYTES_MAX)
                        .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
                        .flowControlWindow(WINDOW_BYTES);
        etcdListen.forEach(server::addListenAddress);
        return services.buildForClients(server);
    }

    private Server newPeerServer(InetSocketAddress listen) {
        NettyServerBuilder server =
                builder(listen, peerConnections, KeepAlive.DEFAULT)
                        .maxConnectionIdle(KeepAlive.PEER_IDLE_SECONDS_MAX, TimeUnit.SECONDS)
                        .maxInboundMessageSize(PEER_MESSAGE_BYTES_MAX);
        return services.buildForPeers(server, peerService, peerConnections);
    }

    private void startTimers() {
        scheduleEvery(AccessControl.TICK_MILLIS, context.access()::tick);
        memory.responses().setTimer(this::runSoon);
        scheduleEvery(SlowClientEvictor.CHECK_MILLIS, readAheadLimiter::check);
        for (ConnectionTracker connections : List.of(clientConnections, peerConnections)) {
            var slowClients = new SlowClientEvictor(connections, memory.responses());
            scheduleEvery(
                    SlowClientEvictor.CHECK_MILLIS, () -> slowClients.check(System.nanoTime()));
        }
    }

    private void addClientHandlers(
            ChannelPipeline connection, TlsPort tls, FairReadScheduler reads) {
        connection.addLast(reads.newHandler(), new IdleClientCloser(KeepAlive.DEFAULT));
        connection.addLast(tls.newHandlers());
        connection.addLast(new WriteCoalescer(), readAheadLimiter, gateway.newHandler());
    }

    private void addPeerHandlers(ChannelPipeline connection, TlsPort tls) {
        connection.addLast(tls.newHandlers());
        connection.addLast(new WriteCoalescer(), readAheadLimiter, new RefusedUploadCanceller());
        if (tls.mode() != TlsMode.OFF) connection.addLast(new GreetingGate());
    }

    private void scheduleEvery(long millis, Runnable task) {
        var _ = loop.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Schedules the task after a short delay, or drops it if the node is stopping. */
    private void runSoon(Runnable task) {
        try {
            var _ = loop.schedule(task, BUDGET_RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException ended) {
            if (!loop.isShuttingDown()) throw ended;
        }
    }

    private NettyServerBuilder builder(
            InetSocketAddress listen, ConnectionTracker connections, KeepAlive keepAlive) {
        return keepAlive
                .applyTo(NettyServerBuilder.forAddress(listen))
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .channelFactory(() -> Sockets.server(connections))
                .directExecutor()
                .withChildOption(ChannelOption.ALLOCATOR, memory.buffers())
                .maxInboundMetadataSize(METADATA_BYTES_MAX)
                .handshakeTimeout(HttpGateway.HANDSHAKE_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /** Listens for peers and clients. Throws if an address cannot be bound. */
    public void start() throws IOException {
        startForPeers();
        clients.start();
    }

    /** Opens the peer port, but not the client port. Throws if the address cannot be bound. */
    public void startForPeers() throws IOException {
        peers.start();
    }

    /** The APIs that this node serves on its client and peer ports. */
    public NodeApi api() {
        return api;
    }

    public int connections() {
        return clientConnections.count();
    }

    /**
     * Sets the limit on clients' connections. Connections that are already open are not closed. Any
     * thread may call this.
     */
    public void limitConnections(int max) {
        clientConnections.limit(max);
    }

    /** Sets the per-user limits. Call before {@link #start}. */
    public void limitUsers(UserLimits limits) {
        if (limits.equals(UserLimits.NONE)) return;
        var limiter =
                new UserLimiter(
                        limits, memory, clientConnections, context.calls(), System::nanoTime);
        context.access().setLimiter(limiter);
    }

    /** The client through which the console makes in-process calls. Any thread may call this. */
    public LocalClient localClient() {
        return services.localClient;
    }

    /** The number of refused connections of clients and peers. */
    public long connectionsRefused() {
        return clientConnections.refused() + peerConnections.refused();
    }

    /**
     * Fails the etcd calls that are waiting for a lock. Then blocks for up to {@code timeout},
     * until those calls have been removed from the locks' wait queues. Call this method before
     * {@link #stop}.
     */
    public void endLockWaits(Duration timeout) {
        api.etcd
                .endLockWaits()
                .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    /**
     * Refuses new calls. Ends each stream of the Pipeline RPC (batches of operations) once its
     * pending responses are sent.
     */
    public void stop() {
        api.health().stop();
        clients.shutdown();
        peers.shutdown();
        gateway.stop();
        loop.execute(api::stop);
        loop.execute(services.multiplexer::stop);
    }

    /**
     * Waits up to {@code waitMillis} for clients to get their responses, and then ends their open
     * calls. Then does the same for the calls that other members have forwarded, with a second wait
     * of that length.
     */
    public void stopNow(long waitMillis) {
        long startNanos = System.nanoTime();
        end(clients, clientConnections, waitMillis);
        gateway.stopNow(waitMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        loop.execute(api.channels::close);
        loop.execute(peerService::stop);
        end(peers, peerConnections, waitMillis);
        context.access().stop();
    }

    /** Drops all connections abruptly, as a killed process does, and ends all calls. */
    public void abort() {
        loop.execute(clientConnections::dropAll);
        loop.execute(peerConnections::dropAll);
        clients.shutdown();
        peers.shutdown();
        stopNow(0);
    }

    private void end(Server server, ConnectionTracker connections, long waitMillis) {
        try {
            server.awaitTermination(waitMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // Close the connections first. Otherwise gRPC would end the remaining calls with CANCELLED,
        // which etcd's clients do not retry.
        loop.execute(connections::dropGrpc);
        server.shutdownNow();
    }
}
