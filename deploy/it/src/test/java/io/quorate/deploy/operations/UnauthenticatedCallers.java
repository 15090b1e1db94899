package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import io.quorate.deploy.harness.Eventually;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.wire.AuthorizationHeader;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Callers with a wrong API key, who take all the memory that one member gives them. */
final class UnauthenticatedCallers implements AutoCloseable {

    private static final ByteString LARGE = ByteString.copyFrom(new byte[1 << 20]);

    /** More than the budget for the requests of users would hold. */
    private static final int CALLS = 60;

    private final ManagedChannel connection;
    private final Queue<Status.Code> ends = new ConcurrentLinkedQueue<>();

    UnauthenticatedCallers(String address) {
        connection = PlainClient.connect(address);
    }

    /** Sends large health checks and never ends them. Returns when some are refused. */
    void fillBudget() {
        var headers = new Metadata();
        headers.put(AuthorizationHeader.KEY, AuthorizationHeader.text("qk_wrong"));
        Channel channel =
                ClientInterceptors.intercept(
                        connection, MetadataUtils.newAttachHeadersInterceptor(headers));
        // gRPC holds a unary request back until its call is half closed.
        var method =
                HealthGrpc.getCheckMethod().toBuilder()
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .build();
        for (int i = 0; i < CALLS; i++) {
            var call = channel.newCall(method, CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ends.add(status.getCode());
                        }
                    },
                    new Metadata());
            call.sendMessage(HealthCheckRequest.newBuilder().setServiceBytes(LARGE).build());
        }
        Eventually.holds(() -> assertTrue(ends.size() > CALLS * 3 / 4, ends::toString));
        for (Status.Code end : ends) assertEquals(Status.Code.RESOURCE_EXHAUSTED, end);
    }

    /** The same connection has root's certificate, and leads to the same member. */
    void assertUserIsServed() {
        var kv = KvGrpc.newBlockingV2Stub(connection).withDeadlineAfter(Duration.ofSeconds(30));
        ByteString key = ByteString.copyFromUtf8("large");
        try {
            kv.put(PutRequest.newBuilder().setKey(key).setValue(LARGE).build());
            kv.delete(DeleteRequest.newBuilder().setKey(key).build());
        } catch (StatusException failed) {
            throw new AssertionError("a user is not served", failed);
        }
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
