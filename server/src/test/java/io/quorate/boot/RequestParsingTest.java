package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.wire.GroupHeader;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Which requests a whole node reads and parses. Anonymous has no right. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class RequestParsingTest {

    private static final ByteString KEY = ByteString.copyFromUtf8("key");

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

    /** Sends the headers of a call at once, also of a unary one. */
    private static <Q, A> BlockingClientCall<Q, A> begin(
            Channel channel, MethodDescriptor<Q, A> method) {
        var stream = method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
        return ClientCalls.blockingBidiStreamingCall(channel, stream, CallOptions.DEFAULT);
    }

    private static Status.Code endOf(BlockingClientCall<?, ?> call) {
        return assertThrows(StatusException.class, call::read).getStatus().getCode();
    }

    @Test
    void aStrangerIsRefusedBeforeItSendsARequest() {
        for (Channel stranger :
                List.of(node.anonymous(), node.as("qk_wrong"), node.as("no token"))) {
            for (Channel channel :
                    List.of(stranger, UserCluster.with(stranger, GroupHeader.KEY.name(), "1"))) {
                assertEquals(
                        Status.Code.UNAUTHENTICATED, endOf(begin(channel, KvGrpc.getPutMethod())));
                assertEquals(
                        Status.Code.UNAUTHENTICATED, endOf(begin(channel, KvGrpc.getTxnMethod())));
            }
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
