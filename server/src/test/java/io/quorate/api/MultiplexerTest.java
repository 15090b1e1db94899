package io.quorate.api;

import static io.quorate.boot.GrpcCalls.begin;
import static io.quorate.boot.GrpcCalls.detail;
import static io.quorate.boot.GrpcCalls.done;
import static io.quorate.boot.GrpcCalls.get;
import static io.quorate.boot.GrpcCalls.in;
import static io.quorate.boot.GrpcCalls.onKey;
import static io.quorate.boot.GrpcCalls.put;
import static io.quorate.v1.Right.RIGHT_WRITE;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.TestNodes;
import io.quorate.boot.UserCluster;
import io.quorate.call.GrpcErrors;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.MultiplexRequest;
import io.quorate.v1.MultiplexResponse;
import io.quorate.v1.MultiplexerGrpc;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineRequestFrame;
import io.quorate.v1.PipelineResponseFrame;
import io.quorate.v1.PipelineResult;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;

/** Pipelines that share a stream to a whole node, as they are on the wire. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class MultiplexerTest {

    private static UserCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new UserCluster(directory);
        for (int node : UserCluster.ALL) {
            var orders = KvGrpc.newBlockingV2Stub(UserCluster.to("orders", cluster.root(node)));
            done(() -> orders.put(put("orders", "ready").build()));
        }
    }

    @AfterAll
    static void stop() {
        cluster.nodes.assertNoFatalError();
        cluster.close();
    }

    /** The client's end of a shared stream. It notes each pipeline's results and status as text. */
    private static final class Client {

        private final BlockingClientCall<MultiplexRequest, MultiplexResponse> call;
        private final Map<Long, List<String>> seen = new TreeMap<>();

        Client(Channel channel) throws Exception {
            call = begin(channel, MultiplexerGrpc.getMultiplexMethod());
            assertEquals(MultiplexResponse.getDefaultInstance(), call.read());
        }

        Client sends(PipelineRequestFrame.Builder... frames) throws Exception {
            var request = MultiplexRequest.newBuilder();
            for (var frame : frames) request.addFrames(frame);
            call.write(request.build());
            return this;
        }

        /** Reads one response. Returns false at the stream's end. */
        boolean reads() throws Exception {
            MultiplexResponse response = call.read();
            if (response == null) return false;
            for (PipelineResponseFrame frame : response.getFramesList()) {
                List<String> its = seen.computeIfAbsent(frame.getId(), _ -> new ArrayList<>());
                frame.getResults().getResultsList().forEach(result -> its.add(text(result)));
                if (frame.hasStatus())
                    its.add(text(com.google.rpc.Status.parseFrom(frame.getStatus())));
            }
            return true;
        }

        Map<Long, List<String>> finishes() throws Exception {
            call.halfClose();
            while (reads()) {}
            return seen;
        }

        StatusException isRefused() {
            return assertThrows(
                    StatusException.class,
                    () -> {
                        while (reads()) {}
                    });
        }

        private static String text(PipelineResult result) {
            return result.hasFailure()
                    ? result.getFailure().getDetail().getReason().name()
                    : result.getResultCase().name();
        }

        private static String text(com.google.rpc.Status end) {
            return "end "
                    + (end.getDetailsCount() == 0
                            ? Status.fromCodeValue(end.getCode()).getCode()
                            : GrpcErrors.detail(end).getReason());
        }
    }

    private static PipelineRequestFrame.Builder frame(long id) {
        return PipelineRequestFrame.newBuilder().setId(id);
    }

    private static PipelineRequestFrame.Builder open(long id, int group) {
        return frame(id).setOpen(PipelineRequestFrame.Open.newBuilder().setGroup(group));
    }

    private static PipelineRequestFrame.Builder puts(long id, String keyspace, String... keys) {
        var batch = PipelineRequest.newBuilder();
        for (String key : keys) batch.addOperationsBuilder().setPut(put(keyspace, key));
        return frame(id).setBatch(batch.build().toByteString());
    }

    /** At least two of the three nodes forward each of the pipelines. */
    @Test
    void eachPipelineReachesTheLeaderOfItsGroupAndKeepsItsOrder() throws Exception {
        for (int node : UserCluster.ALL) {
            var read = PipelineOperation.newBuilder().setGet(get("orders", "k"));
            var client =
                    new Client(cluster.root(node))
                            .sends(
                                    open(7, 1),
                                    open(8, 2),
                                    puts(8, "orders", "k"),
                                    puts(7, "side", "a", "b"))
                            .sends(
                                    frame(8).setBatch(
                                                    PipelineRequest.newBuilder()
                                                            .addOperations(read)
                                                            .build()
                                                            .toByteString()));
            assertEquals(
                    Map.of(
                            7L,
                            List.of("PUT", "PUT", "end OK"),
                            8L,
                            List.of("PUT", "GET", "end OK")),
                    client.finishes());
        }
    }

    @Test
    void aUserHasOnlyItsOwnRightsInEachPipeline() throws Exception {
        var account = cluster.add(onKey(RIGHT_WRITE, "side", "mine"));
        var client =
                new Client(cluster.as(cluster.leader(), account))
                        .sends(
                                open(1, 1),
                                open(2, 2),
                                puts(1, "side", "mine", "other"),
                                puts(2, "orders", "k"));
        assertEquals(
                Map.of(
                        1L,
                        List.of("PUT", "PERMISSION_DENIED", "end OK"),
                        2L,
                        List.of("end PERMISSION_DENIED")),
                client.finishes());
    }

    @Test
    void aRejectedCredentialEndsTheWholeStream() throws Exception {
        var client = new Client(cluster.as(1, "qk_wrong")).sends(open(1, 1), puts(1, "side", "k"));
        assertEquals(ErrorReason.UNAUTHENTICATED, detail(client.isRefused()).getReason());
        assertEquals(Map.of(1L, List.of("end UNAUTHENTICATED")), client.seen);
    }

    /** Otherwise the client would retry on this stream, and be refused a second time. */
    @Test
    void theResponseThatRejectsACredentialSaysThatTheStreamEnds() throws Exception {
        var client = new Client(cluster.as(1, "qk_wrong")).sends(open(1, 1), puts(1, "side", "k"));
        MultiplexResponse response = client.call.read();
        assertEquals(1, response.getFramesCount());
        assertTrue(response.getIsEnding());
        assertEquals(ErrorReason.UNAUTHENTICATED, detail(client.isRefused()).getReason());
    }

    @Test
    void aBadPipelineEndsAlone() throws Exception {
        var client =
                new Client(cluster.root(cluster.leader()))
                        .sends(
                                open(1, -1),
                                open(2, 999),
                                puts(2, "side", "k"),
                                open(3, 1),
                                frame(3).setBatch(ByteString.copyFrom(new byte[] {-1, -1})),
                                open(4, 1),
                                frame(4).setBatch(ByteString.EMPTY),
                                open(5, 1),
                                frame(5).setCancel(true),
                                puts(5, "side", "k"),
                                puts(6, "side", "k"),
                                open(7, 1),
                                puts(7, "side", "k"));
        assertEquals(
                Map.of(
                        1L, List.of("end INVALID"),
                        2L, List.of("end NO_LEADER"),
                        3L, List.of("end INTERNAL"),
                        4L, List.of("end INVALID"),
                        7L, List.of("PUT", "end OK")),
                client.finishes());
    }

    /** The error says "not done", so the results of all that has begun must come before it. */
    @Test
    void aBadFrameEndsTheStreamAfterTheResultsOfWhatHadBegun() throws Exception {
        var client =
                new Client(cluster.root(cluster.leader()))
                        .sends(
                                open(1, 1),
                                puts(1, "side", "begun"),
                                open(1, 1),
                                open(2, 1),
                                puts(2, "side", "dropped"));
        assertEquals(OperationOutcome.NOT_DONE, detail(client.isRefused()).getOutcome());
        assertEquals(Map.of(1L, List.of("PUT", "end INVALID")), client.seen);
        var kv = KvGrpc.newBlockingV2Stub(cluster.root(1));
        assertEquals(false, done(() -> kv.get(get("side", "dropped").build())).hasKv());
    }

    /** The pipeline takes four of these batches at a time, and the rest wait in the multiplexer. */
    @Test
    void batchesThatWaitAreAllAnswered() throws Exception {
        var batch = puts(1, "side", Collections.nCopies(1_024, "k").toArray(String[]::new));
        var client =
                new Client(cluster.root(cluster.leader()))
                        .sends(open(1, 1))
                        .sends(
                                Collections.nCopies(12, batch)
                                        .toArray(PipelineRequestFrame.Builder[]::new));
        List<String> expected = new ArrayList<>(Collections.nCopies(12 * 1_024, "PUT"));
        expected.add("end OK");
        assertEquals(Map.of(1L, expected), client.finishes());
    }

    @Test
    void aRequestWithTooManyFramesIsRefusedWhole() throws Exception {
        var frames =
                Collections.nCopies(4_097, open(1, -1))
                        .toArray(PipelineRequestFrame.Builder[]::new);
        var client = new Client(cluster.root(1)).sends(frames);
        assertEquals(ErrorReason.INVALID, detail(client.isRefused()).getReason());
        assertEquals(Map.of(), client.seen);
    }

    /** The leader of a group of two cannot commit without the other member, so its writes wait. */
    @Test
    void aPipelineThatLetsTooMuchWaitEndsAndHoldsUpNoOther(@TempDir Path directory)
            throws Exception {
        try (var nodes = new TestNodes(directory, 2)) {
            for (int node : List.of(1, 2)) nodes.start(node, "--election-timeout=5s");
            for (int node : List.of(1, 2)) nodes.awaitReady(node);
            int leader = gauge(nodes, "server_is_leader") == 1 ? 1 : 2;
            var resume = new CountDownLatch(1);
            nodes.eventLoop(3 - leader)
                    .execute(() -> Uninterruptibles.awaitUninterruptibly(resume));
            var client = new Client(nodes.plain(nodes.clientPort(leader)));
            try {
                var large = PipelineRequest.newBuilder();
                large.addOperationsBuilder()
                        .setPut(put("", "k").setValue(ByteString.copyFrom(new byte[1 << 20])));
                client.sends(open(1, 1));
                for (int i = 0; i < 16; i++)
                    client.sends(frame(1).setBatch(large.build().toByteString()));
                var read = PipelineRequest.newBuilder();
                read.addOperationsBuilder()
                        .setGet(
                                get("", "k")
                                        .setContext(in("").setLevel(ConsistencyLevel.EVENTUAL)));
                client.sends(open(2, 1), frame(2).setBatch(read.build().toByteString()));
                while (!client.seen.containsKey(2L)) client.reads();
            } finally {
                resume.countDown();
            }
            assertEquals(
                    Map.of(
                            1L,
                            List.of("PUT", "PUT", "PUT", "PUT", "end OVERLOADED"),
                            2L,
                            List.of("GET", "end OK")),
                    client.finishes());
        }
    }

    @Test
    void aStoppingMemberEndsAnIdleStream(@TempDir Path directory) throws Exception {
        try (var nodes = new TestNodes(directory, 1)) {
            nodes.start(1);
            var client = new Client(nodes.plain(nodes.clientPort(1)));
            nodes.stop(1);
            assertEquals(ErrorReason.SHUTTING_DOWN, detail(client.isRefused()).getReason());
        }
    }

    @Test
    void aCancelledStreamReleasesItsCallsAndItsMemory(@TempDir Path directory) throws Exception {
        try (var nodes = new TestNodes(directory, 1)) {
            nodes.start(1);
            nodes.awaitReady(1);
            var client =
                    new Client(nodes.plain(nodes.clientPort(1)))
                            .sends(open(1, 1), open(2, 1), puts(1, "", "k"));
            client.reads();
            Await.until(
                    "the stream and both pipelines count", () -> gauge(nodes, "server_calls") == 3);
            client.call.cancel("the client has left", null);
            for (String name : List.of("server_calls", "server_request_bytes"))
                Await.until(name + " is 0", () -> gauge(nodes, name) == 0);
        }
    }

    private static double gauge(TestNodes nodes, String name) throws Exception {
        return TestNodes.valueOf(name, nodes.http(1, "GET /metrics HTTP/1.1")).orElseThrow();
    }
}
