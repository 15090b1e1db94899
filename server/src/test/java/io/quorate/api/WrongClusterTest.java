package io.quorate.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.auth.AccessControl;
import io.quorate.call.GrpcErrors;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.WatchGrpc;
import io.quorate.wire.ClusterHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.Optional;

/** Calls that name the cluster that they are meant for. */
class WrongClusterTest {

    private static final long HERE = 0xC0FFEE;

    private final HeaderChecks checks =
            new HeaderChecks(HERE, Optional::empty, _ -> false, () -> 0);
    private final AccessControl access = TestDispatcher.withoutUsers();

    @AfterEach
    void stop() {
        access.stop();
    }

    @Test
    void callsForThisClusterAndCallsThatNameNonePass() {
        assertEquals(Optional.empty(), respond(KvGrpc.getPutMethod(), ClusterHeader.text(HERE)));
        assertEquals(Optional.empty(), respond(KvGrpc.getPutMethod(), ""));
    }

    @Test
    void callsForAnotherClusterAreRefusedAsNotDoneWithThisClustersId() {
        for (MethodDescriptor<?, ?> method :
                new MethodDescriptor<?, ?>[] {
                    KvGrpc.getPutMethod(),
                    KvGrpc.getRangeMethod(),
                    KvGrpc.getPipelineMethod(),
                    WatchGrpc.getWatchMethod(),
                    ClusterGrpc.getRemoveMembersMethod(),
                    ClusterGrpc.getStatusMethod()
                }) {
            ErrorDetail detail = respond(method, ClusterHeader.text(HERE + 1)).orElseThrow();
            assertEquals(ErrorReason.WRONG_CLUSTER, detail.getReason());
            assertEquals(OperationOutcome.NOT_DONE, detail.getOutcome());
            assertEquals(HERE, detail.getLeader().getClusterId());
        }
    }

    @Test
    void aMalformedIdCountsAsAnotherCluster() {
        for (String name : new String[] {"c0ffee", "0000000000C0FFEE", "x".repeat(5_000)}) {
            ErrorReason reason = respond(KvGrpc.getPutMethod(), name).orElseThrow().getReason();
            assertEquals(ErrorReason.WRONG_CLUSTER, reason);
        }
    }

    /** How a call is refused; empty if it is not. */
    private <Q, R> Optional<ErrorDetail> respond(MethodDescriptor<Q, R> method, String meant) {
        var headers = new Metadata();
        if (!meant.isEmpty()) headers.put(ClusterHeader.KEY, meant);
        var call = new Recording<>(method);
        TestDispatcher.start(
                        checks,
                        access,
                        AccessControl.Port.CLIENTS,
                        call,
                        headers,
                        (begun, _) -> {
                            call.isBegun = true;
                            return new ServerCall.Listener<>() {};
                        })
                .onHalfClose();
        assertEquals(call.isBegun, call.refusal.isEmpty());
        return call.refusal;
    }

    /** A call that notes how it is closed. */
    private static final class Recording<Q, R> extends ServerCall<Q, R> {

        private final MethodDescriptor<Q, R> method;
        private Optional<ErrorDetail> refusal = Optional.empty();
        private boolean isBegun;

        Recording(MethodDescriptor<Q, R> method) {
            this.method = method;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            var refused = status.asRuntimeException(trailers);
            refusal = Optional.of(GrpcErrors.detail(refused));
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(R message) {}

        @Override
        public boolean isCancelled() {
            return false;
        }
    }
}
