package io.quorate.api;

import static io.quorate.boot.GrpcCalls.begin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.BlockingClientCall;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.NodeWithUsers;
import io.quorate.call.memory.CallMemory;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.WatchGrpc;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.SignInRequest;
import io.quorate.wire.GroupHeader;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Which requests a whole node reads and parses. Anonymous has no right. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class RequestParsingTest {

    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    private static final String REFUSED = "server_requests_refused_total";

    private NodeWithUsers node;
    private Channel root;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        node = new NodeWithUsers(directory);
        node.revokeRole("anonymous", "unrestricted");
        root = node.as(node.rootKey());
    }

    @AfterAll
    void stop() {
        node.close();
    }

    private static Status.Code endOf(BlockingClientCall<?, ?> call) {
        return assertThrows(StatusException.class, call::read).getStatus().getCode();
    }

    @Test
    void anUnauthenticatedCallerIsRefusedBeforeItSendsARequest() {
        for (Channel caller : List.of(node.anonymous(), node.as("qk_wrong"), node.as("no token"))) {
            for (Channel channel :
                    List.of(caller, GrpcCalls.with(caller, GroupHeader.KEY.name(), "1"))) {
                assertEquals(
                        Status.Code.UNAUTHENTICATED, endOf(begin(channel, KvGrpc.getPutMethod())));
                assertEquals(
                        Status.Code.UNAUTHENTICATED, endOf(begin(channel, KvGrpc.getTxnMethod())));
            }
        }
    }

    /** A request counts until its client ends the call, which these never do. */
    @Test
    void unauthenticatedRequestsLeaveTheBudgetToUsers() throws Exception {
        var large = ByteString.copyFrom(new byte[1 << 20]);
        var check = HealthCheckRequest.newBuilder().setServiceBytes(large).build();
        var signIn = SignInRequest.newBuilder().setUserBytes(large).build();
        var etcdPut = Etcd.PutRequest.newBuilder().setKey(KEY).setValue(large).build();
        long budget = CallMemory.requestBytesMax(Runtime.getRuntime().maxMemory());
        double refused = node.metric(REFUSED);
        ManagedChannel caller = node.connect();
        try {
            for (long sent = 0; sent <= budget; sent += 3L * large.size()) {
                send(caller, HealthGrpc.getCheckMethod(), check);
                send(caller, AuthGrpc.getSignInMethod(), signIn);
                send(caller, KVGrpc.getPutMethod(), etcdPut);
            }
            long beyond = budget / 2 / large.size();
            Await.until("most are refused", () -> node.metric(REFUSED) > refused + beyond);

            KvGrpc.newBlockingV2Stub(root)
                    .put(PutRequest.newBuilder().setKey(KEY).setValue(large).build());
            KVGrpc.newBlockingV2Stub(root).put(etcdPut);
            var signedOut = KVGrpc.newBlockingV2Stub(node.as("qt_ended"));
            assertEquals(
                    "UNAUTHENTICATED: etcdserver: invalid auth token",
                    assertThrows(StatusException.class, () -> signedOut.put(etcdPut)).getMessage());
            GrpcCalls.signIn(node.anonymous(), "root", NodeWithUsers.ROOT_PASSWORD);
        } finally {
            caller.shutdownNow();
        }
        Await.until("all is released", () -> node.metric("server_request_bytes") == 0);
    }

    @Test
    void aRangeBetweenTwoLongKeysIsNotEmpty() throws Exception {
        var create =
                Etcd.WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("p".repeat(9_000) + "a"))
                        .setRangeEnd(ByteString.copyFromUtf8("p".repeat(9_000) + "b"));
        var call = begin(root, WatchGrpc.getWatchMethod());
        call.write(Etcd.WatchRequest.newBuilder().setCreateRequest(create).build());

        assertNotEquals("mvcc: watcher range is empty", call.read().getCancelReason());
        call.cancel("the test is over", null);
    }

    private static <Q> void send(Channel channel, MethodDescriptor<Q, ?> method, Q request)
            throws InterruptedException {
        try {
            begin(channel, method).write(request);
        } catch (StatusException refused) {
            assertEquals(Status.Code.RESOURCE_EXHAUSTED, refused.getStatus().getCode());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 1_000})
    void aMalformedRequestIsRefusedWithItsType(int size) throws Exception {
        byte[] garbage = new byte[size];
        Arrays.fill(garbage, (byte) 0xff);
        for (MethodDescriptor<?, ?> method :
                List.of(
                        HealthGrpc.getCheckMethod(),
                        KvGrpc.getPutMethod(),
                        KvGrpc.getTxnMethod(),
                        KvGrpc.getPipelineMethod(),
                        KVGrpc.getPutMethod(),
                        WatchGrpc.getWatchMethod())) {
            var call = begin(root, method.toBuilder(new Raw(), new Raw()).build());
            call.write(garbage);
            call.halfClose();

            Status end = assertThrows(StatusException.class, call::read).getStatus();
            assertEquals(Status.Code.INTERNAL, end.getCode(), method::getFullMethodName);
            assertTrue(
                    end.getDescription().matches("the request is no valid .*Request"),
                    end::toString);
        }
    }

    /** A group takes 1,024 of them at once. */
    @Test
    void aPipelineThatEndsWithAMalformedBatchFreesItsPlace() throws Exception {
        var method = KvGrpc.getPipelineMethod().toBuilder(new Raw(), new Raw()).build();
        for (int i = 0; i < 1_100; i++) {
            var call = begin(root, method);
            call.write(new byte[] {-1});
            assertEquals(Status.Code.INTERNAL, endOf(call));
        }
    }

    private static final class Raw implements MethodDescriptor.Marshaller<byte[]> {

        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            throw new AssertionError("a response has come");
        }
    }

    @Test
    void aCompressedRequestWithUnknownGroupsIsServed() throws Exception {
        var numbers = UnknownFieldSet.newBuilder();
        for (int number = 1; number < 1_000; number++) numbers.mergeVarintField(number, 1);
        var group = UnknownFieldSet.Field.newBuilder().addGroup(numbers.build()).build();
        var unknown = UnknownFieldSet.newBuilder().addField(100, group).build();
        ByteString value = ByteString.copyFrom(new byte[100_000]);
        var kv = KvGrpc.newBlockingV2Stub(root);

        kv.withCompression("gzip")
                .put(
                        PutRequest.newBuilder()
                                .setKey(KEY)
                                .setValue(value)
                                .setUnknownFields(unknown)
                                .build());

        assertEquals(value, kv.get(GetRequest.newBuilder().setKey(KEY).build()).getKv().getValue());
    }
}
