package io.quorate.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.util.MutableHandlerRegistry;
import io.quorate.adapter.tls.PlainPorts;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.EngineStatus.Role;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange.Readdress;
import io.quorate.peer.codec.PeerCodecs;
import io.quorate.replica.Idle;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.node.LostDiskGuard;
import io.quorate.replica.node.SingleGroupMailboxes;
import io.quorate.testkit.process.FreePorts;
import io.quorate.transport.TestEventLoop;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The connections between two members. The second has moved, and runs with --moved-to. */
@Timeout(60)
final class PeerDiscoveryTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");

    private final TestEventLoop loop = new TestEventLoop();
    private ServerSocket left;
    private String oldAddress;
    private Side stayed;
    private Side moved;

    /** The connections of one member, and what they tell its replica. */
    private final class Side implements ReplicaMailbox {

        final BlockingQueue<ReplicaInput> heard = new LinkedBlockingQueue<>();
        final Role role;
        final Server server;
        final String address;
        final GrpcPeers peers;

        Side(NodeId id, Role role) throws IOException {
            this.role = role;
            var services = new MutableHandlerRegistry();
            server =
                    NettyServerBuilder.forAddress(
                                    new InetSocketAddress(
                                            InetAddress.getLoopbackAddress(), FreePorts.take()))
                            .executor(loop.loop)
                            .fallbackHandlerRegistry(services)
                            .build()
                            .start();
            address = "127.0.0.1:" + server.getPort();
            peers =
                    new GrpcPeers(
                            loop.loop,
                            PlainPorts.DIALLER,
                            TestNodeInfo.of(7, id, 11, "", address, "", "raft", ""),
                            this,
                            () -> ClusterVersion.NEWEST,
                            PeerCodecs.ALL,
                            (_, _) -> Optional.empty(),
                            new LostDiskGuard(
                                    id, new DataDirStatus.Confirmed(), Members.NONE, 0, _ -> {}),
                            TestPeers.SILENT,
                            new TreeMap<>(Map.of(id, address)));
            services.addService(new PeerService(peers, new SingleGroupMailboxes(this)));
        }

        /** Begins with a log that has this address of the moved member. */
        void begin(String logged) {
            Members members =
                    Members.ofVoters(new TreeMap<>(Map.of(N1, stayed.address, N2, logged)));
            loop.run(() -> peers.connect(members));
            loop.run(peers::open);
            var _ = loop.loop.scheduleAtFixedRate(peers::flush, 0, 5, TimeUnit.MILLISECONDS);
        }

        <T> T await(Class<T> kind) throws InterruptedException {
            ReplicaInput next = heard.take();
            return kind.isInstance(next) ? kind.cast(next) : await(kind);
        }

        @Override
        public void post(ReplicaInput arrival) {
            heard.add(arrival);
        }

        @Override
        public ReplicaStatus status() {
            var engine =
                    EngineValues.status(
                            role, 1, Optional.of(N1), 0, 0, new TreeMap<>(), Members.NONE);
            return new ReplicaStatus(engine, 0, 0, 0, Idle.HISTORY, Idle.IN_FLIGHT);
        }

        void stop() throws InterruptedException {
            loop.run(peers::close);
            server.shutdownNow().awaitTermination();
        }
    }

    @BeforeEach
    void start() throws IOException {
        left = new ServerSocket(FreePorts.take(), 9, InetAddress.getLoopbackAddress());
        oldAddress = "127.0.0.1:" + left.getLocalPort();
        stayed = new Side(N1, Role.LEADER);
        moved = new Side(N2, Role.FOLLOWER);
    }

    @AfterEach
    void stop() throws IOException, InterruptedException {
        stayed.stop();
        moved.stop();
        left.close();
        loop.close();
    }

    /** It was down during the move, and cannot get the log from a member that it cannot answer. */
    @Test
    void aMemberWhoseLogLacksAMoveFindsThePeerThatGreetsIt() throws InterruptedException {
        stayed.begin(oldAddress);
        moved.begin(moved.address);
        assertEquals(N1, moved.await(ReplicaInput.PeerConnected.class).node());
    }

    /** A node listens before its replica has named the members. */
    @Test
    void aMemberThatIsGreetedBeforeItsFirstTurnAnnouncesItsMove() throws InterruptedException {
        loop.run(() -> moved.peers.onHello(N1, stayed.address));
        assertMoveIsRecorded(oldAddress);
    }

    @Test
    void aMemberMayMoveFromAnAddressThatNobodyCanDial() throws InterruptedException {
        assertMoveIsRecorded("kv_2:7201");
    }

    private void assertMoveIsRecorded(String from) throws InterruptedException {
        stayed.begin(from);
        moved.begin(from);
        assertEquals(
                new Readdress(new TreeMap<>(Map.of(N2, moved.address))),
                stayed.await(ReplicaInput.Change.class).change());
    }
}
