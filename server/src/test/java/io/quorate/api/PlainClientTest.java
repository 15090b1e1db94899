package io.quorate.api;

import static io.quorate.boot.GrpcCalls.assertDenied;
import static io.quorate.boot.GrpcCalls.assertUnauthenticated;
import static io.quorate.boot.GrpcCalls.bytes;
import static io.quorate.boot.GrpcCalls.detail;
import static io.quorate.boot.GrpcCalls.done;
import static io.quorate.boot.GrpcCalls.get;
import static io.quorate.boot.GrpcCalls.in;
import static io.quorate.boot.GrpcCalls.onKey;
import static io.quorate.boot.GrpcCalls.put;
import static io.quorate.boot.GrpcCalls.reason;
import static io.quorate.boot.GrpcCalls.refusal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.reflection.v1alpha.ServerReflectionGrpc;
import io.grpc.reflection.v1alpha.ServerReflectionRequest;
import io.grpc.reflection.v1alpha.ServiceResponse;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.GrpcCalls.Call;
import io.quorate.boot.UserCluster;
import io.quorate.boot.UserCluster.Account;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.CreateKeyspaceInNewGroupRequest;
import io.quorate.v1.DeleteKeyspaceRequest;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.Replication;
import io.quorate.v1.Right;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** A client that names only keyspaces, at each member of a cluster with users. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class PlainClientTest {

    private static UserCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new UserCluster(directory);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static KvGrpc.KvBlockingV2Stub kv(int node) {
        return KvGrpc.newBlockingV2Stub(cluster.root(node));
    }

    private static KeyspacesGrpc.KeyspacesBlockingV2Stub keyspaces(int node) {
        return KeyspacesGrpc.newBlockingV2Stub(cluster.root(node));
    }

    private static TxnRequest txn(String keyspace, long lease) {
        var put =
                TxnOperation.newBuilder()
                        .setPut(TxnPut.newBuilder().setKey(bytes("t")).setLease(lease));
        var nested = TxnOperation.newBuilder().setTxn(Txn.newBuilder().addSuccess(put));
        return TxnRequest.newBuilder()
                .setContext(in(keyspace))
                .setTxn(Txn.newBuilder().addSuccess(nested))
                .build();
    }

    @ParameterizedTest
    @CsvSource({"side, 0", "orders, 2", "carts, 3"})
    void eachMemberServesEachKindOfKeyspace(String keyspace, int group) throws Exception {
        for (int node : UserCluster.ALL) {
            var kv = kv(node);
            String key = "at-" + node;
            var range =
                    RangeRequest.newBuilder()
                            .setContext(in(keyspace))
                            .setStart(bytes(key))
                            .setEnd(bytes(key + "~"));
            var delete = DeleteRequest.newBuilder().setContext(in(keyspace)).setKey(bytes(key));
            var describe = DescribeKeyspaceRequest.newBuilder().setName(keyspace).build();

            assertEquals(
                    group, done(() -> kv.put(put(keyspace, key).build())).getHeader().getGroup());
            assertEquals(
                    bytes("value"),
                    done(() -> kv.get(get(keyspace, key).build())).getKv().getValue());
            assertEquals(1, done(() -> kv.range(range.build()).read()).getKvsCount());
            assertEquals(1, done(() -> kv.delete(delete.build())).getDeleted());
            assertEquals(
                    group, done(() -> keyspaces(node).describe(describe)).getHeader().getGroup());
        }
    }

    /** So the Java client looks behind one balanced address, since 0.2.0. */
    @Test
    void aClientThatNamesTheClusterIsToldOfARingUnlessItAsksForAuto() throws Exception {
        long id = done(() -> kv(1).put(put("side", "id").build())).getHeader().getClusterId();
        var named = GrpcCalls.with(cluster.root(2), "quorate-cluster", "%016x".formatted(id));
        var describe = DescribeKeyspaceRequest.newBuilder().setName("carts").build();
        var write = put("carts", "named").build();

        assertEquals(
                ErrorReason.UNSUPPORTED, reason(() -> KvGrpc.newBlockingV2Stub(named).put(write)));
        assertEquals(
                ErrorReason.UNSUPPORTED,
                reason(() -> KeyspacesGrpc.newBlockingV2Stub(named).describe(describe)));
        var auto = KvGrpc.newBlockingV2Stub(GrpcCalls.with(named, "quorate-group", "auto"));
        assertEquals(3, done(() -> auto.put(write)).getHeader().getGroup());

        // A watch that was routed before its client knew the cluster's id can be resumed.
        var watched = WatchRequest.newBuilder().setContext(in("orders")).setKey(bytes("named"));
        var watch = WatchGrpc.newBlockingV2Stub(named).watch(watched.build());
        assertEquals(2, watch.read().getHeader().getGroup());
        watch.cancel("the test has its response", null);
    }

    @Test
    void aWatchSeesATransaction() throws Exception {
        long revision = done(() -> kv(1).txn(txn("orders", 0))).getHeader().getRevision();
        var request =
                WatchRequest.newBuilder()
                        .setContext(in("orders"))
                        .setKey(bytes("t"))
                        .setFromRevision(revision);
        var watch = WatchGrpc.newBlockingV2Stub(cluster.root(2)).watch(request.build());

        var response = watch.read();
        while (response.getEventsCount() == 0) response = watch.read();
        watch.cancel("the test has its event", null);

        assertEquals(revision, response.getEvents(0).getKv().getModRevision());
        assertEquals(ErrorReason.UNSUPPORTED, reason(() -> kv(1).txn(txn("carts", 0))));
    }

    @Test
    void aKeyspaceIsFoundAtOnceAndEndsAtAnyMember() throws Exception {
        for (int node : UserCluster.ALL) {
            String name = "new-" + node;
            var creation = GrpcCalls.keyspace(name);
            int other = node % 3 + 1;
            if (node == 1)
                done(() ->
                        keyspaces(node)
                                .create(creation.setReplication(Replication.QUORUM).build()));
            else
                done(() ->
                        keyspaces(node)
                                .createInNewGroup(
                                        CreateKeyspaceInNewGroupRequest.newBuilder()
                                                .setKeyspace(creation)
                                                .build()));

            assertTrue(
                    done(() -> kv(other).put(put(name, "k").build())).getHeader().getGroup() > 3);
            var alter = AlterKeyspaceRequest.newBuilder().setName(name).setKeysMax(7).build();
            if (node != 1)
                assertEquals(
                        7,
                        done(() -> keyspaces(other).alter(alter))
                                .getKeyspace()
                                .getLimits()
                                .getKeysMax());
            done(() ->
                    keyspaces(other)
                            .delete(DeleteKeyspaceRequest.newBuilder().setName(name).build()));
            Await.until(
                    "it is gone",
                    () ->
                            reason(() -> kv(other).get(get(name, "k").build()))
                                    == ErrorReason.KEYSPACE_NOT_FOUND);
        }
    }

    @Test
    void whatBelongsToOneGroupIsRefusedWithTheHeaderThatHelps() throws Exception {
        var inSession =
                put("orders", "k")
                        .setContext(in("orders").setLevel(ConsistencyLevel.SESSION))
                        .build();
        var numbered =
                put("orders", "k")
                        .setContext(
                                in("orders").setClientId(1).setSequence(1).setLowestUnanswered(1))
                        .build();
        var redirected =
                KvGrpc.newBlockingV2Stub(
                        GrpcCalls.with(cluster.root(1), "quorate-redirect", "yes"));
        for (Call<?> call :
                List.<Call<?>>of(
                        () -> kv(1).put(inSession),
                        () -> kv(1).put(numbered),
                        () -> kv(1).put(put("orders", "k").setLease(1).build()),
                        () -> kv(1).txn(txn("orders", 1)),
                        () -> redirected.get(get("orders", "k").build()))) {
            StatusException refused = refusal(call);
            assertEquals(2, detail(refused).getRoute().getGroup(), refused::toString);
            assertTrue(refused.getMessage().contains("'quorate-group: 2'"), refused::toString);
        }
        assertFalse(done(() -> kv(1).get(get("orders", "k").build())).hasKv());

        var inGroup = KvGrpc.newBlockingV2Stub(UserCluster.to("orders", cluster.root(1)));
        assertFalse(
                done(() -> inGroup.put(inSession.toBuilder().setKey(bytes("s")).build()))
                        .getHeader()
                        .getSessionToken()
                        .isEmpty());
    }

    @Test
    void rightsHoldAndAForbiddenKeyspaceLooksAbsent() throws Exception {
        Account account = cluster.add(onKey(Right.RIGHT_WRITE, "orders", "mine"));
        var kv = KvGrpc.newBlockingV2Stub(cluster.as(2, account));
        var anonymous = KvGrpc.newBlockingV2Stub(cluster.anonymous(2));

        done(() -> kv.put(put("orders", "mine").build()));

        String absent = refusal(() -> kv.put(put("absent", "k").build())).getMessage();
        for (String keyspace : List.of("side", "orders", "carts", "absent")) {
            assertDenied(() -> kv.put(put(keyspace, "k").build()));
            assertEquals(absent, refusal(() -> kv.put(put(keyspace, "k").build())).getMessage());
            assertUnauthenticated(() -> anonymous.get(get(keyspace, "k").build()));
        }
    }

    /** By its older version, because {@code OtherLanguagesIT} has the newer one. */
    @Test
    @SuppressWarnings("deprecation")
    void reflectionListsTheServicesForAUser() throws Exception {
        Function<Channel, Call<List<String>>> services =
                channel ->
                        () -> {
                            var call =
                                    ServerReflectionGrpc.newBlockingV2Stub(channel)
                                            .serverReflectionInfo();
                            call.write(
                                    ServerReflectionRequest.newBuilder()
                                            .setListServices("")
                                            .build());
                            call.halfClose();
                            return call.read().getListServicesResponse().getServiceList().stream()
                                    .map(ServiceResponse::getName)
                                    .toList();
                        };

        List<String> listed = done(services.apply(cluster.as(1, cluster.add())));

        assertTrue(
                listed.containsAll(List.of("quorate.v1.Kv", "grpc.health.v1.Health")),
                listed::toString);
        assertFalse(listed.contains("quorate.peer.v1.Peer"));
        assertUnauthenticated(services.apply(cluster.anonymous(1)));
    }
}
