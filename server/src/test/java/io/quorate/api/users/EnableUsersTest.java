package io.quorate.api.users;

import static io.quorate.boot.GrpcCalls.begin;
import static io.quorate.boot.GrpcCalls.done;
import static io.quorate.boot.GrpcCalls.get;
import static io.quorate.boot.GrpcCalls.put;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.quorate.boot.NodeWithUsers;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.DisableAuthRequest;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.KvGrpc;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Calls that are open at a whole node while users are turned on. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class EnableUsersTest {

    @Test
    void anOpenCallIsJudgedByTheRightsAtItsEnd(@TempDir Path directory) throws Exception {
        try (var node = new NodeWithUsers(directory)) {
            Channel root = node.as(node.rootKey());
            var auth = AuthGrpc.newBlockingV2Stub(root);
            done(() -> auth.disable(DisableAuthRequest.getDefaultInstance()));
            double before = node.metric("anonymous_calls_total");
            Channel anonymous = node.anonymous();
            var allowed = open(anonymous, KvGrpc.getPutMethod(), put("", "allowed").build());
            var write = open(anonymous, KvGrpc.getPutMethod(), put("", "refused").build());
            var read = open(anonymous, KvGrpc.getGetMethod(), get("", "allowed").build());

            // This call follows them on their connection, so they have begun.
            done(() -> auth.enable(EnableAuthRequest.getDefaultInstance()));
            allowed.halfClose();
            allowed.read();
            assertEquals(before + 1, node.metric("anonymous_calls_total"));
            node.revokeRole("anonymous", "unrestricted");

            for (BlockingClientCall<?, ?> call : List.of(write, read)) {
                call.halfClose();
                Status status = assertThrows(StatusException.class, call::read).getStatus();
                assertEquals(Status.Code.UNAUTHENTICATED, status.getCode());
            }
            var kv = KvGrpc.newBlockingV2Stub(root);
            assertEquals(1, kv.get(get("", "allowed").build()).getKv().getVersion());
            assertFalse(kv.get(get("", "refused").build()).hasKv());
        }
    }

    @Test
    void openCallsCountTowardTheLimitsOfAnonymous(@TempDir Path directory) throws Exception {
        try (var node = new NodeWithUsers(directory, "--user-request-rate=1")) {
            var auth = AuthGrpc.newBlockingV2Stub(node.as(node.rootKey()));
            done(() -> auth.disable(DisableAuthRequest.getDefaultInstance()));
            var calls =
                    Stream.generate(() -> begin(node.anonymous(), KvGrpc.getPutMethod()))
                            .limit(200)
                            .toList();
            done(() -> auth.enable(EnableAuthRequest.getDefaultInstance()));

            StatusException refusal =
                    assertThrows(
                            StatusException.class,
                            () -> {
                                for (var call : calls) {
                                    call.write(put("", "key").build());
                                    call.halfClose();
                                    call.read();
                                }
                            });

            assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getStatus().getCode());
        }
    }

    /** Sends its request too, but not its end. */
    private static <Q, A> BlockingClientCall<Q, A> open(
            Channel channel, MethodDescriptor<Q, A> method, Q request)
            throws StatusException, InterruptedException {
        var call = begin(channel, method);
        call.write(request);
        return call;
    }
}
