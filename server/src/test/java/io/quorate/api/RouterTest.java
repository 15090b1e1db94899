package io.quorate.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.api.Router.EtcdRoute;
import io.quorate.auth.AccessControl.Port;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.Route;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.MultiTxnPart;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.wire.ClusterHeader;
import io.quorate.wire.GroupHeader;
import io.quorate.wire.KeyspaceHeader;
import io.quorate.wire.MemberHeader;
import io.quorate.wire.Partitioner;
import io.quorate.wire.RedirectHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Which node and group serve a call that arrives at n2, or why the call is refused. */
final class RouterTest {

    private static final Route ON_ALL = new Route.InGroup(EngineKind.RAFT, Members.NONE);

    private RoutedNode node;
    private Port port = Port.CLIENTS;
    private Metadata headers = new Metadata();

    @BeforeEach
    void start() throws IOException {
        node = new RoutedNode();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aFollowerServesAReadAndForwardsAWriteToItsLeader() throws InterruptedException {
        assertEquals("n2 group 1", put(""));
        node.elect(1, "n1");
        assertEquals("n1 group 1", put(""));
        assertEquals("n2 group 1", get(""));
    }

    @Test
    void aPipelineGoesToTheLeaderUnlessItsFirstBatchOnlyReads() throws InterruptedException {
        node.elect(1, "n1");
        var get = PipelineOperation.newBuilder().setGet(GetRequest.getDefaultInstance());
        var put = PipelineOperation.newBuilder().setPut(PutRequest.getDefaultInstance());
        var batch = PipelineRequest.newBuilder().addOperations(get);
        assertEquals("n2 group 1", call(KvGrpc.getPipelineMethod(), batch.build()));
        assertEquals(
                "n1 group 1", call(KvGrpc.getPipelineMethod(), batch.addOperations(put).build()));
    }

    @Test
    void aClientThatFollowsRedirectsIsLeftToTheFollower() throws InterruptedException {
        node.elect(1, "n1");
        RedirectHeader.addTo(headers);
        assertEquals("n2 group 1", put(""));
    }

    @Test
    void aCallIsForwardedOnlyOnce() throws InterruptedException {
        node.elect(1, "n1");
        node.add("far", placedOn("n3", "n4"));
        port = Port.PEERS;
        assertEquals("n2 group 1", put(""));
        headers.put(MemberHeader.KEY, "n3");
        assertEquals("n2 group 1", get(""));
        inGroup(2);
        assertEquals("NO_LEADER", put("far"));
        node.elect(2, "n4");
        assertEquals("NOT_LEADER n4", put("far"));
    }

    /** The frozen member still answers pings, so nothing else would end the read. */
    @Test
    void aReadEndsWhenItsReplicaIsFoundDeadAndAnotherLeads() throws InterruptedException {
        node.add("far", placedOn("n1", "n3", "n4"));
        node.freezeLeader(2, "n1", "n3");
        assertEquals("NO_LEADER", get("far"));
        assertEquals("n3 group 2", get("far"));
    }

    @Test
    void aNodeThatStopsForwardsNoMore() throws InterruptedException {
        node.elect(1, "n1");
        node.add("far", placedOn("n3"));
        node.stop();
        assertEquals("n2 group 1", put(""));
        assertEquals("SHUTTING_DOWN", put("far"));
    }

    @Test
    void theKeyspaceOfARequestChoosesItsGroupUnlessAHeaderNamesOne() throws InterruptedException {
        addOnAll("orders", 2);
        addOnAll("carts", 3);
        assertEquals("n2 group 3", get("carts"));
        assertEquals("n2 group 1", get("unknown"));
        inGroup(2);
        assertEquals("n2 group 2", get("carts"));
    }

    @Test
    void aHeaderSelectsTheKeyspaceOfARequestThatNamesNone() throws InterruptedException {
        addOnAll("orders", 2);
        headers.put(KeyspaceHeader.KEY, "orders");
        assertEquals("n2 group 2", get(""));
        headers.put(KeyspaceHeader.KEY, "unknown");
        assertEquals("KEYSPACE_NOT_FOUND", get(""));
    }

    @Test
    void aNodeCatchesUpBeforeItRoutesByAKeyspaceThatItDoesNotKnow() throws InterruptedException {
        node.onCatchUp = () -> addOnAll("new", 2);
        assertEquals("n2 group 2", get("new"));
    }

    @Test
    void aTransactionAcrossGroupsGoesToTheLowest() throws InterruptedException {
        addOnAll("orders", 2);
        addOnAll("carts", 3);
        var txn = MultiTxnRequest.newBuilder();
        for (String name : List.of("carts", "orders"))
            txn.addParts(MultiTxnPart.newBuilder().setKeyspace(name));
        assertEquals("n2 group 2", call(KvGrpc.getMultiTxnMethod(), txn.build()));
    }

    @Test
    void whatIsValidInOnlyOneGroupIsNotRoutedByItsKeyspace() throws InterruptedException {
        addOnAll("orders", 2);
        assertEquals("n2 group 1", put("orders", put -> put.setLease(7)));
        assertEquals("n2 group 1", put("orders", put -> put.getContextBuilder().setClientId(7)));
        Consumer<PutRequest.Builder> inSession =
                put -> put.getContextBuilder().setLevel(ConsistencyLevel.SESSION);
        assertEquals("n2 group 1", put("orders", inSession));
        headers.put(GroupHeader.KEY, GroupHeader.AUTO);
        assertEquals("n2 group 2", put("orders", inSession));
    }

    @Test
    void aJavaClientLearnsFromGroupOneThatAKeyspaceIsAQuorumKeyspace() throws InterruptedException {
        var settings = new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS);
        Bytes secret = Bytes.wrap(new byte[Ring.SECRET_BYTES]);
        node.add("carts", new Route.OnRing(Ring.create(settings, secret, nodes("n2"), Zones.NONE)));
        node.host(2, true);
        assertEquals("n2 group 2", get("carts"));
        headers.put(ClusterHeader.KEY, ClusterHeader.text(1));
        assertEquals("n2 group 1", get("carts"));
    }

