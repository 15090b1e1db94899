package io.quorate.auth;

import static io.quorate.boot.GrpcCalls.assertDenied;
import static io.quorate.boot.GrpcCalls.assertRefused;
import static io.quorate.boot.GrpcCalls.assertUnauthenticated;
import static io.quorate.boot.GrpcCalls.done;
import static io.quorate.boot.GrpcCalls.get;
import static io.quorate.boot.GrpcCalls.onKey;
import static io.quorate.boot.GrpcCalls.put;
import static io.quorate.boot.GrpcCalls.reason;
import static io.quorate.boot.GrpcCalls.right;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.Status;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.NodeWithUsers;
import io.quorate.boot.TestNodes;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.DisableAuthRequest;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RevokeLeaseRequest;
import io.quorate.v1.Right;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** What the time before users leaves open, and what closes it. */
@Tag("slow")
@Timeout(120)
final class OpenClusterTest {

    private static final String CONSOLE_KEYS = "GET /console/keys?keyspace=default HTTP/1.1";

    @TempDir private Path directory;

    @Test
    void aMemberThatRequiresUsersServesNobodyElseBeforeAndAfterTheyAreOn() throws Exception {
        try (var nodes = new TestNodes(directory, 1)) {
            nodes.start(1);
            var open = KvGrpc.newBlockingV2Stub(nodes.plain(nodes.clientPort(1)));
            done(() -> open.put(put("", "k").build()));
            assertTrue(nodes.http(1, CONSOLE_KEYS).startsWith("HTTP/1.1 200"));

            nodes.start(1, "--require-users=on");
            nodes.awaitReady(1);
            Channel member = nodes.plain(nodes.clientPort(1));
            var anonymous = KvGrpc.newBlockingV2Stub(member);
            List<GrpcCalls.Call<?>> calls =
                    List.of(
                            () -> anonymous.get(get("", "k").build()),
                            () -> anonymous.put(put("", "k").build()),
                            () -> anonymous.range(RangeRequest.getDefaultInstance()).read());
            for (var call : calls)
                assertRefused(Status.Code.FAILED_PRECONDITION, ErrorReason.USERS_OFF, call);
            var asPeer =
                    KvGrpc.newBlockingV2Stub(nodes.plain(nodes.config(1).addresses().peerListen()));
            var asEtcdctl = EnableAuthRequest.newBuilder().setOpen(true).build();
            assertEquals(ErrorReason.USERS_OFF, reason(() -> asPeer.get(get("", "k").build())));
            assertEquals(
                    ErrorReason.USERS_OFF,
                    reason(() -> AuthGrpc.newBlockingV2Stub(member).enable(asEtcdctl)));
            assertFalse(nodes.http(1, CONSOLE_KEYS).startsWith("HTTP/1.1 200"));

            var enable = EnableAuthRequest.newBuilder().setRootPassword("secret").build();
            Await.until(
                    "users are on",
                    () ->
                            reason(() -> AuthGrpc.newBlockingV2Stub(member).enable(enable))
                                    == ErrorReason.ERROR_REASON_UNSPECIFIED);
            for (var call : calls) assertUnauthenticated(call);
            Channel asRoot =
                    GrpcCalls.withSecret(member, GrpcCalls.signIn(member, "root", "secret"));
            var root = KvGrpc.newBlockingV2Stub(asRoot);
            assertEquals(1, done(() -> root.get(get("", "k").build())).getKv().getVersion());

            var ofKey = WatchRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
            var watch = WatchGrpc.newBlockingV2Stub(asRoot).watch(ofKey);
            watch.read();
            AuthGrpc.newBlockingV2Stub(asRoot).disable(DisableAuthRequest.getDefaultInstance());
            assertEquals(ErrorReason.USERS_OFF, reason(watch::read));
        }
    }

    @Test
    void everybodysLeaseStaysUsableAndOnlyAWriterOfItsKeysRevokesIt() throws Exception {
        try (var node = new NodeWithUsers(directory)) {
            var grant = GrantLeaseRequest.newBuilder().setTtlMs(600_000).build();
            long lease =
                    done(() -> LeasesGrpc.newBlockingV2Stub(node.anonymous()).grant(grant))
                            .getLease();
            done(() ->
                    KvGrpc.newBlockingV2Stub(node.anonymous())
                            .put(put("", "service").setLease(lease).build()));
            var other =
                    LeasesGrpc.newBlockingV2Stub(
                            node.as(
                                    node.add(
                                            "other",
                                            right(Right.RIGHT_LEASE),
                                            onKey(Right.RIGHT_WRITE, "", "own"))));
            var writer =
                    LeasesGrpc.newBlockingV2Stub(
                            node.as(
                                    node.add(
                                            "writer",
                                            right(Right.RIGHT_LEASE),
                                            onKey(Right.RIGHT_WRITE, "", "service"))));
            var revoke = RevokeLeaseRequest.newBuilder().setLease(lease).build();

            assertDenied(() -> other.revoke(revoke));
            done(() -> other.keepOnce(KeepLeaseRequest.newBuilder().setLease(lease).build()));
            assertEquals(1, done(() -> writer.revoke(revoke)).getDeleted());
        }
    }
}
