package io.quorate.api.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.MetadataUtils;
import io.quorate.boot.TestNodes;
import io.quorate.boot.config.KvdConfig;
import io.quorate.call.GrpcErrors;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PutRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** The two listeners of a node: their limits, and how they stop. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class GrpcServersTest {

    private TestNodes nodes;
    private ManagedChannel asClient;
    private ManagedChannel asPeer;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        nodes = new TestNodes(directory, 1);
        KvdConfig config = nodes.start(1);
        asClient = nodes.plain(config.addresses().clientListen());
        asPeer = nodes.plain(config.addresses().peerListen());
        var health =
                HealthGrpc.newBlockingV2Stub(asClient)
                        .watch(HealthCheckRequest.getDefaultInstance());
        while (health.read().getStatus() != ServingStatus.SERVING) {}
        health.cancel("the node serves", null);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void aStopTellsThePipelinesOnBothPortsThatTheRestIsNotDone() throws Exception {
        var pipelines =
                List.of(
                        KvGrpc.newBlockingV2Stub(asClient).pipeline(),
                        KvGrpc.newBlockingV2Stub(asPeer).pipeline());
        var put = PipelineOperation.newBuilder().setPut(put(1));
        for (var pipeline : pipelines) {
            pipeline.write(PipelineRequest.newBuilder().addOperations(put).build());
            assertTrue(pipeline.read().getResults(0).hasPut());
        }
        nodes.stop(1);
        for (var pipeline : pipelines) {
            var end = assertThrows(StatusException.class, pipeline::read);
            ErrorDetail detail = GrpcErrors.detail(StatusProto.fromThrowable(end));
            assertEquals(ErrorReason.SHUTTING_DOWN, detail.getReason());
            assertEquals(OperationOutcome.NOT_DONE, detail.getOutcome());
        }
    }

    @Test
    void messagesAndHeadersOverTheLimitsWriteNothing() throws StatusException {
        var kv = KvGrpc.newBlockingV2Stub(asClient);
        long before = kv.put(put(1 << 20)).getHeader().getRevision();

        var tooLong = assertThrows(StatusException.class, () -> kv.put(put(2 << 20)));
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, tooLong.getStatus().getCode());
        var headers = new Metadata();
        headers.put(
                Metadata.Key.of("long", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(21 << 10));
        var wordy = kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
        assertThrows(StatusException.class, () -> wordy.put(put(1)));

        assertEquals(before + 1, kv.put(put(1)).getHeader().getRevision());
    }

    private static PutRequest put(int bytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
    }
}
