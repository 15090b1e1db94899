package io.quorate.peer;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.netty.channel.EventLoop;
import io.quorate.core.Alarm;
import io.quorate.core.BudgetShare;
import io.quorate.core.NodeId;
import io.quorate.peer.v1.Hello;
import io.quorate.peer.v1.PeerFrame;
import io.quorate.peer.v1.PeerGrpc;
import io.quorate.peer.v1.PeerMessage;
import io.quorate.peer.v1.PeerWelcome;
import io.quorate.replica.node.LostDiskGuard;
import io.quorate.transport.RemoteEnd;
import io.quorate.transport.Sockets;
import io.quorate.wire.Address;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * The stream on which this node sends to one peer. It reopens itself when it breaks. Owned by the
 * loop. Messages are dropped while no stream is open or too many bytes wait, because every engine
 * tolerates loss.
 */
final class PeerLink {

    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** How long to wait before reopening a broken link: less than an election takes. */
    private static final long RECONNECT_MILLIS = 100;

    /** How often to measure the round trip to the peer, and to read its clock. */
    private static final long PING_NANOS = 1_000_000_000;

    /**
     * How many bytes may queue for a slow peer. This is several times the size of the entries that
     * a leader may have in flight.
     */
    private static final long WAITING_BYTES_MAX = 16L << 20;

    /**
     * A frame (a batch of messages) is sent once it reaches this many bytes. It may overshoot by
     * one message, and must then still fit the peer's message size limit.
     */
    private static final int FRAME_BYTES = 2 << 20;

    private final NodeId peer;
    private final PeerAddresses addresses;
    private final Function<Address, ManagedChannel> channelFactory;
    private final LongPredicate matchesIncarnation;
    private final EventLoop loop;
    private final Supplier<Hello> hello;
    private final PeerDirectory directory;
    private final LostDiskGuard lostDiskGuard;
    private final Consumer<Map<String, String>> onRemoved;

    private final ArrayDeque<Frame> waiting = new ArrayDeque<>();
    private long waitingBytes;

    /** This link's part of the bytes that may wait on all links together. */
    private final BudgetShare memory;

    private PeerFrame.Builder next = PeerFrame.newBuilder();
    private long nextBytes;
    private Optional<Connection> connection = Optional.empty();
    private Optional<Stream> stream = Optional.empty();

    /** The stream that will replace the current one, once the peer has accepted its hello. */
    private Optional<Stream> successor = Optional.empty();

    private final Map<Address, String> lastErrors = new HashMap<>();
    private boolean isClosed;

    private record Frame(PeerFrame frame, long bytes) {}

    private record Connection(Address to, ManagedChannel channel) {}

    /**
     * @param addresses where the peer may be; at least one address is known
     * @param channelFactory makes a channel to an address
     * @param matchesIncarnation whether an incarnation (the id of a data directory) may be the
     *     peer's
     * @param hello called for each connection
     * @param onRemoved called if the peer says that this node was removed, with the members'
     *     addresses by id if it sent them
     */
    PeerLink(
            NodeId peer,
            PeerAddresses addresses,
            Function<Address, ManagedChannel> channelFactory,
            LongPredicate matchesIncarnation,
            EventLoop loop,
            Supplier<Hello> hello,
            PeerDirectory directory,
            BudgetShare memory,
            LostDiskGuard lostDiskGuard,
            Consumer<Map<String, String>> onRemoved) {
        this.peer = peer;
        this.addresses = addresses;
        this.channelFactory = channelFactory;
        this.matchesIncarnation = matchesIncarnation;
        this.loop = loop;
        this.hello = hello;
        this.directory = directory;
        this.memory = memory;
        this.lostDiskGuard = lostDiskGuard;
        this.onRemoved = onRemoved;
    }

    void open() {
        if (isClosed) return;
        Connection next = dial(addresses.next());
        next.channel().resetConnectBackoff();
        var opening = new Stream(next);
        stream = Optional.of(opening);
        ClientCalls.asyncBidiStreamingCall(opening.exchange, opening);
        limitWait(opening);
    }

    private void limitWait(Stream opening) {
        Optional<Long> millis = addresses.connectTimeoutMillis();
        if (millis.isEmpty()) return;
        var _ = loop.schedule(opening::endUnlessWelcome, millis.get(), TimeUnit.MILLISECONDS);
    }

    /**
     * Opens a replacement stream when the connection stops taking new calls. Such a connection may
     * soon be closed, because its certificate is no longer trusted. Replacing the stream before
     * then keeps the link to the peer unbroken. A broken link would do harm in two ways. If this
     * node leads, the peer would assume that its leader is dead. And writes in flight to a replica
     * of a quorum keyspace would not be retried.
     */
    private void renew(Stream old) {
        if (isClosed || !isCurrent(old)) return;
        var next = new Stream(connection.orElseThrow());
        successor = Optional.of(next);
        ClientCalls.asyncBidiStreamingCall(next.exchange, next);
    }

