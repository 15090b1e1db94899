package io.quorate.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.util.Collections.nCopies;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.MethodDescriptor;
import io.quorate.etcd.Etcd;
import io.quorate.process.ConcurrentCallers.ReadMode;
import io.quorate.v1.Compare;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnRead;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A server with the memory that it is shipped with, and far more calls at once than fit into it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
@Tag("slow")
class CallMemoryTest {

    private static final String REFUSED = "quorate_server_requests_refused_total";
    private static final int PUTS = 400;
    private static final int KEYS = 8;
    private static final int CONNECTIONS = 10;
    private static final ByteString LARGE = ByteString.copyFrom(new byte[1 << 20]);

    private ServerProcess server;

    @BeforeAll
    void start(@TempDir Path directory) {
        // On a busy machine the largest batch takes the loop seconds. A paused leader steps down.
        server = new ServerProcess(directory, 10_000, "--election-timeout", "10s");
        for (int i = 0; i < KEYS; i++) {
            Message put = put(i);
            server.await("written", () -> isDone(KvGrpc.getPutMethod(), put));
        }
    }

    @AfterAll
    void stop() {
        server.close();
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("large/" + number % KEYS);
    }

    private static Message put(int number) {
        return PutRequest.newBuilder().setKey(key(number)).setValue(LARGE).build();
    }

    private static Message get(int number) {
        return GetRequest.newBuilder().setKey(key(number)).build();
    }

    private static Message list() {
        return RangeRequest.newBuilder()
                .setStart(ByteString.copyFromUtf8("large/"))
                .setEnd(ByteString.copyFromUtf8("large0"))
                .build();
    }

    @Test
    void largeWritesThatComeTogetherAreDoneOrRefused() {
        try (var writers = new ConcurrentCallers(server.clientAddress(), CONNECTIONS)) {
            writers.call(PUTS, ReadMode.READS, KvGrpc.getPutMethod(), CallMemoryTest::put);
            server.await("answered", () -> writers.ended() == PUTS);
            assertTyped(writers);
        }
        assertServes();
    }

