package io.quorate.adapter.loop;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Idle;
import io.quorate.replica.NodeQuotas;
import io.quorate.replica.Replica;
import io.quorate.replica.ReplicaLimits;
import io.quorate.replica.ReplicaPorts;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaObserver;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.journal.JournalQueue.Request;
import io.quorate.replica.storage.ManualTaskRunner;
import io.quorate.replica.storage.MemoryStates;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateKind;
import io.quorate.replica.storage.StateWorker;
import io.quorate.replica.watch.ManualWatchPorts;
import io.quorate.replica.watch.WatchHub;
import io.quorate.replica.watch.WatchLimits;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Pitfall 64: nothing may continue in a process whose core has failed. */
class NodeLoopTest {

    private static final long TIMEOUT_SECONDS = 60;
    private static final int REQUESTS_MAX = 10;

    private final EventLoop loop = new DefaultEventLoop();
    private final AtomicInteger steps = new AtomicInteger();

    /** Follows, and counts its steps as terms. */
    private class Counting implements Engine {
        private long wakeNanos;

        @Override
        public List<Effect> step(long nowNanos, Input input) {
            steps.incrementAndGet();
            wakeNanos = nowNanos + 1_000_000;
            return List.of();
        }

        @Override
        public long wakeNanos() {
            return wakeNanos;
        }

        @Override
        public EngineView view() {
            return status();
        }

        @Override
        public EngineStatus status() {
            return EngineValues.status(
                    EngineStatus.Role.FOLLOWER,
                    steps.get(),
                    Optional.empty(),
                    0,
                    0,
                    Collections.emptySortedMap(),
                    Members.NONE);
        }
    }

    /** The machine runs out of memory, or whatever else can be thrown, in its first step. */
    private final class Broken extends Counting {
        private final Error error;

        Broken(Error error) {
            this.error = error;
        }

        @Override
        public List<Effect> step(long nowNanos, Input input) {
            super.step(nowNanos, input);
            throw error;
        }
    }

    /** Nothing gets as far as these. */
    private static final class Unreached implements JournalPort, Outbox, ReplicaObserver {
        @Override
        public void submit(Request request) {}

        @Override
        public void send(GroupId group, NodeId to, PeerMessage message) {}

        @Override
        public void flush() {}

        @Override
        public void event(Event event) {}

        @Override
        public void applied(int entries, long appliedIndex) {}

        @Override
        public void storeStalled() {}

        @Override
        public void failed(Failure failure, int requests) {}
    }

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void anExceptionInATurnIsReportedOnceAndStopsTheLoop() throws Exception {
        var error = new OutOfMemoryError("as it were");
        BlockingQueue<Throwable> fatal = new LinkedBlockingQueue<>();
        var node = new NodeLoop(loop, 10, _ -> {}, fatal::add);
        drive(new Broken(error), node);
        node.post(GroupId.FIRST, new ReplicaInput.Tick());
        assertSame(error, fatal.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));