    private boolean isSuccessor(Stream which) {
        return successor.isPresent() && successor.get() == which;
    }

    private Connection dial(Address to) {
        if (connection.isPresent() && connection.get().to().equals(to)) return connection.get();
        connection.ifPresent(before -> before.channel().shutdownNow());
        var dialled = new Connection(to, channelFactory.apply(to));
        connection = Optional.of(dialled);
        return dialled;
    }

    /** Adds the peer's address from the replicated log. An established connection is kept. */
    void useLoggedAddress(Address address) {
        if (addresses.loggedAt(address)) stream.ifPresent(Stream::endUnlessWelcome);
    }

    /** Adds the address that the peer advertises. An established connection is kept. */
    void useAdvertisedAddress(Address address) {
        if (addresses.advertisedAt(address))
            streamToOtherAddress(address).ifPresent(Stream::endUnlessWelcome);
    }

    /**
     * Switches to the peer's new address, which the peer repeats in every handshake. The connection
     * to the old address is closed only the first time. Otherwise two peers whose new addresses are
     * unreachable would close each other's working connections again and again.
     */
    void moveTo(Address address) {
        addresses.movedTo(address);
        if (addresses.advertisedAt(address))
            streamToOtherAddress(address).ifPresent(old -> old.end("it has moved"));
    }

    /** The current stream, if it is connected to an address other than the given one. */
    private Optional<Stream> streamToOtherAddress(Address address) {
        return stream.filter(open -> !open.to.equals(address));
    }

    /** The address at which the peer is connected; empty while the link is down. */
    Optional<Address> connectedAddress() {
        return stream.filter(open -> open.isWelcome).map(open -> open.to);
    }

