package io.quorate.call.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOption;
import io.quorate.core.engine.GroupId;
import io.quorate.transport.ConnectionTracker;
import io.quorate.transport.LoopbackGrpcServer;
import io.quorate.transport.TestEventLoop;
import io.quorate.v1.KeyValue;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A client with a long response, at a member whose response budget, or a share of it, is used up.
 */
@Timeout(60)
final class SlowClientEvictorTest {

    private static final int PAGES = 20;
    private static final int BUDGET_BYTES = 64 << 20;

    /** A client accepts less than a page at once. */
    private static final int WINDOW_BYTES = 65_535;

    private static final int PAGE_BYTES = 100_000;

    private final TestEventLoop loop = new TestEventLoop();
    private final ConnectionTracker connections = new ConnectionTracker(2, _ -> {}, () -> false);
    private final CallMemory memory = CallMemory.of(BUDGET_BYTES, BUDGET_BYTES);
    private final SlowClientEvictor unread = new SlowClientEvictor(connections, memory.responses());
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private LoopbackGrpcServer server;
    private ManagedChannel channel;
    private long seconds;

    @BeforeEach
    void start() {
        server =
                new LoopbackGrpcServer(
                        loop,
                        connections,
                        its ->
                                its.addService(new Pages())
                                        .addStreamTracerFactory(
                                                CallMeter.factory(memory, loop.loop)));
        channel = server.dial(its -> its.flowControlWindow(WINDOW_BYTES));
    }

    @AfterEach
    void stop() {
        server.close();
        loop.close();
    }

    /** Sends all pages at once. A request's limit names its group. */
    private final class Pages extends KvGrpc.KvImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> responses) {
            var group = new GroupId((int) request.getLimit());
            ((ServerCallStreamObserver<RangeResponse>) responses)
                    .setOnCancelHandler(() -> events.add("ended in " + group.value()));
            CallMeter.ofCall().chargeTo(group);
            CallMeter.ofCall().buffered(PAGES * PAGE_BYTES, 0);
            var value = ByteString.copyFrom(new byte[PAGE_BYTES]);
            var page =
                    RangeResponse.newBuilder()
                            .addKvs(KeyValue.newBuilder().setValue(value))
                            .build();
            for (int i = 0; i < PAGES; i++) responses.onNext(page);
            responses.onCompleted();
        }
    }

    /** Asks for a first page, and for no other by itself. */
    private final class Reader implements ClientResponseObserver<RangeRequest, RangeResponse> {

        private ClientCallStreamObserver<RangeRequest> call;

        @Override
        public void beforeStart(ClientCallStreamObserver<RangeRequest> begun) {
            call = begun;
            call.disableAutoRequestWithInitial(1);
        }

        @Override
        public void onNext(RangeResponse page) {
            events.add("page");
        }

        @Override
        public void onError(Throwable why) {}

        @Override
        public void onCompleted() {}
    }

    @Test
    void aSlowClientThatReadsKeepsItsCall() throws InterruptedException {
        memory.responses().pending(BUDGET_BYTES);
        Reader reader = open(channel, 1);
        for (int i = 1; i < PAGES; i++) {
            assertEquals("page", events.take());
            tenSecondsPass();
            reader.call.request(1);
        }
        assertEquals("page", events.take());
    }

    @Test
    void theCallOfAClientThatReadsNothingEnds() throws InterruptedException {
        memory.responses().pending(BUDGET_BYTES);
        open(channel, 1);
        assertEquals("page", events.take());
        while (events.isEmpty()) tenSecondsPass();
        assertEquals("ended in 1", events.take());
    }

    @Test
    void aFullShareEndsOnlyTheCallsOfItsOwnClients() throws InterruptedException {
        open(channel, 2);
        assertEquals("page", events.take());
        open(server.dial(its -> its.flowControlWindow(WINDOW_BYTES)), 3);
        assertEquals("page", events.take());

        memory.responses().shareOf(new GroupId(3)).pending(BUDGET_BYTES / 5 * 4);
        while (events.isEmpty()) tenSecondsPass();
        for (int i = 0; i < 3; i++) tenSecondsPass();
        assertEquals(List.of("ended in 3"), List.copyOf(events));
        assertEquals(1, memory.responses().unreadCalls().size());
    }

    @Test
    void aSocketThatAcceptsNoBytesIsClosedOnlyWhileTheBudgetIsUsedUp() throws IOException {
        try (var client = new Socket()) {
            client.setReceiveBufferSize(WINDOW_BYTES);
            client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
            while (connections.count() == 0) loop.run(() -> {});
            loop.run(() -> {
                var socket = connections.open().getFirst().pipeline().firstContext();
                socket.channel().config().setOption(ChannelOption.SO_SNDBUF, WINDOW_BYTES);
                var _ = socket.writeAndFlush(Unpooled.wrappedBuffer(new byte[8 << 20]));
            });
            for (int i = 0; i < 5; i++) tenSecondsPass();
            assertEquals(1, connections.count(), "the budget has room");

            memory.responses().pending(BUDGET_BYTES);
            for (int i = 0; i < 5; i++) {
                client.getInputStream().skipNBytes(1 << 20);
                tenSecondsPass();
            }
            assertEquals(1, connections.count(), "the client reads");

            while (connections.count() == 1) tenSecondsPass();
        }
    }

    private Reader open(ManagedChannel through, int group) {
        var reader = new Reader();
        KvGrpc.newStub(through).range(RangeRequest.newBuilder().setLimit(group).build(), reader);
        return reader;
    }

    private void tenSecondsPass() {
        seconds += 10;
        loop.run(() -> unread.check(TimeUnit.SECONDS.toNanos(seconds)));
    }
}