        for (int i = 0; i < 10; i++) node.post(GroupId.FIRST, new ReplicaInput.Tick());
        loop.submit(() -> {}).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        loop.submit(() -> {}).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertEquals(1, steps.get());
        assertEquals(0, fatal.size());
    }

    private static Replica drive(Engine engine, NodeLoop node) throws IOException {
        Replica replica = replica(engine, node);
        node.run(() -> node.scheduler().register(GroupId.FIRST, replica));
        node.start(_ -> {});
        return replica;
    }

    private static Replica replica(Engine engine, NodeLoop node) throws IOException {
        var states = new MemoryStates(1);
        StateDirectories shelf = StateDirectories.open(states, states, StateKind.KEY_VALUE);
        var work = new StateWorker(shelf, new ManualTaskRunner(), node::postAll);
        var unreached = new Unreached();
        var state = new KeyValueMachine(shelf.live());
        var watches =
                new WatchHub(
                        state,
                        new ManualWatchPorts(),
                        WatchLimits.defaults(),
                        Idle.watchShares(WatchLimits.defaults()));
        return new Replica(
                new NodeId("n1"),
                GroupId.FIRST,
                engine,
                state,
                new ReplicaPorts(unreached, unreached, work, work, unreached, watches),
                ReplicaLimits.defaults(),
                NodeQuotas.of(ReplicaLimits.defaults(), Integer.MAX_VALUE));
    }

    /** A page that was read, a snapshot that was taken: whoever wanted it is gone. */
    @Test
    void whatComesWhenTheLoopHasEndedIsNoFailure() {
        BlockingQueue<Throwable> fatal = new LinkedBlockingQueue<>();
        var node = new NodeLoop(loop, 10, _ -> {}, fatal::add);
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        node.post(GroupId.FIRST, new ReplicaInput.Stop());
        assertEquals(0, fatal.size());
    }

    /** Eventual reads are served in their turn. The engine never confirms linearizable ones. */
    private final class Reads implements ReadCallback {
        private final AtomicInteger served = new AtomicInteger();
        private final List<Failure> failures = new ArrayList<>();

        void post(int count, NodeLoop node) throws Exception {
            post(count, ReplicaInput.ReadLevel.EVENTUAL, node);
        }

        void post(int count, ReplicaInput.ReadLevel level, NodeLoop node) throws Exception {
            loop.submit(
                            () -> {
                                for (int i = 0; i < count; i++) {
                                    node.post(GroupId.FIRST, new ReplicaInput.Read(level, this));
                                }
                            })
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            loop.submit(() -> {}).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }

        @Override
        public void serve(KeyValueMachine state, ReplicaPosition standing) {
            served.incrementAndGet();
        }

        @Override
        public void failed(Failure failure) {
            failures.add(failure);
        }
    }

    private NodeLoop idleNode() throws IOException {
        var node = new NodeLoop(loop, REQUESTS_MAX, _ -> {}, broken -> fail(broken));
        drive(new Counting(), node);
        return node;
    }

    @Test
    void overloadRefusesRequestsUntilTheQueueDrains() throws Exception {
        NodeLoop node = idleNode();
        var reads = new Reads();
        for (int turn = 1; turn <= 3; turn++) {
            reads.post(REQUESTS_MAX + 1, node);
            assertEquals(turn * REQUESTS_MAX, reads.served.get());
            assertEquals(turn, reads.failures.size());
            assertInstanceOf(Failure.Overloaded.class, reads.failures.getLast());
            assertEquals(turn, node.refused());
        }
    }

    @Test
    void requestsOfEarlierTurnsCountUntilTheyAreAnswered() throws Exception {
        var node = new NodeLoop(loop, REQUESTS_MAX, _ -> {}, broken -> fail(broken), () -> 0);
        drive(new Counting(), node);
        var reads = new Reads();
        reads.post(REQUESTS_MAX - 1, ReplicaInput.ReadLevel.LINEARIZABLE, node);
        reads.post(3, node);
        assertEquals(1, reads.served.get());
        assertEquals(2, node.refused());
    }

    @Test
    void aNodeThatLostItsDiskRefusesRequestsUntilItIsTakenBack() throws Exception {
        NodeLoop node = idleNode();
        var reads = new Reads();
        var lost = new Failure.DiskLost(new NodeId("n2"));
        loop.submit(() -> node.scheduler().refuseAll(Optional.of(lost)))
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        reads.post(1, node);
        assertEquals(List.of(lost), reads.failures);
        loop.submit(() -> node.scheduler().refuseAll(Optional.empty()))
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        reads.post(1, node);
        assertEquals(1, reads.served.get());
    }

    @Test
    void aStopRefusesNewRequestsAndWaitsForAcceptedOnes() throws Exception {
        var node = new NodeLoop(loop, REQUESTS_MAX, _ -> {}, broken -> fail(broken), () -> 0);
        drive(new Counting(), node);
        var accepted = new Reads();
        accepted.post(1, ReplicaInput.ReadLevel.LINEARIZABLE, node);
        var stopped =
                CompletableFuture.runAsync(
                        () -> node.stop(Duration.ofHours(1)), Thread::startVirtualThread);
        var later = new Reads();
        while (later.failures.isEmpty() && !stopped.isDone()) later.post(1, node);
        assertEquals(List.of(new Failure.ShuttingDown()), later.failures);
        assertEquals(List.of(), accepted.failures);

        node.post(
                GroupId.FIRST,
                new ReplicaInput.Stop()); // This engine ends the read in no other way.
        stopped.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Probes and metrics ask from threads of their own. */
    @Test
    void ticksRunByThemselvesAndOtherThreadsSeeTheirEffect() throws Exception {
        var node = new NodeLoop(loop, REQUESTS_MAX, _ -> {}, broken -> fail(broken));
        var status = new LoopValue<>(loop, drive(new Counting(), node)::status);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS / 2);
        while (status.get().engine().round() < 6) assertTrue(System.nanoTime() < deadline);
    }

    /** Each pass takes 10 ms and brings the input of the next, as a client's answers may. */
    @Test
    void afterALongPassTheSocketsAreRead() throws Exception {
        var group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (var sender = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            var passes = new AtomicInteger();
            var passesAtRead = new CompletableFuture<Integer>();
            SocketAddress address =
                    new Bootstrap()
                            .group(group)
                            .channel(NioDatagramChannel.class)
                            .handler(
                                    new SimpleChannelInboundHandler<Object>() {
                                        @Override
                                        protected void channelRead0(
                                                ChannelHandlerContext context, Object packet) {
                                            passesAtRead.complete(passes.get());
                                        }
                                    })
                            .bind(InetAddress.getLoopbackAddress(), 0)
                            .sync()
                            .channel()
                            .localAddress();
            var node =
                    new NodeLoop(
                            group.next(),
                            10,
                            _ -> {},
                            passesAtRead::completeExceptionally,
                            () -> steps.get() * 10_000_000L);
            Replica replica = replica(new Counting(), node);
            node.run(() -> node.scheduler().register(GroupId.FIRST, replica));
            node.start(_ -> {
                if (passes.incrementAndGet() == 5)
                    assertDoesNotThrow(
                            () -> sender.send(new DatagramPacket(new byte[1], 1, address)));
                if (!passesAtRead.isDone()) node.post(GroupId.FIRST, new ReplicaInput.Tick());
            });

            int read = passesAtRead.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            assertTrue(read <= 7, "read after pass " + read);
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }
}
