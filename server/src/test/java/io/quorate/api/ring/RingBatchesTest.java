package io.quorate.api.ring;

import static io.quorate.boot.GrpcCalls.onKey;
import static io.quorate.v1.Right.RIGHT_READ;
import static io.quorate.v1.Right.RIGHT_WRITE;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.NodeWithUsers;
import io.quorate.client.Batching;
import io.quorate.client.Bytes;
import io.quorate.client.ConflictException;
import io.quorate.client.Credentials;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.QuorumSettings;
import io.quorate.client.RequestOptions;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PipelineResult;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.TxnRequest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Batches to a quorum keyspace of one whole node, with users and the audit log on. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class RingBatchesTest {

    private static final String RING = "carts";
    private static final RequestContext IN_RING =
            RequestContext.newBuilder().setKeyspace(RING).build();

    private static Path audit;
    private static NodeWithUsers node;
    private static KvClient carts;
    private static int group;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        audit = directory.resolve("audit");
        node = new NodeWithUsers(directory, "--audit=" + audit);
        carts = connect(node.rootKey());
        carts.keyspace("default")
                .keyspaces()
                .createQuorum(RING, KeyspaceLimits.NONE, QuorumSettings.DEFAULT);
        group = carts.get(Bytes.utf8("none")).header().group();
    }

    @AfterAll
    static void stop() {
        carts.close();
        node.close();
    }

    private static KvClient connect(String apiKey) {
        return KvClient.builder()
                .endpoints(List.of(node.address()))
                .credentials(Credentials.apiKey(apiKey))
                .batching(Batching.ALWAYS)
                .options(
                        RequestOptions.defaults()
                                .withKeyspace(RING)
                                .withTimeout(Duration.ofMinutes(1)))
                .build();
    }

    /** Makes the calls in one task of the client's loop, so that they share batches. */
    private static <T> List<CompletableFuture<T>> together(
            KvClient client, int count, IntFunction<CompletableFuture<T>> call) {
        return CompletableFuture.supplyAsync(
                        () -> IntStream.range(0, count).mapToObj(call).toList(), client::execute)
                .join();
    }

    private static <T> List<String> outcomes(List<CompletableFuture<T>> calls) {
        return calls.stream().map(RingBatchesTest::outcome).toList();
    }

    private static String outcome(CompletableFuture<?> call) {
        return call.handle((_, why) -> why == null ? "OK" : ((KvException) why).reason().name())
                .join();
    }

    @Test
    void eachCallGetsItsOwnResult() throws Exception {
        IntFunction<Bytes> key = i -> Bytes.utf8("own/" + i);
        String written = "server_pipeline_operations_total{kind=\"write\"}";
        double before = node.metric(written);
        together(carts, 200, i -> carts.putAsync(key.apply(i), key.apply(-i)))
                .forEach(CompletableFuture::join);
        assertEquals(200, node.metric(written) - before);
        carts.put(key.apply(7), Bytes.EMPTY);
        assertTrue(carts.delete(key.apply(8)).deleted());

        var gets = together(carts, 200, i -> carts.getAsync(key.apply(i)));
        for (int i = 0; i < gets.size(); i++) {
            switch (i) {
                case 7 ->
                        assertEquals(
                                ConflictException.class,
                                gets.get(i).handle((_, why) -> why.getClass()).join());
                case 8 -> assertTrue(gets.get(i).join().kv().isEmpty());
                default ->
                        assertEquals(key.apply(-i), gets.get(i).join().kv().orElseThrow().value());
            }
        }
    }

    @Test
    void resultsMayBeLargerThanAnyMessage() throws Exception {
        Bytes key = Bytes.utf8("large");
        Bytes value = Bytes.wrap(new byte[1 << 20]);
        carts.put(key, value);
        for (var get : together(carts, 64, _ -> carts.getAsync(key)))
            assertEquals(value, get.join().kv().orElseThrow().value());
    }

    @Test
    void eachOperationIsJudgedAndAudited() throws Exception {
        String app = node.add("app", onKey(RIGHT_READ, RING, "k0"), onKey(RIGHT_WRITE, RING, "k0"));
        try (KvClient client = connect(app)) {
            assertTrue(client.get(Bytes.utf8("k0")).kv().isEmpty());
            var puts = together(client, 2, i -> client.putAsync(Bytes.utf8("k" + i), Bytes.EMPTY));
            var gets = together(client, 2, i -> client.getAsync(Bytes.utf8("k" + i)));
            assertEquals(List.of("OK", "PERMISSION_DENIED"), outcomes(puts));
            assertEquals(List.of("OK", "PERMISSION_DENIED"), outcomes(gets));
        }
        assertTrue(carts.get(Bytes.utf8("k1")).kv().isEmpty());
        Await.until(
                "the denied put has its line",
                () ->
                        Files.readAllLines(audit).stream()
                                .anyMatch(line ->
                                        line.matches(".*(?=.*Kv.Put)(?=.*\"k1\").*DENIED.*")));
    }

    @Test
    void aBadOperationFailsAloneAndTheStreamEndsAfterOneBatch() throws Exception {
        var stream = stream();
        var txn =
                PipelineOperation.newBuilder().setTxn(TxnRequest.newBuilder().setContext(IN_RING));
        stream.write(
                batch(
                        List.of(
                                put(""),
                                PipelineOperation.getDefaultInstance(),
                                txn.build(),
                                put("good"))));
        stream.write(batch(List.of(put("second"))));

        List<PipelineResult> results = new ArrayList<>();
        for (var response = stream.read(); response != null; response = stream.read())
            results.addAll(response.getResultsList());
        assertEquals(
                List.of("INVALID", "INVALID", "UNSUPPORTED", "PUT"),
                results.stream().map(RingBatchesTest::name).toList());
        assertTrue(carts.get(Bytes.utf8("good")).kv().isPresent());
        assertFalse(carts.get(Bytes.utf8("second")).kv().isPresent());
    }

    @Test
    void aBadBatchEndsTheStreamAndChangesNothing() throws Exception {
        PipelineRequest ordered = batch(List.of(put("bad"))).toBuilder().clearUnordered().build();
        assertEquals(Status.Code.UNIMPLEMENTED, refusal(ordered));
        assertEquals(Status.Code.INVALID_ARGUMENT, refusal(batch(List.of())));
        assertEquals(
                Status.Code.INVALID_ARGUMENT,
                refusal(batch(Collections.nCopies(1_025, put("bad")))));
        assertFalse(carts.get(Bytes.utf8("bad")).kv().isPresent());
    }

    @Test
    void aStreamWithoutABatchIsRefused() {
        var stream = stream();
        stream.halfClose();
        var refusal = assertThrows(StatusException.class, stream::read);
        assertEquals(Status.Code.INVALID_ARGUMENT, refusal.getStatus().getCode());
    }

    private static Status.Code refusal(PipelineRequest batch) throws Exception {
        var stream = stream();
        stream.write(batch);
        return assertThrows(StatusException.class, stream::read).getStatus().getCode();
    }

    /** Without a deadline, a write is refused after a short pause of the node. */
    private static BlockingClientCall<PipelineRequest, PipelineResponse> stream() {
        var channel = GrpcCalls.with(node.as(node.rootKey()), "quorate-group", "" + group);
        return KvGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(Duration.ofMinutes(1))
                .pipeline();
    }

    private static PipelineRequest batch(List<PipelineOperation> operations) {
        return PipelineRequest.newBuilder().setUnordered(true).addAllOperations(operations).build();
    }

    private static PipelineOperation put(String key) {
        var put = PutRequest.newBuilder().setContext(IN_RING).setKey(ByteString.copyFromUtf8(key));
        return PipelineOperation.newBuilder().setPut(put).build();
    }

    private static String name(PipelineResult result) {
        return result.hasFailure()
                ? result.getFailure().getDetail().getReason().name()
                : result.getResultCase().name();
    }
}