    @Test
    void aNamedMemberGetsAUnaryCallEvenIfAnotherLeads() throws InterruptedException {
        node.elect(1, "n1");
        headers.put(MemberHeader.KEY, "n3");
        assertEquals("n3 group 1", put(""));
        assertEquals("UNSUPPORTED", watch(""));
        headers.put(MemberHeader.KEY, "n2");
        assertEquals("n2 group 1", get(""));
        headers.put(MemberHeader.KEY, "n9");
        assertEquals("MEMBER_UNREACHABLE", get(""));
        headers.put(MemberHeader.KEY, "no id");
        assertEquals("INVALID", get(""));
    }

    @Test
    void aCallForAGroupOnOtherNodesGoesToItsLeaderOrElseToAReplica() throws InterruptedException {
        node.add("far", placedOn("n3", "n4"));
        assertEquals("n3 group 2", put("far"));
        node.elect(2, "n4");
        assertEquals("n4 group 2", put("far"));
        assertEquals("n4 group 2", get("far"));
        inGroup(2);
        assertEquals("NO_LEADER", status());
    }

    @Test
    void aCallOfEtcdsApiRunsWhereItFindsWhatItNeeds() {
        node.add("far", placedOn("n3", "n4"));
        assertEquals(EtcdRoute.LOCAL_WITHOUT_REPLICA, node.routeEtcd("far", false));
        assertEquals(EtcdRoute.REPLICA, node.routeEtcd("far", true));
        node.host(2, true);
        assertEquals(EtcdRoute.LOCAL, node.routeEtcd("far", true));

        node.add("new", ON_ALL);
        assertEquals(EtcdRoute.LOCAL_LATER, node.routeEtcd("new", true));
    }

    @Test
    void aReadStaysInItsSite() throws InterruptedException {
        node.add("far", placedOn("n3", "n4"));
        node.elect(2, "n4");
        node.inOtherSite.add("n4");
        assertEquals("n3 group 2", get("far"));
        assertEquals("n4 group 2", put("far"));
        inGroup(2);
        RedirectHeader.addTo(headers);
        assertEquals("n3 group 2", get("far"));
        assertEquals("NOT_LEADER n4", put("far"));
    }

    @Test
    void aReadLeavesItsSiteIfTheReplicaThereIsCutOff() throws InterruptedException {
        node.add("far", placedOn("n3", "n4"));
        node.elect(2, "n4");
        node.inOtherSite.add("n4");
        node.cutOff("n3");
        assertEquals("n4 group 2", get("far"));
    }

    @Test
    void aReadLeavesItsSiteIfTheReplicaThereIsDead() throws InterruptedException {
        node.add("far", placedOn("n3", "n4"));
        node.elect(2, "n4");
        node.inOtherSite.add("n4");
        node.dead.add("n3");
        assertEquals("n4 group 2", get("far"));
    }