    /** Each of them would take 100 MB of the heap. */
    @Test
    void writesWithVeryManyUnknownFieldsAreDoneOrRefused() {
        var fields = UnknownFieldSet.newBuilder();
        var one = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
        for (int number = 100; number < 400_000; number++) fields.addField(number, one);
        var put =
                PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("padded"))
                        .setUnknownFields(fields.build())
                        .build();
        try (var writers = new ConcurrentCallers(server.clientAddress(), CONNECTIONS)) {
            writers.call(20, ReadMode.READS, KvGrpc.getPutMethod(), _ -> put);
            server.await("answered", () -> writers.ended() == 20);
            assertTyped(writers);
        }
        assertServes();
    }

    @Test
    void requestsOfAMillionEmptyMessagesAreRefusedUnparsed() {
        var compares = nCopies(1_000_000, Compare.getDefaultInstance());
        var txn = TxnRequest.newBuilder().setTxn(Txn.newBuilder().addAllCompares(compares)).build();
        var operations = nCopies(1_000_000, PipelineOperation.getDefaultInstance());
        var batch = PipelineRequest.newBuilder().addAllOperations(operations).build();
        double before = server.metric(REFUSED);
        try (var callers = new ConcurrentCallers(server.clientAddress(), 1)) {
            callers.call(1, ReadMode.READS, KvGrpc.getTxnMethod(), _ -> txn);
            callers.call(1, ReadMode.READS, KvGrpc.getPipelineMethod(), _ -> batch);
            server.await("answered", () -> callers.ended() == 2);
            assertEquals("{OVERLOADED=2}", callers.outcomes().toString());
        }
        server.await("counted", () -> server.metric(REFUSED) == before + 2);
        server.await("released", () -> server.metric("quorate_server_request_bytes") == 0);
        assertServes();
    }

    /** Each request would take 8 MB for as long as its watch lasts. */
    @Test
    void watchesOfEtcdDoNotKeepTheirRequests() {
        var create =
                Etcd.WatchCreateRequest.newBuilder()
                        .setKey(key(0))
                        .addAllFiltersValue(nCopies(2_000_000, 0));
        var request = Etcd.WatchRequest.newBuilder().setCreateRequest(create).build();
        var watch = io.quorate.etcd.WatchGrpc.getWatchMethod();
        try (var watchers = new ConcurrentCallers(server.clientAddress(), 1)) {
            for (int i = 1; i <= 60; i++) {
                int created = i;
                watchers.call(1, ReadMode.READS, watch, _ -> request);
                server.await("created", () -> watchers.responses() == created);
            }
            assertServes();
        }
    }

    @Test
    void aValidBatchOfVeryManySmallOperationsFitsTheBudget() {
        var read =
                TxnOperation.newBuilder()
                        .setRead(TxnRead.newBuilder().setKey(ByteString.copyFromUtf8("k")));
        var reads = nCopies(128, read.build());
        var txn =
                TxnRequest.newBuilder()
                        .setTxn(Txn.newBuilder().addAllSuccess(reads).addAllFailure(reads));
        var operations = nCopies(1_000, PipelineOperation.newBuilder().setTxn(txn).build());
        var batch = PipelineRequest.newBuilder().addAllOperations(operations).build();
        server.await("released", () -> server.metric("quorate_server_request_bytes") == 0);
        try (var caller = new ConcurrentCallers(server.clientAddress(), 1)) {
            caller.call(1, ReadMode.READS, KvGrpc.getPipelineMethod(), _ -> batch);
            server.await("answered", () -> caller.ended() == 1);
            assertEquals(1, caller.done(), () -> caller.outcomes() + "");
        }
    }

    /** Two bytes on the wire, and each waits with its failure behind results that nobody reads. */
    @Test
    void waitingOperationsCountAtTheirSizeInMemory() {
        Message batch = afterLargeGets(nCopies(1_000, PipelineOperation.getDefaultInstance()));
        double refused = server.metric(REFUSED);
        try (var senders = new ConcurrentCallers(server.clientAddress(), CONNECTIONS)) {
            senders.call(500, ReadMode.READS_WHEN_TOLD, KvGrpc.getPipelineMethod(), _ -> batch);
            server.await("refused", () -> server.metric(REFUSED) >= refused + 400);
            assertServes();
        }
    }

    private static Message afterLargeGets(List<PipelineOperation> operations) {
        var get = PipelineOperation.newBuilder().setGet((GetRequest) get(0)).build();
        return PipelineRequest.newBuilder()
                .addAllOperations(nCopies(20, get))
                .addAllOperations(operations)
                .build();
    }

    @Test
    void unreadLargeResponsesLeaveMemoryForOthers() {
        try (var readers = new ConcurrentCallers(server.clientAddress(), CONNECTIONS)) {
            readers.call(400, ReadMode.READS_WHEN_TOLD, KvGrpc.getGetMethod(), CallMemoryTest::get);
            readers.call(200, ReadMode.READS_WHEN_TOLD, KvGrpc.getRangeMethod(), _ -> list());
            assertServes();
            server.await("answered", () -> isDone(KvGrpc.getGetMethod(), get(0)));
        }
    }

    @Test
    void listsThatAreReadTogetherComeToTheirEnd() {
        try (var readers = new ConcurrentCallers(server.clientAddress(), CONNECTIONS)) {
            readers.call(250, ReadMode.READS, KvGrpc.getRangeMethod(), _ -> list());
            server.await("read", () -> readers.ended() == 250);
            assertTyped(readers);
            assertEquals(readers.done() * KEYS, readers.largeResponses());
        }
        assertServes();
    }

    @Test
    void aLargeChangeReachesHundredsOfWatches() {
        var request = WatchRequest.newBuilder().setKey(key(0)).build();
        try (var watchers = new ConcurrentCallers(server.clientAddress(), CONNECTIONS)) {
            watchers.call(400, ReadMode.READS, WatchGrpc.getWatchMethod(), _ -> request);
            server.await("watched", () -> server.metric("quorate_server_watches") == 400);
            server.await("written", () -> isDone(KvGrpc.getPutMethod(), put(0)));
            server.await("shown", () -> watchers.largeResponses() >= 400);
        }
    }

    /** Three pages of keys each, of which one fills what a call may be sent unasked. */
    @Test
    void unreadRangesCauseNoRefusals() {
        var keys =
                RangeRequest.newBuilder()
                        .setStart(ByteString.copyFromUtf8("long/"))
                        .setEnd(ByteString.copyFromUtf8("long0"))
                        .setContent(RangeContent.RANGE_CONTENT_KEYS)
                        .build();
        for (int i = 0; i < 33; i++) {
            Message put = putLongKey(i);
            server.await("written", () -> isDone(KvGrpc.getPutMethod(), put));
        }
        try (var readers = new ConcurrentCallers(server.clientAddress(), CONNECTIONS)) {
            readers.call(400, ReadMode.READS_WHEN_TOLD, KvGrpc.getRangeMethod(), _ -> keys);
            server.await("begun", () -> readers.begun() + readers.ended() >= 400);
            server.await("read", () -> isDone(KvGrpc.getRangeMethod(), keys));
            readers.resumeReading();
            server.await("read on", () -> readers.ended() == 400);
            assertTyped(readers);
            assertEquals(3 * readers.done(), readers.responses());
        }
    }

    /**
     * Each stream waits for memory for its first responses, and has a window of requests behind.
     */
    @ParameterizedTest
    @ValueSource(ints = {100 << 10, 1 << 20})
    void streamsThatSendAheadWithoutReadingDoNotUseUpTheMemory(int valueBytes) {
        var get = PipelineOperation.newBuilder().setGet((GetRequest) get(0));
        var put =
                PipelineOperation.newBuilder()
                        .setPut(
                                PutRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8("ahead"))
                                        .setValue(LARGE.substring(0, valueBytes)));
        List<Message> requests =
                new ArrayList<>(
                        nCopies(20, PipelineRequest.newBuilder().addOperations(get).build()));
        requests.addAll(
                nCopies(
                        valueBytes < LARGE.size() ? 5 : 1,
                        PipelineRequest.newBuilder().addOperations(put).build()));
        int logged = server.log().length();
        double refused = server.metric(REFUSED);
        try (var senders = new ConcurrentCallers(server.clientAddress(), CONNECTIONS)) {
            senders.stream(
                    500, ReadMode.READS_WHEN_TOLD, KvGrpc.getPipelineMethod(), _ -> requests);
            // A client that reads nothing learns of an end only if no response came before it.
            server.await(
                    "ended", () -> senders.ended() > 0 || server.metric(REFUSED) >= refused + 100);
            assertServes();
        }
        assertFalse(server.log().substring(logged).contains("OutOfMemoryError"), server::log);
    }

    private boolean isDone(MethodDescriptor<?, ?> what, Message request) {
        try (var caller = new ConcurrentCallers(server.clientAddress(), 1)) {
            caller.call(1, ReadMode.READS, what, _ -> request);
            server.await("over", () -> caller.ended() == 1);
            return caller.done() == 1;
        }
    }

    private static Message putLongKey(int number) {
        byte[] key = Arrays.copyOf("long/".getBytes(StandardCharsets.UTF_8), 8_000);
        key[key.length - 1] = (byte) number;
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFrom(key))
                .setValue(LARGE.substring(0, 64 << 10))
                .build();
    }

    /** Some were done, and the others know why they were not. */
    private static void assertTyped(ConcurrentCallers crowd) {
        assertTrue(crowd.done() > 0, () -> crowd.outcomes() + "");
        assertTrue(
                crowd.outcomes().keySet().stream()
                        .noneMatch(end -> end.startsWith(ConcurrentCallers.UNTYPED)),
                () -> crowd.outcomes() + "");
    }

    /** A small write is done, whatever the others do. */
    private void assertServes() {
        var request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("small")).build();
        server.await("serving", () -> isDone(KvGrpc.getPutMethod(), request));
    }
}