    /** The resolved socket address of the peer; empty while the link is down. */
    Optional<InetSocketAddress> remoteSocket() {
        return stream.filter(open -> open.isWelcome)
                .map(open -> open.exchange.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                .filter(InetSocketAddress.class::isInstance)
                .map(InetSocketAddress.class::cast);
    }

    /** Sends a failure detector message, ahead of all queued frames. */
    void sendProbe(ByteString message) {
        if (!isUp() || waitingBytes > WAITING_BYTES_MAX) return;
        waiting.addFirst(
                new Frame(PeerFrame.newBuilder().setProbe(message).build(), message.size()));
        setWaitingBytes(waitingBytes + message.size());
        drain();
    }

    /** Adds a message to the next frame. */
    void add(PeerMessage message, int bytes) {
        if (!isUp()) return;
        if (nextBytes + bytes > FRAME_BYTES) flush();
        next.addMessages(message);
        nextBytes += bytes;
    }

    /** Sends the collected messages as one frame. */
    void flush() {
        if (next.getMessagesCount() == 0) return;
        var frame = new Frame(next.build(), nextBytes);
        next = PeerFrame.newBuilder();
        nextBytes = 0;
        if (!isUp()) return;
        if (!hasRoomFor(frame)) {
            directory.listener().dropped(peer);
            return;
        }
        directory.listener().sent(peer, frame.bytes());
        waiting.add(frame);
        setWaitingBytes(waitingBytes + frame.bytes());
        drain();
    }

    void close() {
        isClosed = true;
        waiting.clear();
        setWaitingBytes(0);
        directory.connected(peer, false);
        connection.ifPresent(open -> open.channel().shutdownNow());
    }

    /** When all links together are full, each keeps a fair share, and at least one frame. */
    private boolean hasRoomFor(Frame frame) {
        if (waiting.isEmpty()) return true;
        long wanted = waitingBytes + frame.bytes();
        memory.hold(wanted);
        long limit = Math.min(WAITING_BYTES_MAX, memory.retainLimit());
        memory.hold(waitingBytes);
        return wanted <= limit;
    }

    private void setWaitingBytes(long bytes) {
        waitingBytes = bytes;
        memory.hold(bytes);
    }

    private boolean isUp() {
        return connectedAddress().isPresent();
    }

    private void drain() {
        if (stream.isEmpty()) return;
        ClientCallStreamObserver<PeerFrame> requests = stream.get().requests;
        while (!waiting.isEmpty() && requests.isReady()) {
            Frame frame = waiting.poll();
            setWaitingBytes(waitingBytes - frame.bytes());
            requests.onNext(frame.frame());
        }
    }

    private boolean isCurrent(Stream which) {
        return stream.isPresent() && stream.get() == which;
    }

    private void broken(Stream which, String why) {
        if (isSuccessor(which)) successor = Optional.empty();
        if (!isCurrent(which)) return;
        boolean isNewError = !why.equals(lastErrors.put(which.to, why));
        if (!isClosed && isNewError) LOG.info("link to {} at {} is down: {}", peer, which.to, why);
        if (!which.isWelcome && which.to.equals(addresses.next())) addresses.onFailed();
        stream = successor;
        successor = Optional.empty();
        waiting.clear();
        setWaitingBytes(0);
        next = PeerFrame.newBuilder();
        nextBytes = 0;
        directory.connected(peer, false);
        if (isClosed) return;
        stream.ifPresentOrElse(
                this::limitWait,
                () -> loop.schedule(this::open, RECONNECT_MILLIS, TimeUnit.MILLISECONDS));
    }

    /**
     * Runs a task on the event loop. gRPC reports some failures, such as an unknown host name, on
     * its resolver thread.
     */
    private void onLoop(Runnable task) {
        if (loop.inEventLoop()) task.run();
        else loop.execute(task);
    }

    /** One stream to the peer. It handles all its events on the event loop. */
    private final class Stream implements ClientResponseObserver<PeerFrame, PeerWelcome> {

        private final Address to;
        private final ClientCall<PeerFrame, PeerWelcome> exchange;
        private ClientCallStreamObserver<PeerFrame> requests;
        private boolean sentHello;
        private boolean isWelcome;
        private long lastPing;
        private long pingedNanos;
        private boolean isPinging;

        private Stream(Connection connection) {
            this.to = connection.to();
            this.exchange =
                    connection.channel().newCall(PeerGrpc.getExchangeMethod(), CallOptions.DEFAULT);
        }

        private void endUnlessWelcome() {
            if (!isWelcome) end("no answer");
        }

        private void end(String why) {
            if (!isCurrent(this)) return;
            broken(this, why);
            requests.cancel(why, null);
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<PeerFrame> call) {
            requests = call;
            call.setOnReadyHandler(() -> onLoop(this::ready));
        }

        private void ready() {
            if (sentHello) {
                drain();
                return;
            }
            sentHello = true;
            Hello.Builder greeting = hello.get().toBuilder().setMovesLink(isSuccessor(this));
            requests.onNext(PeerFrame.newBuilder().setHello(greeting).build());
        }

        @Override
        public void onNext(PeerWelcome welcome) {
            onLoop(() -> {
                if (welcome.getPong() == 0) welcomed(welcome);
                else ponged(welcome);
                if (welcome.getMembersCount() > 0) onRemoved.accept(welcome.getMembersMap());
            });
        }

        private void welcomed(PeerWelcome welcome) {
            if (isSuccessor(this)) {
                Stream old = stream.orElseThrow();
                stream = successor;
                successor = Optional.empty();
                old.requests.onCompleted();
            }
            if (!isCurrent(this)) return;
            if (!matchesIncarnation.test(welcome.getIncarnation())) {
                end("the node there has another data directory than " + peer);
                return;
            }
            isWelcome = true;
            addresses.onConnected();
            lastErrors.clear();
            directory.announced(peer, welcome.getClientAddress(), welcome.getIncarnation());
            directory.connected(peer, true);
            lostDiskGuard.accepted(System.nanoTime(), peer);
            directory.probes().opened(peer, PeerLink.this, welcome.getDatagramKey());
            boolean isEncrypted = RemoteEnd.isEncrypted(exchange);
            LOG.info(
                    "link to {} at {} is up: version={}{}",
                    peer,
                    to,
                    welcome.getVersion(),
                    isEncrypted ? " tls=on" : "");
            ping();
            if (!isEncrypted) return;
            ManagedChannel channel = connection.orElseThrow().channel();
            channel.notifyWhenStateChanged(
                    ConnectivityState.READY, () -> onLoop(() -> renew(this)));
        }

        /**
         * Sends a ping, unless the last ping is unanswered. Pings leave at whole seconds, so that
         * they usually share a wakeup of the event loop with a heartbeat.
         */
        private void ping() {
            if (!isCurrent(this)) return;
            long now = System.nanoTime();
            loop.schedule(
                    this::ping, Alarm.nextMultiple(now, PING_NANOS) - now, TimeUnit.NANOSECONDS);
            if (isPinging || !requests.isReady()) return;
            isPinging = true;
            pingedNanos = directory.clocks().nowNanos();
            requests.onNext(PeerFrame.newBuilder().setPing(++lastPing).build());
        }

        private void ponged(PeerWelcome pong) {
            if (!isPinging || pong.getPong() != lastPing) return;
            isPinging = false;
            PeerClocks clocks = directory.clocks();
            directory.listener().roundTripTook(peer, clocks.nowNanos() - pingedNanos);
            if (pong.hasWallMicros()) clocks.add(peer, pingedNanos, pong.getWallMicros());
        }

        @Override
        public void onError(Throwable cause) {
            Status status = Status.fromThrowable(cause);
            String why = String.valueOf(status.getDescription());
            onLoop(() -> {
                if (Handshake.isLostDisk(why)) lostDiskGuard.refused(peer);
                if (Handshake.isOtherClusterWithData(why, cause))
                    lostDiskGuard.refusedByOtherCluster(System.nanoTime(), peer);
                if (Handshake.isRemoval(why)) {
                    lostDiskGuard.removed(peer);
                    onRemoved.accept(Map.of());
                }
                broken(this, Sockets.describe(status));
            });
        }

        @Override
        public void onCompleted() {
            onLoop(() -> broken(this, "closed by the peer"));
        }
    }
}
