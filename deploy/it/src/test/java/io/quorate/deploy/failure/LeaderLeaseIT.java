package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.client.Bytes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.fake.TcpProxy;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KvGrpc;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * A leader with {@code --leader-lease on} is paused, and its successor changes a key. When it runs
 * again, a read waits in its socket. A proxy holds back all messages of the other members, so only
 * its own clock can tell it that its lease is over.
 */
@Timeout(600)
class LeaderLeaseIT {

    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final int PAUSES = Integer.getInteger("quorate.pauses", 3);

    /** On a busy machine a lease may run out before the test has seen it. */
    private static final int ATTEMPTS_MAX = 10 * PAUSES;

    private static final String KEY = "leader";

    private final LocalCluster cluster = LocalCluster.of("leader-lease", 3);
    private final List<Member> members = new ArrayList<>();

    /**
     * A node, the proxy through which its peers reach it, and a connection that never goes to
     * another node.
     */
    private record Member(KvdNode node, TcpProxy fromPeers, ManagedChannel channel) {

        Future<GetResponse> read() {
            var request = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(KEY));
            request.getContextBuilder().setLevel(ConsistencyLevel.LINEARIZABLE);
            return KvGrpc.newFutureStub(channel).get(request.build());
        }

        boolean serves(Future<GetResponse> read) {
            node.await(DEADLINE, "answers or refuses a read", read::isDone);
            return read.state() == Future.State.SUCCESS;
        }
    }

    @BeforeEach
    void start() {
        for (KvdNode node : cluster.nodes()) {
            var channel =
                    NettyChannelBuilder.forTarget(node.clientAddress()).usePlaintext().build();
            members.add(new Member(node, TcpProxy.to(node.peerAddress()), channel));
        }
        String relays =
                members.stream()
                        .map(member -> member.node.id() + "=" + member.fromPeers.address())
                        .collect(Collectors.joining(","));
        for (Member member : members) {
            member.node.start(
                    relays, "--advertise-peer", member.fromPeers.address(), "--leader-lease", "on");
        }
    }

    @AfterEach
    void stop() {
        for (Member member : members) {
            member.channel.shutdownNow();
            member.fromPeers.close();
        }
        cluster.close();
    }

    @Test
    void aLeaderThatWasPausedUnderItsLeaseServesNoStaleRead() {
        int pauses = 0;
        for (int attempt = 1; pauses < PAUSES; attempt++) {
            assertTrue(attempt <= ATTEMPTS_MAX, "leaders serve no reads from their leases");
            cluster.nodes().forEach(KvdNode::awaitReady);
            Member leader = members.get(cluster.nodes().indexOf(cluster.awaitLeader()));
            if (!leader.serves(leader.read())) continue;
            leader.fromPeers.hold();
            boolean hasLease = leader.serves(leader.read());
            if (hasLease) {
                leader.node.pause();
                writeAtTheSuccessorOf(leader.node);
                Future<GetResponse> read = leader.read();
                leader.node.resume();
                assertFalse(leader.serves(read), () -> "a stale read: " + read.resultNow());
                pauses++;
            }
            leader.fromPeers.release();
        }
    }

    private void writeAtTheSuccessorOf(KvdNode paused) {
        List<KvdNode> others = cluster.nodes().stream().filter(node -> node != paused).toList();
        paused.await(DEADLINE, "has a successor", () -> others.stream().anyMatch(KvdNode::leads));
        try (var client = LongTimeoutClient.of(others.getFirst().clientAddress())) {
            client.exactlyOnce().put(Bytes.utf8(KEY), Bytes.utf8("no longer " + paused.id()));
        }
    }
}
