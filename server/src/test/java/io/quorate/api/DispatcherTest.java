package io.quorate.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.TestAccessControl;
import io.quorate.call.AccessErrors;
import io.quorate.call.GrpcErrors;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.transport.Responses;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PutRequest;
import io.quorate.wire.ClusterHeader;
import io.quorate.wire.KeyspaceHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The order of the dispatcher's steps, also while one of them waits. */
final class DispatcherTest {

    private final TestAccessControl node = new TestAccessControl();

    /** What the client and the service have seen, in order. */
    private final List<String> events = new ArrayList<>();

    private ServerCall<?, ?> served;

    @BeforeEach
    void enableUsers() {
        node.enable();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void theHeadersAreCheckedFirstAndThenTheCallerBeforeAnyRequestIsRead() {
        var headers = new Metadata();
        headers.put(ClusterHeader.KEY, ClusterHeader.text(2));
        openPut(headers);
        openPut(new Metadata());
        node.runLoop();
        assertEquals(List.of("WRONG_CLUSTER", "UNAUTHENTICATED"), events);
    }

    @Test
    void aUnaryCallIsServedOnlyWhenItsClientHasEndedItsSide() {
        var client = openPut(node.addUser("app", Grant.of(Right.WRITE)));
        client.onMessage(put("a"));
        assertEquals(List.of("read"), events);
        client.onHalfClose();
        assertEquals(List.of("read", "started", "a", "half-closed"), events);
    }

    @Test
    void aRightThatEndsBeforeThenIsMissed() {
        var client = openPut(node.addUser("app", Grant.of(Right.WRITE), Grant.of(Right.READ)));
        client.onMessage(put("a"));
        node.change(new AccountChange.RemoveGrants("app", List.of(Grant.of(Right.WRITE))));
        client.onHalfClose();
        node.runLoop();
        assertEquals(List.of("read", "PERMISSION_DENIED"), events);
    }

    @Test
    void aNodeThatCannotCatchUpDoesNotClaimThatARightIsMissing() {
        node.replica.confirmsReads = false;
        openPut(node.addUser("app", Grant.of(Right.READ))).onMessage(put("a"));
        node.runLoop();
        assertEquals(List.of("read", "NOT_CONFIRMED"), events);
    }

    @Test
    void aCallThatIsCancelledWhileItWaitsNeverReachesItsService() {
        var client = openPut(node.addUser("app", Grant.of(Right.READ)));
        client.onMessage(put("a"));
        client.onHalfClose();
        client.onCancel();
        node.change(new AccountChange.AddGrants("app", List.of(Grant.of(Right.WRITE))));
        node.runLoop();
        assertEquals(List.of("read"), events);
    }

    @Test
    void aHeaderThatNamesAHiddenKeyspaceIsRefusedBeforeAnyRequestIsRead() {
        Metadata app = node.addUser("app", Grant.of(Right.LEASE));
        app.put(KeyspaceHeader.KEY, "unknown");
        openPut(app);
        node.runLoop();
        assertEquals(List.of("PERMISSION_DENIED"), events);
    }

    @Test
    void theRequestsOfAStreamKeepTheirOrderWhileOneWaits() {
        var client =
                openPipeline(
                        node.addUser(
                                "app",
                                TestAccessControl.grant(
                                        Right.WRITE, Grant.ALL_KEYSPACES, "b", "c")));
        client.onMessage(batch("a"));
        client.onMessage(batch("b"));
        client.onHalfClose();
        assertEquals(List.of("started"), events);
        node.runLoop();
        assertEquals(List.of("started", "a", "b", "half-closed"), events);
    }

    @Test
    void aStreamOfWritesIsRefusedOnlyAfterItsServiceHasAnsweredWhatItGot() {
        var client = openPipeline(node.addUser("app", Grant.of(Right.WRITE)));
        client.onMessage(batch("a"));
        node.change(new AccountChange.DeleteKey("app", "main"));
        client.onMessage(batch("b"));
        client.onMessage(batch("c"));
        node.runLoop();
        client.onMessage(batch("d"));
        node.runLoop();
        assertEquals(List.of("started", "a", "half-closed"), events);
        served.close(Status.OK, new Metadata());
        assertEquals("UNAUTHENTICATED", events.getLast());
    }

    @Test
    void anIdleStreamEndsWithItsCredential() {
        openPipeline(node.addUser("app", Grant.of(Right.WRITE)));
        node.change(new AccountChange.DeleteKey("app", "main"));
        node.access.tick();
        assertEquals(List.of("started", "UNAUTHENTICATED", "cancelled"), events);
    }

    /** Otherwise the client's one retry could be forwarded with the same outdated generation. */
    @Test
    void aNodeCatchesUpBeforeItPassesOnTheRefusalOfAnApiKey() {
        openPipeline(node.addUser("app", Grant.of(Right.WRITE)));
        Responses.refuse(served, AccessErrors.of(Access.UNAUTHENTICATED));
        assertEquals(List.of("started"), events);
        node.runLoop();
        assertEquals(List.of("started", "UNAUTHENTICATED"), events);
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    private static PipelineRequest batch(String key) {
        return PipelineRequest.newBuilder()
                .addOperations(PipelineOperation.newBuilder().setPut(put(key)))
                .build();
    }

    private ServerCall.Listener<PutRequest> openPut(Metadata headers) {
        return open(KvGrpc.getPutMethod(), headers, PutRequest::getKey);
    }

    private ServerCall.Listener<PipelineRequest> openPipeline(Metadata headers) {
        return open(
                KvGrpc.getPipelineMethod(),
                headers,
                batch -> batch.getOperations(0).getPut().getKey());
    }

    private <Q, A> ServerCall.Listener<Q> open(
            MethodDescriptor<Q, A> method, Metadata headers, Function<Q, ByteString> key) {
        return TestDispatcher.start(
                TestDispatcher.NOT_PAUSED,
                node.access,
                Port.CLIENTS,
                new RecordedCall<>(method),
                headers,
                (call, _) -> {
                    events.add("started");
                    served = call;
                    return new RecordedService<>(key);
                });
    }

    private final class RecordedService<Q> extends ServerCall.Listener<Q> {

        private final Function<Q, ByteString> key;

        RecordedService(Function<Q, ByteString> key) {
            this.key = key;
        }

        @Override
        public void onMessage(Q request) {
            events.add(key.apply(request).toStringUtf8());
        }

        @Override
        public void onHalfClose() {
            events.add("half-closed");
        }

        @Override
        public void onCancel() {
            events.add("cancelled");
        }
    }

    private final class RecordedCall<Q, A> extends ServerCall<Q, A> {

        private final MethodDescriptor<Q, A> method;

        RecordedCall(MethodDescriptor<Q, A> method) {
            this.method = method;
        }

        @Override
        public void request(int messages) {
            events.add("read");
        }

        @Override
        public void close(Status status, Metadata trailers) {
            events.add(GrpcErrors.detailOf(status.asRuntimeException(trailers)).getReason().name());
        }

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(A response) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public Attributes getAttributes() {
            return TestDispatcher.LOOPBACK;
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }
    }
}