    @Test
    void aClientThatFollowsRedirectsIsSentToTheLeaderExceptForAWatch() throws InterruptedException {
        node.add("far", placedOn("n3", "n4"));
        inGroup(2);
        RedirectHeader.addTo(headers);
        assertEquals("n3 group 2", put("far"));
        node.elect(2, "n4");
        assertEquals("NOT_LEADER n4", get("far"));
        assertEquals("n4 group 2", watch("far"));
    }

    @Test
    void aReplicaThatIsBeingCopiedServesOnlyItsOwnStatus() throws InterruptedException {
        node.add("moving", placedOn("n3"));
        node.host(2, false);
        inGroup(2);
        assertEquals("n3 group 2", get("moving"));
        assertEquals("n2 group 2", status());
    }

    @Test
    void aGroupThatIsNotThereIsUnknownDeletedOrLost() throws InterruptedException {
        inGroup(2);
        assertEquals("NO_LEADER", get(""));
        node.add("old", ON_ALL);
        node.delete("old");
        assertEquals("KEYSPACE_NOT_FOUND", get(""));
        Route.InGroup placed = placedOn("n3");
        node.add("lost", placed.on(placed.placed().orElseThrow().lost()));
        inGroup(3);
        assertEquals("KEYSPACE_LOST", get("lost"));
        headers.put(GroupHeader.KEY, "three");
        assertEquals("INVALID", get(""));
    }

    @Test
    void aKeyGoesToItsPartitionWhicheverTheCallNames() throws InterruptedException {
        node.addPartitions("users", List.of(placedOn("n2"), placedOn("n3")));
        node.host(2, true);
        for (int named : List.of(2, 3)) {
            inGroup(named);
            assertEquals("n2 group 2", put("users", put -> put.setKey(keyOfPartition(0))));
            assertEquals("n3 group 3", put("users", put -> put.setKey(keyOfPartition(1))));
        }
    }

    @Test
    void anotherPartitionTakesNeitherAPipelineNorAnExactlyOnceWrite() throws InterruptedException {
        node.addPartitions("users", List.of(placedOn("n2"), placedOn("n3")));
        node.host(2, true);
        inGroup(2);
        var put = PutRequest.newBuilder().setKey(keyOfPartition(1));
        var batch =
                PipelineRequest.newBuilder()
                        .addOperations(PipelineOperation.newBuilder().setPut(put));
        assertEquals("UNSUPPORTED", call(KvGrpc.getPipelineMethod(), batch.build()));
        put.getContextBuilder().setClientId(7);
        assertEquals("UNSUPPORTED", call(KvGrpc.getPutMethod(), put.build()));
    }

    private static ByteString keyOfPartition(int partition) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> ByteString.copyFromUtf8("key" + number))
                .filter(key -> new Partitioner(2, 0).ofKey(key) == partition)
                .findFirst()
                .orElseThrow();
    }

    private void addOnAll(String keyspace, int group) {
        node.add(keyspace, ON_ALL);
        node.host(group, true);
    }

    private static Route.InGroup placedOn(String... ids) {
        return Route.InGroup.placedOn(EngineKind.RAFT, ids.length, nodes(ids), List.of());
    }

    private static List<NodeId> nodes(String... ids) {
        return Stream.of(ids).map(NodeId::new).toList();
    }

    private void inGroup(int group) {
        headers = new Metadata();
        GroupHeader.pin(headers, group);
    }

    private static RequestContext in(String keyspace) {
        return RequestContext.newBuilder().setKeyspace(keyspace).build();
    }

    private String get(String keyspace) throws InterruptedException {
        return call(
                KvGrpc.getGetMethod(), GetRequest.newBuilder().setContext(in(keyspace)).build());
    }

    private String put(String keyspace) throws InterruptedException {
        return put(keyspace, _ -> {});
    }

    private String put(String keyspace, Consumer<PutRequest.Builder> change)
            throws InterruptedException {
        var put = PutRequest.newBuilder().setContext(in(keyspace));
        change.accept(put);
        return call(KvGrpc.getPutMethod(), put.build());
    }

    private String watch(String keyspace) throws InterruptedException {
        return call(
                WatchGrpc.getWatchMethod(),
                WatchRequest.newBuilder().setContext(in(keyspace)).build());
    }

    private String status() throws InterruptedException {
        return call(ClusterGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    private <Q> String call(MethodDescriptor<Q, ?> method, Q request) throws InterruptedException {
        return node.call(port, method, request, headers);
    }
}
