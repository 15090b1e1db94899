package io.quorate.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.tls.PlainPorts;
import io.quorate.core.BudgetShare;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.peer.v1.Hello;
import io.quorate.peer.v1.PeerFrame;
import io.quorate.peer.v1.PeerGrpc;
import io.quorate.peer.v1.PeerMessage;
import io.quorate.peer.v1.PeerWelcome;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.node.LostDiskGuard;
import io.quorate.transport.TestEventLoop;
import io.quorate.wire.Address;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** A link to a peer that takes everything, and sometimes hangs up. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LivePeerLinkTest {

    /** What a frame counts as, whatever it holds. */
    private static final int FRAME_BYTES = 2 << 20;

    private final TestEventLoop loop = new TestEventLoop();
    private final BlockingQueue<PeerFrame> frames = new LinkedBlockingQueue<>();
    private final BlockingQueue<StreamObserver<PeerWelcome>> streams = new LinkedBlockingQueue<>();
    private final BudgetShare ofAnotherLink = BudgetShare.of(GrpcPeers.LINK_BYTES_MAX);
    private Server peer;
    private PeerLink link;

    private final class Peer extends PeerGrpc.PeerImplBase {
        @Override
        public StreamObserver<PeerFrame> exchange(StreamObserver<PeerWelcome> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(PeerFrame frame) {
                    frames.add(frame);
                    if (!frame.hasHello()) return;
                    responses.onNext(PeerWelcome.getDefaultInstance());
                    streams.add(responses);
                }

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    @BeforeEach
    void start() throws IOException {
        peer =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(new Peer())
                        .build()
                        .start();
        var places = new PeerAddresses();
        places.loggedAt(Address.parse("127.0.0.1:" + peer.getPort()));
        NodeId self = new NodeId("n1");
        link =
                new PeerLink(
                        new NodeId("n2"),
                        places,
                        to ->
                                GrpcPeers.channelTo(
                                                loop.loop, PlainPorts.DIALLER, new NodeId("n2"), to)
                                        .build(),
                        _ -> true,
                        loop.loop,
                        Hello::getDefaultInstance,
                        TestPeers.directory(),
                        ofAnotherLink.newShare(),
                        new LostDiskGuard(
                                self, new DataDirStatus.Confirmed(), Members.NONE, 0, _ -> {}),
                        _ -> {});
        loop.run(link::open);
    }

    @AfterEach
    void stop() {
        loop.run(link::close);
        peer.shutdownNow();
        loop.close();
    }

    /** A link sends its first ping when it is up. */
    private void awaitUp() throws InterruptedException {
        while (frames.take().getPing() == 0) {}
    }

    @Test
    void sentFramesFreeCapacityForMore() throws InterruptedException {
        awaitUp();
        for (int i = 0; i < 20; i++) {
            loop.run(() -> {
                link.add(PeerMessage.getDefaultInstance(), FRAME_BYTES);
                link.flush();
            });
            while (frames.take().getMessagesCount() == 0) {}
        }
        var capacity = new CompletableFuture<Long>();
        loop.run(() -> capacity.complete(ofAnotherLink.capacity()));
        assertEquals(GrpcPeers.LINK_BYTES_MAX, capacity.join());
    }

    @Test
    void aLinkOpensAgainHoweverItsStreamEnded() throws InterruptedException {
        awaitUp();
        streams.take().onError(Status.UNAVAILABLE.asRuntimeException());
        awaitUp();
        streams.take().onCompleted();
        awaitUp();
        assertEquals(1, streams.size());
    }
}
