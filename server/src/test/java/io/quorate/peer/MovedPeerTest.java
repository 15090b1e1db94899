package io.quorate.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.quorate.adapter.tls.PlainPorts;
import io.quorate.core.BudgetShare;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.peer.v1.Hello;
import io.quorate.peer.v1.PeerFrame;
import io.quorate.peer.v1.PeerGrpc;
import io.quorate.peer.v1.PeerWelcome;
import io.quorate.replica.api.PeerListener;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.node.LostDiskGuard;
import io.quorate.wire.Address;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A link whose peer is not where the log says. */
@Timeout(60)
final class MovedPeerTest {

    private static final long ITS_DISK = 7;

    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(
                    1,
                    Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private final List<Server> servers = new ArrayList<>();
    private final BlockingQueue<Address> found = new LinkedBlockingQueue<>();
    private final PeerAddresses places = new PeerAddresses();
    private final PeerLink link =
            new PeerLink(
                    new NodeId("n2"),
                    places,
                    to ->
                            GrpcPeers.channelTo(loop, PlainPorts.DIALLER, new NodeId("n2"), to)
                                    .build(),
                    incarnation -> incarnation == ITS_DISK,
                    loop,
                    Hello::getDefaultInstance,
                    new PeerDirectory(0, new Finding()),
                    BudgetShare.of(GrpcPeers.LINK_BYTES_MAX),
                    new LostDiskGuard(
                            new NodeId("n1"),
                            new DataDirStatus.Confirmed(),
                            Members.NONE,
                            0,
                            _ -> {}),
                    _ -> {});

    /** Is notified on the loop when the peer has answered. */
    private final class Finding implements PeerListener {

        @Override
        public void connected(NodeId peer, boolean isConnected) {
            if (isConnected) found.add(link.connectedAddress().orElseThrow());
        }

        @Override
        public void roundTripTook(NodeId peer, long nanos) {}

        @Override
        public void sent(NodeId peer, long bytes) {}

        @Override
        public void dropped(NodeId peer) {}
    }

    @AfterEach
    void stop() throws InterruptedException {
        loop.submit(link::close).sync();
        servers.forEach(Server::shutdownNow);
        group.shutdownGracefully(100, 15_000, TimeUnit.MILLISECONDS).sync();
    }

    /** A node that welcomes everybody with the number of its data directory. */
    private Address node(long incarnation) throws IOException {
        var welcoming =
                new PeerGrpc.PeerImplBase() {
                    @Override
                    public StreamObserver<PeerFrame> exchange(
                            StreamObserver<PeerWelcome> responses) {
                        return new Welcoming(incarnation, responses);
                    }
                };
        var here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        Server server = NettyServerBuilder.forAddress(here).addService(welcoming).build().start();
        servers.add(server);
        return new Address("127.0.0.1", server.getPort());
    }

    private record Welcoming(long incarnation, StreamObserver<PeerWelcome> responses)
            implements StreamObserver<PeerFrame> {

        @Override
        public void onNext(PeerFrame frame) {
            if (!frame.hasHello()) return;
            responses.onNext(PeerWelcome.newBuilder().setIncarnation(incarnation).build());
        }

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {
            responses.onCompleted();
        }
    }

    private void onLoop(Runnable task) throws InterruptedException {
        try {
            loop.submit(task).get();
        } catch (ExecutionException failed) {
            throw new AssertionError(failed);
        }
    }

    @Test
    void aNodeWithAnotherDataDirectoryIsNotTakenForThePeerThatHasMoved() throws Exception {
        places.movedTo(node(ITS_DISK));
        Address old = node(8);
        places.loggedAt(old);
        assertEquals(old, places.next(), "it is tried first");
        onLoop(link::open);
        assertEquals(servers.getFirst().getPort(), found.take().port());
    }

    /** As the old address of a machine that is switched off. */
    @Test
    void anAddressWhereNobodyAnswersDoesNotHoldTheLinkUp() throws Exception {
        try (var mute = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
            places.movedTo(node(ITS_DISK));
            places.loggedAt(new Address("127.0.0.1", mute.getLocalPort()));
            onLoop(link::open);
            assertEquals(servers.getFirst().getPort(), found.take().port());
        }
    }

    @Test
    void aPeerThatSaysThatItHasMovedIsDialledThereThoughTheOldConnectionSeemsToLive()
            throws Exception {
        Address before = node(ITS_DISK);
        Address now = node(ITS_DISK);
        places.loggedAt(before);
        onLoop(link::open);
        assertEquals(before, found.take());
        onLoop(() -> link.useLoggedAddress(now));
        onLoop(() ->
                assertEquals(before, link.connectedAddress().orElseThrow(), "it may move later"));
        onLoop(() -> link.moveTo(now));
        assertEquals(now, found.take());
    }

    /** Each new connection brings a hello, so two such peers would cut each other off for ever. */
    @Test
    void aPeerThatAnswersOnlyAtItsOldAddressKeepsItsConnectionWhenItRepeatsTheNewOne()
            throws Exception {
        Address before = node(ITS_DISK);
        Address wrong = node(8);
        places.loggedAt(before);
        onLoop(() -> link.moveTo(wrong));
        onLoop(link::open);
        assertEquals(before, found.take());
        onLoop(() -> {
            link.moveTo(wrong);
            assertEquals(Optional.of(before), link.connectedAddress());
        });
    }

    @Test
    void anAddressThatCutsAnAttemptShortIsTriedNext() throws Exception {
        Address now = node(ITS_DISK);
        places.loggedAt(node(8));
        onLoop(() -> {
            link.open();
            link.moveTo(now);
            assertEquals(now, places.next());
        });
    }
}
