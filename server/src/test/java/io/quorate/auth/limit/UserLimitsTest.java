package io.quorate.auth.limit;

import static io.quorate.boot.GrpcCalls.get;
import static io.quorate.boot.GrpcCalls.put;
import static io.quorate.boot.GrpcCalls.reason;
import static io.quorate.boot.GrpcCalls.right;
import static io.quorate.v1.Right.RIGHT_LEASE;
import static io.quorate.v1.Right.RIGHT_LOCK;
import static io.quorate.v1.Right.RIGHT_READ;
import static io.quorate.v1.Right.RIGHT_WRITE;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.NodeWithUsers;
import io.quorate.client.Bytes;
import io.quorate.client.Credentials;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.QuorumSettings;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.Compare;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GetResponse;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.wire.Address;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/** The limits for each user, at a whole node. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class UserLimitsTest {

    private static final WatchRequest WATCH =
            WatchRequest.newBuilder().setKey(GrpcCalls.bytes("k")).build();

    @TempDir Path directory;

    private static String add(NodeWithUsers node, String name) throws Exception {
        return node.add(name, right(RIGHT_READ), right(RIGHT_WRITE), right(RIGHT_LEASE));
    }

    private static GetResponse read(Channel channel) throws StatusException {
        return KvGrpc.newBlockingV2Stub(channel).get(get("", "k").build());
    }

    private static void assertOverloaded(String what, GrpcCalls.Call<?> call) {
        StatusException refusal = GrpcCalls.refusal(call);
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getStatus().getCode());
        assertEquals(
                "too many " + what + " of this user at this member; not done",
                refusal.getStatus().getDescription());
        ErrorDetail detail = GrpcCalls.detail(refusal);
        assertEquals(ErrorReason.OVERLOADED, detail.getReason());
        assertEquals(OperationOutcome.NOT_DONE, detail.getOutcome());
        assertTrue(detail.getRetryAfterMs() > 0);
    }

    private static void awaitServed(GrpcCalls.Call<?> call) throws Exception {
        Await.until(
                "the call is served", () -> reason(call) == ErrorReason.ERROR_REASON_UNSPECIFIED);
    }

    @Test
    void aPipelineBeyondTheRateIsAnsweredAsFarAsItWasLetIn() throws Exception {
        try (var node = new NodeWithUsers(directory, "--user-request-rate=5")) {
            Channel greedy = node.as(add(node, "greedy"));
            var leases = LeasesGrpc.newBlockingV2Stub(greedy);
            leases.grant(GrantLeaseRequest.newBuilder().setLease(7).setTtlMs(600_000).build());
            var operation = PipelineOperation.newBuilder().setPut(put("", "k")).build();
            var batch =
                    PipelineRequest.newBuilder()
                            .addAllOperations(Collections.nCopies(1_000, operation))
                            .build();
            var pipeline = KvGrpc.newBlockingV2Stub(greedy).pipeline();
            pipeline.write(batch);
            pipeline.write(batch);
            for (int results = 0; results < 1_000; ) results += pipeline.read().getResultsCount();
            assertOverloaded("requests a second", pipeline::read);
            assertOverloaded("requests a second", () -> read(greedy));
            assertEquals(2, node.refusals("user_requests"));

            leases.keepOnce(KeepLeaseRequest.newBuilder().setLease(7).build());
            assertEquals(1_000, read(node.as(add(node, "modest"))).getKv().getVersion());
            for (int i = 0; i < 100; i++) read(node.as(node.rootKey()));
        }
    }

    /** A waiter's first request and its polls have separate rates, each with a bound. */
    @Test
    void aWaiterAsksAgainWithoutUsingTheRequestsOrRenewalsOfItsUser() throws Exception {
        try (var node = new NodeWithUsers(directory, "--user-request-rate=1")) {
            Channel user =
                    node.as(
                            node.add(
                                    "app",
                                    right(RIGHT_READ),
                                    right(RIGHT_LEASE),
                                    right(RIGHT_LOCK)));
            var leases = LeasesGrpc.newBlockingV2Stub(user);
            var locks = LocksGrpc.newBlockingV2Stub(user);
            leases.grant(GrantLeaseRequest.newBuilder().setLease(7).setTtlMs(600_000).build());
            var lock = LockRequest.newBuilder().setName(GrpcCalls.bytes("jobs")).setLease(7);
            awaitServed(() ->
                    lock.setCreateRevision(
                            locks.lock(lock.build()).getFence().getCreateRevision()));
            var campaign =
                    CampaignRequest.newBuilder()
                            .setName(lock.getName())
                            .setLease(7)
                            .setCreateRevision(lock.getCreateRevision())
                            .build();

            var operation = PipelineOperation.newBuilder().setGet(get("", "k")).build();
            var minuteOfRequests =
                    PipelineRequest.newBuilder()
                            .addAllOperations(Collections.nCopies(60, operation))
                            .build();
            awaitServed(() -> {
                var pipeline = KvGrpc.newBlockingV2Stub(user).pipeline();
                pipeline.write(minuteOfRequests);
                return pipeline.read();
            });
            assertOverloaded("requests a second", () -> read(user));

            assertTrue(locks.lock(lock.build()).getHeld());
            assertTrue(ElectionsGrpc.newBlockingV2Stub(user).campaign(campaign).getElected());
            Await.until(
                    "the polls reach their own limit",
                    () -> reason(() -> locks.lock(lock.build())) == ErrorReason.OVERLOADED);
            leases.keepOnce(KeepLeaseRequest.newBuilder().setLease(7).build());
        }
    }

    @Test
    void aBatchToAQuorumKeyspaceIsRefusedForItsRate() throws Exception {
        try (var node = new NodeWithUsers(directory, "--user-request-rate=5");
                var root =
                        KvClient.builder()
                                .endpoints(List.of(node.address()))
                                .credentials(Credentials.apiKey(node.rootKey()))
                                .build()) {
            root.keyspaces().createQuorum("carts", KeyspaceLimits.NONE, QuorumSettings.DEFAULT);
            int ring = root.keyspace("carts").get(Bytes.utf8("k")).header().group();
            var greedy =
                    KvGrpc.newBlockingV2Stub(
                            GrpcCalls.with(
                                    node.as(add(node, "greedy")), "quorate-group", "" + ring));
            var operation = PipelineOperation.newBuilder().setGet(get("carts", "k")).build();
            var batch =
                    PipelineRequest.newBuilder()
                            .setUnordered(true)
                            .addAllOperations(Collections.nCopies(1_000, operation))
                            .build();
            var first = greedy.pipeline();
            first.write(batch);
            first.read();

            var second = greedy.pipeline();
            second.write(batch);
            assertOverloaded("requests a second", second::read);
        }
    }

    /** The batch has 100 KB on the wire, and waits behind results that nobody reads. */
    @Test
    void aWaitingRequestHoldsItsShareAtItsSizeWhenParsed() throws Exception {
        try (var node = new NodeWithUsers(directory, "--user-memory-percent=1")) {
            Channel user = node.as(add(node, "app"));
            KvGrpc.newBlockingV2Stub(user)
                    .put(
                            put("", "large")
                                    .setValue(ByteString.copyFrom(new byte[1_000_000]))
                                    .build());
            var large = PipelineOperation.newBuilder().setGet(get("", "large"));
            var compares =
                    Txn.newBuilder()
                            .addAllCompares(Collections.nCopies(100, Compare.getDefaultInstance()));
            var txn =
                    PipelineOperation.newBuilder().setTxn(TxnRequest.newBuilder().setTxn(compares));
            var waiting = KvGrpc.newBlockingV2Stub(user).pipeline();
            waiting.write(
                    PipelineRequest.newBuilder()
                            .addAllOperations(Collections.nCopies(100, large.build()))
                            .addAllOperations(Collections.nCopies(500, txn.build()))
                            .build());
            Await.until(
                    "the share is used up",
                    () -> reason(() -> read(user)) == ErrorReason.OVERLOADED);
            assertOverloaded("bytes of unanswered requests", () -> read(user));

            waiting.cancel("enough", null);
            awaitServed(() -> read(user));
        }
    }

    @Test
    void bytesWatchesAndConnectionsAreLimited() throws Exception {
        try (var node =
                new NodeWithUsers(
                        directory,
                        "--user-byte-rate=64KiB",
                        "--user-watches-max=1",
                        "--user-connections-max=2")) {
            String key = add(node, "app");
            var watches = WatchGrpc.newBlockingV2Stub(node.as(key));
            var first = watches.watch(WATCH);
            first.read();
            assertOverloaded("watches", () -> watches.watch(WATCH).read());
            first.cancel("enough", null);
            awaitServed(() -> watches.watch(WATCH).read());

            ManagedChannel second = node.connect();
            Channel third = GrpcCalls.withSecret(node.connect(), key);
            read(GrpcCalls.withSecret(second, key));
            assertOverloaded("connections", () -> read(third));
            second.shutdownNow();
            awaitServed(() -> read(third));

            putLargeValues(node, 4);
            var pages = KvGrpc.newBlockingV2Stub(third).range(RangeRequest.getDefaultInstance());
            while (pages.hasNext()) pages.read();
            assertOverloaded("bytes a second", () -> read(third));
        }
    }

    @Test
    void unreadResponsesHoldTheShareOfTheirUserAlone() throws Exception {
        try (var node = new NodeWithUsers(directory, "--user-memory-percent=1")) {
            String lazy = add(node, "lazy");
            putLargeValues(node, 8);
            ManagedChannel connection = node.connect();
            Await.until(
                    "the share is used up",
                    () -> {
                        var _ =
                                KvGrpc.newBlockingV2Stub(GrpcCalls.withSecret(connection, lazy))
                                        .range(RangeRequest.getDefaultInstance());
                        return reason(() -> read(node.as(lazy))) == ErrorReason.OVERLOADED;
                    });
            assertTrue(node.refusals("user_memory") > 0);
            read(node.as(add(node, "keen")));
            connection.shutdownNow();
            awaitServed(() -> read(node.as(lazy)));
        }
    }

    @Test
    void unreadResponsesOfEtcdsApiHoldTheShareOfTheirUser() throws Exception {
        try (var node = new NodeWithUsers(directory, "--user-memory-percent=1")) {
            String lazy = add(node, "lazy");
            putLargeValues(node, 20);
            Address to = Address.parse(node.address());
            try (var socket = new Socket()) {
                socket.setReceiveBufferSize(4096);
                socket.connect(new InetSocketAddress(to.host(), to.port()));
                String allKeys = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";
                String request =
                        """
                        POST /v3/kv/range HTTP/1.1\r
                        host: localhost\r
                        authorization: %s\r
                        content-length: %d\r
                        \r
                        %s\
                        """
                                .formatted(lazy, allKeys.length(), allKeys);
                socket.getOutputStream().write(request.getBytes(UTF_8));
                assertEquals(
                        "HTTP/1.1 200", new String(socket.getInputStream().readNBytes(12), UTF_8));

                assertOverloaded("bytes of unread responses", () -> read(node.as(lazy)));
                read(node.as(add(node, "keen")));
            }
            awaitServed(() -> read(node.as(lazy)));
        }
    }

    private static void putLargeValues(NodeWithUsers node, int count) throws Exception {
        var root = KvGrpc.newBlockingV2Stub(node.as(node.rootKey()));
        var value = ByteString.copyFrom(new byte[1_000_000]);
        for (int i = 0; i < count; i++) root.put(put("", "large" + i).setValue(value).build());
    }
}
