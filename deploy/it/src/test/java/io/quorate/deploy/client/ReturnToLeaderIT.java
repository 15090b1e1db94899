package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.Pipeline;
import io.quorate.client.PutResult;
import io.quorate.client.RequestOptions;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.fake.TcpProxy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A busy client whose connection to the leader was slow does not stay with a follower. */
@Timeout(180)
@EmbeddedNodes
class ReturnToLeaderIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Bytes KEY = Bytes.utf8("key");
    private static final int PUTS_UNDER_WAY = 32;

    private final Queue<CompletableFuture<PutResult>> puts = new ArrayDeque<>();
    private volatile String streamAddress = "";
    private long answered;

    @Test
    void aForwardedPipelineMovesToTheLeaderAndKeepsItsOrder() {
        List<String> behindProxy = new CopyOnWriteArrayList<>();
        try (TcpProxy advertised = TcpProxy.routing(() -> behindProxy);
                LocalCluster cluster =
                        LocalCluster.startedWithStableLeader(
                                "return", 3, "--advertise-client", advertised.address())) {
            KvdNode leader = cluster.awaitLeader();
            KvdNode follower =
                    cluster.nodes().stream()
                            .filter(node -> node != leader)
                            .findFirst()
                            .orElseThrow();
            behindProxy.add(leader.clientAddress());
            advertised.hold();
            try (KvClient client = clientOf(follower);
                    Pipeline pipeline = client.pipeline()) {
                keepBusy(pipeline);
                assertEquals(follower.clientAddress(), streamAddress);
                advertised.release();
                leader.await(
                        TIMEOUT,
                        "gets the stream",
                        () -> {
                            keepBusy(pipeline);
                            return streamAddress.equals(advertised.address());
                        });
                follower.pause();
                keepBusy(pipeline);
                follower.resume();
            }
        }
    }

    /** Each put must make the next revision, so none is lost, repeated or overtaken. */
    private void keepBusy(Pipeline pipeline) {
        for (int i = 0; i < 10 * PUTS_UNDER_WAY; i++) {
            puts.add(pipeline.put(KEY, KEY));
            if (puts.size() > PUTS_UNDER_WAY)
                assertEquals(++answered, puts.remove().join().header().revision());
        }
    }

    private KvClient clientOf(KvdNode node) {
        return KvClient.builder()
                .endpoints(List.of(node.clientAddress()))
                .options(RequestOptions.defaults().withTimeout(TIMEOUT))
                .interceptors(new StreamRecorder())
                .build();
    }

    private final class StreamRecorder implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
                MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            if ("Pipeline".equals(method.getBareMethodName())) streamAddress = next.authority();
            return next.newCall(method, options);
        }
    }
}
