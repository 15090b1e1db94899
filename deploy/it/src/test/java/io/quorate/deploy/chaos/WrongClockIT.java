package io.quorate.deploy.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.client.Bytes;
import io.quorate.deploy.harness.KvdProcess;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.operations.Eventually;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.regex.Pattern;

/** One of three members has a wall clock that jumps two days ahead. */
class WrongClockIT {

    private static final double TWO_DAYS = 172_800;

    @Test
    @Timeout(300)
    void itIsShownAndItsWritesDoNotWinAgainstLaterOnes() {
        assumeTrue(WallClock.isFakeable());
        WallClock clock = WallClock.ofMember("wrong-clock", 0).orElseThrow();
        var environments =
                List.of(
                        NodeEnvironment.onLoopback(),
                        NodeEnvironment.onLoopback(),
                        NodeEnvironment.onLoopback().with(clock.environment()));
        try (var cluster = LocalCluster.startedAt("wrong-clock", environments);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.kvctl(
                    0,
                    "keyspace",
                    "create",
                    "latest",
                    "--replication",
                    "quorum",
                    "--conflict",
                    "lww",
                    "--w",
                    "3");
            Eventually.holds(() -> assertOffsets(cluster, 0));
            clock.set("+2d");
            Eventually.holds(() -> assertOffsets(cluster, TWO_DAYS));
            Eventually.holds(
                    () -> {
                        String shown = cluster.kvctl(0, "member", "list", "--clocks").text();
                        assertTrue(
                                Pattern.compile("n3 +\\+172(799|800)\\.").matcher(shown).find(),
                                shown);
                    });

            for (String writer : List.of("n3", "n1", "n3", "n2")) {
                Eventually.holds(() -> put(cluster.node(writer)));
                assertEquals(
                        Bytes.utf8(writer),
                        client.keyspace("latest").get(Bytes.utf8("k")).kv().orElseThrow().value());
            }
        }
    }

    private static void assertOffsets(LocalCluster cluster, double ofThird) {
        for (KvdProcess node : cluster.nodes())
            assertEquals(
                    node.id().equals("n3") ? ofThird : 0,
                    node.metric("quorate_clock_offset_seconds"),
                    0.25,
                    node.id());
    }

    /** A plain client's write is stamped by the member that it reaches. */
    private static void put(KvdProcess node) {
        ManagedChannel channel =
                Grpc.newChannelBuilder(node.clientAddress(), InsecureChannelCredentials.create())
                        .build();
        var request =
                PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setValue(ByteString.copyFromUtf8(node.id()));
        request.getContextBuilder().setKeyspace("latest");
        try {
            var _ = KvGrpc.newBlockingStub(channel).put(request.build());
        } catch (StatusRuntimeException notYet) {
            throw new AssertionError(notYet);
        } finally {
            channel.shutdownNow();
        }
    }
}
