package io.quorate.deploy.etcd;

import static io.quorate.deploy.etcd.EtcdClient.bytes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.quorate.client.Bytes;
import io.quorate.client.Credentials;
import io.quorate.client.Grant;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Right;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.etcd.AuthGrpc;
import io.quorate.etcd.ClusterGrpc;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.EtcdLock;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.LockGrpc;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.testkit.process.FreePorts;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** Keyspaces as whole etcds, chosen by a port, a header or a user's home. */
@Timeout(600)
@EmbeddedNodes
class TenantsIT {

    private static final ByteString KEY = bytes("k");
    private static final String DENIED = "etcdserver: permission denied";

    private LocalCluster cluster;
    private KvClient root;
    private final List<AutoCloseable> clients = new ArrayList<>();

    /** The addresses of each member's port for the keyspace shop. */
    private final Map<String, String> ports = new TreeMap<>();

    private void start() {
        cluster = LocalCluster.of("tenants", 3);
        for (KvdNode node : cluster.nodes()) {
            ports.put(node.id(), "127.0.0.1:" + FreePorts.take());
            cluster.start(node, "--metrics-open=on", "--etcd-listen=shop=" + ports.get(node.id()));
        }
        cluster.startAll();
        cluster.awaitNewestVersion();
        root = opened(LongTimeoutClient.of(cluster.endpoints()));
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable client : clients) client.close();
        cluster.close();
    }

    private <T extends AutoCloseable> T opened(T client) {
        clients.add(client);
        return client;
    }

    private ProgramResult kvctl(int code, String words) {
        return cluster.kvctl(code, words.split(" "));
    }

    private String holder() {
        return root.placement().status().groups().getFirst().replicas().getFirst();
    }

    private List<KvdNode> others() {
        String holder = holder();
        return cluster.nodes().stream().filter(node -> !node.id().equals(holder)).toList();
    }

    private static void assertRefused(String words, Executable call) {
        String message = assertThrows(StatusRuntimeException.class, call).getMessage();
        assertTrue(message.contains(words), message);
    }

    private static Etcd.RangeResponse get(EtcdClient client) {
        return client.range(Etcd.RangeRequest.newBuilder().setKey(KEY));
    }

    private static Etcd.WatchCreateRequest.Builder from(long revision) {
        return Etcd.WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(revision);
    }

    private static int health(String address) throws Exception {
        try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var request = HttpRequest.newBuilder(URI.create("http://" + address + "/health"));
            return http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }

    @Test
    void aLearnerServesAKeyspaceWhoseGroupIsOnAllMembers() {
        cluster = LocalCluster.started("tenants-learner", 1);
        KvdNode learner = cluster.joining("n2", NodeEnvironment.onLoopback());
        learner.awaitLive();
        cluster.changeMembers("member", "add", "--learner", learner.member());
        learner.awaitReady();
        kvctl(0, "keyspace create shop --group new");
        var shop = opened(EtcdClient.in("shop", learner.clientAddress()));

        Eventually.holds(() -> shop.put(KEY, bytes("shop")));

        assertEquals(1, get(shop).getCount());
    }

    @Test
    void aPortServesOnlyItsKeyspaceWhereverItsGroupLies() throws Exception {
        start();
        assertRefused(
                "keyspace 'shop' does not exist",
                () -> get(opened(new EtcdClient(ports.get("n1")))));
        kvctl(0, "keyspace create shop --group new --copies 1 --max-bytes 1KiB");
        KvdNode entry = others().getFirst();
        var shop = opened(new EtcdClient(ports.get(entry.id())));
        var inDefault = opened(new EtcdClient(entry.clientAddress()));

        assertEquals(2, shop.put(KEY, bytes("shop")));
        assertEquals(0, get(inDefault).getCount());
        assertEquals("shop\n", kvctl(0, "get k --keyspace shop").text());
        assertNotEquals(
                get(inDefault).getHeader().getClusterId(), get(shop).getHeader().getClusterId());
        assertEquals(get(inDefault).getHeader().getMemberId(), get(shop).getHeader().getMemberId());
        assertEquals(
                ports.values().stream().map("http://"::concat).toList(),
                shop
                        .call(ClusterGrpc.getMemberListMethod(), Etcd.Empty.getDefaultInstance())
                        .getMembersList()
                        .stream()
                        .map(member -> member.getClientURLs(0))
                        .toList());

        assertRefused(DENIED, () -> get(opened(EtcdClient.in("default", ports.get("n1")))));
        assertRefused(
                DENIED,
                () ->
                        shop.call(
                                ClusterGrpc.getMemberRemoveMethod(),
                                Etcd.MemberRequest.getDefaultInstance()));
        assertRefused(
                DENIED,
                () -> shop.call(AuthGrpc.getAuthEnableMethod(), Etcd.Empty.getDefaultInstance()));
        assertRefused(
                "only etcd's API",
                () ->
                        shop.call(
                                KvGrpc.getGetMethod(),
                                GetRequest.newBuilder().setKey(KEY).build()));
        kvctl(0, "keyspace create carts --replication quorum");
        assertRefused(
                "'carts' is a quorum keyspace",
                () -> get(opened(EtcdClient.in("carts", entry.clientAddress()))));

        theQuotaRaisesAnAlarm(shop);
        aWatchResumesAfterAMove(shop);
        savesOutliveACompactionAndAMove();
        healthIsThatOfTheOwnGroup();
    }

    @Test
    void aWaiterAtAMemberWithoutAReplicaOutlastsTheReplicaAndLeavesWithItsMember()
            throws Exception {
        start();
        kvctl(0, "keyspace create shop --group new --copies 1");
        KvdNode holder = cluster.node(holder());
        KvdNode called = others().getFirst();
        var shop = opened(new EtcdClient(ports.get(called.id())));
        EtcdLock.LockResponse held = lock(shop);
        var waiter = CompletableFuture.supplyAsync(() -> lock(shop), Thread::startVirtualThread);
        Eventually.holds(() -> assertEquals(2, shop.range(EtcdClient.prefix("k/")).getCount()));

        assertEquals(0, holder.terminate());
        cluster.start(holder, "--etcd-listen=shop=" + ports.get(holder.id()));
        holder.awaitReady();
        var unlock = EtcdLock.UnlockRequest.newBuilder().setKey(held.getKey()).build();
        Eventually.holds(() -> shop.call(LockGrpc.getUnlockMethod(), unlock));

        EtcdLock.LockResponse next = waiter.get();
        Etcd.RangeResponse queue = shop.range(EtcdClient.prefix("k/"));
        assertEquals(1, queue.getCount());
        assertEquals(queue.getKvs(0).getKey(), next.getKey());
        assertEquals(queue.getHeader(), next.getHeader());

        var last = CompletableFuture.supplyAsync(() -> lock(shop), Thread::startVirtualThread);
        Eventually.holds(() -> assertEquals(2, shop.range(EtcdClient.prefix("k/")).getCount()));
        var atHolder = opened(new EtcdClient(ports.get(holder.id())));
        assertEquals(0, called.terminate());
        assertThrows(ExecutionException.class, last::get);
        Eventually.holds(() ->
                assertEquals(
                        queue.getKvsList(), atHolder.range(EtcdClient.prefix("k/")).getKvsList()));
    }

    private static EtcdLock.LockResponse lock(EtcdClient client) {
        var grant = Etcd.LeaseGrantRequest.newBuilder().setTTL(600).build();
        long lease = client.call(LeaseGrpc.getLeaseGrantMethod(), grant).getID();
        return client.call(
                LockGrpc.getLockMethod(),
                EtcdLock.LockRequest.newBuilder().setName(KEY).setLease(lease).build());
    }

    private void theQuotaRaisesAnAlarm(EtcdClient shop) {
        Supplier<Integer> alarms =
                () ->
                        shop.call(
                                        MaintenanceGrpc.getAlarmMethod(),
                                        Etcd.AlarmRequest.getDefaultInstance())
                                .getAlarmsCount();
        ByteString large = ByteString.copyFrom(new byte[600]);
        shop.put(bytes("a"), large);
        assertEquals(0, alarms.get());
        assertEquals(
                1024,
                shop.call(MaintenanceGrpc.getStatusMethod(), Etcd.Empty.getDefaultInstance())
                        .getDbSizeQuota());
        assertRefused("database space exceeded", () -> shop.put(bytes("b"), large));
        assertEquals(1, alarms.get());
        long revision = shop.put(bytes("a"), large);
        shop.call(
                KVGrpc.getCompactMethod(),
                Etcd.CompactionRequest.newBuilder().setRevision(revision).build());
        assertEquals(1, alarms.get());
        shop.delete(bytes("a"), ByteString.EMPTY);
        assertEquals(0, alarms.get());
    }

    /** The stream breaks with an error after which etcd's clients resume, even with hasleader. */
    private void aWatchResumesAfterAMove(EtcdClient shop) throws Exception {
        String holder = holder();
        List<KvdNode> others = others();
        long next = shop.put(KEY, bytes("before")) + 1;
        List<BlockingClientCall<Etcd.WatchRequest, Etcd.WatchResponse>> watches = new ArrayList<>();
        for (String at : List.of(holder, others.getFirst().id())) {
            watches.add(
                    opened(EtcdClient.with(ports.get(at), "hasleader", "true")).watch(from(next)));
            assertTrue(watches.getLast().read().getCreated());
        }
        kvctl(0, "group move --wait shop " + holder + " " + others.getLast().id());
        long written = shop.put(KEY, bytes("after"));
        for (var watch : watches) {
            var broken =
                    assertThrows(
                            StatusException.class,
                            () -> {
                                while (true) watch.read();
                            });
            assertEquals("UNAVAILABLE: etcdserver: request timed out", broken.getMessage());
        }
        var resumed = opened(new EtcdClient(ports.get(holder))).watch(from(next));
        assertTrue(resumed.read().getCreated());
        assertEquals(written, resumed.read().getEvents(0).getKv().getModRevision());
        resumed.write(
                Etcd.WatchRequest.newBuilder()
                        .setProgressRequest(Etcd.Empty.getDefaultInstance())
                        .build());
        assertEquals(written, resumed.read().getHeader().getRevision());
        resumed.cancel("the test has its events", null);
    }

    /** The keys are more than the connection buffers, so the member waits for the reader. */
    private void savesOutliveACompactionAndAMove() throws Exception {
        kvctl(0, "keyspace alter shop --max-bytes 0");
        KvClient shop = root.keyspace("shop");
        for (int i = 0; i < 24; i++)
            shop.put(Bytes.utf8("large" + i), Bytes.wrap(new byte[1 << 20]));
        String holder = holder();
        var snapshot = opened(new EtcdClient(ports.get(holder))).snapshot();
        var ofEtcd = ByteString.newOutput();
        snapshot.read().getBlob().writeTo(ofEtcd);
        var ofClient =
                new ByteArrayOutputStream() {
                    @Override
                    public synchronized void write(byte[] bytes, int from, int length) {
                        if (size() == 0) {
                            shop.delete(Bytes.utf8("large8"));
                            shop.put(Bytes.utf8("large9"), Bytes.EMPTY);
                            shop.history()
                                    .compact(
                                            shop.put(Bytes.utf8("later"), Bytes.EMPTY)
                                                    .header()
                                                    .revision());
                            kvctl(
                                    0,
                                    "group move --wait shop "
                                            + holder
                                            + " "
                                            + others().getFirst().id());
                        }
                        super.write(bytes, from, length);
                    }
                };

        long keys = root.keyspaces().save("shop", ofClient).keys();
        while (snapshot.hasNext()) snapshot.read().getBlob().writeTo(ofEtcd);

        assertTrue(keys > 24);
        assertEquals(ByteString.copyFrom(ofClient.toByteArray()), ofEtcd.toByteString());
    }

    private void healthIsThatOfTheOwnGroup() throws Exception {
        KvdNode left = others().getFirst();
        assertEquals(200, health(ports.get(left.id())));
        KvdNode holder = cluster.node(holder());
        var needsLeader = opened(EtcdClient.with(ports.get(left.id()), "hasleader", "true"));
        holder.kill();
        Eventually.holds(() ->
                assertEquals(
                        List.of(503, 200),
                        assertDoesNotThrow(() ->
                                List.of(
                                        health(ports.get(left.id())),
                                        health(left.clientAddress())))));
        assertRefused("no leader", () -> get(needsLeader));
        opened(new EtcdClient(left.clientAddress())).put(KEY, KEY);
        aNewWatchWaitsForALeader(needsLeader, holder);
    }

    /** etcd's Go client gives a watch up at "no leader", so that must not come at once. */
    private void aNewWatchWaitsForALeader(EtcdClient needsLeader, KvdNode holder) throws Exception {
        long begun = System.nanoTime();
        var refused = assertThrows(StatusException.class, needsLeader.watch(from(1))::read);
        assertEquals("UNAVAILABLE: etcdserver: no leader", refused.getMessage());
        assertTrue(Duration.ofNanos(System.nanoTime() - begun).toSeconds() >= 7);

        cluster.start(holder, "--etcd-listen=shop=" + ports.get(holder.id()));
        holder.awaitReady();
        var watch = needsLeader.watch(from(0));
        assertTrue(watch.read().getCreated());
        watch.cancel("the test has its watch", null);
    }

    @Test
    void aUserSeesItsHomeAndNothingElse() throws Exception {
        start();
        assertTrue(
                kvctl(1, "keyspace create shop --group new --owner ann")
                        .err()
                        .contains("auth enable"));
        root.auth().enable("the password");
        assertEquals(List.of("default"), kvctl(0, "keyspace list").text().lines().toList());
        root =
                opened(
                        TestCertificates.clientBuilder()
                                .endpoints(List.of(cluster.endpoints().split(",")))
                                .options(root.options())
                                .credentials(Credentials.password("root", "the password"))
                                .build());
        root.keyspaces().createPlaced("shop", KeyspaceLimits.NONE, 1, "");
        root.keyspaces().createPlaced("secret", KeyspaceLimits.NONE, 1, "");
        root.keyspaces().createQuorum("carts", KeyspaceLimits.NONE, QuorumSettings.DEFAULT);
        assertEquals(
                Reason.INVALID,
                assertThrows(KvException.class, () -> root.users().setHome("ann", "shop"))
                        .reason());
        root.users().revokeRole("anonymous", "unrestricted");
        assertEquals(
                Reason.UNSUPPORTED,
                assertThrows(KvException.class, () -> root.users().setHome("ann", "carts"))
                        .reason());
        root.users().setHome("ann", "shop");
        root.users().setPassword("ann", "hers");
        assertEquals(Map.of("ann", "shop"), root.users().details().homes());
        assertEquals(
                Reason.INVALID,
                assertThrows(KvException.class, () -> root.auth().disable()).reason());

        String address = others().getFirst().clientAddress();
        String key = root.users().createKey("ann", "first").secret();
        var ann = opened(EtcdClient.with(address, "token", key));
        long revision = ann.put(KEY, bytes("hers"));
        assertEquals(
                Bytes.utf8("hers"),
                root.keyspace("shop").get(Bytes.utf8("k")).kv().orElseThrow().value());
        ann.call(
                KVGrpc.getCompactMethod(),
                Etcd.CompactionRequest.newBuilder().setRevision(revision).build());
        long lease =
                ann.call(
                                LeaseGrpc.getLeaseGrantMethod(),
                                Etcd.LeaseGrantRequest.newBuilder().setTTL(60).build())
                        .getID();
        ann.call(
                LockGrpc.getLockMethod(),
                EtcdLock.LockRequest.newBuilder().setName(KEY).setLease(lease).build());
        var renewals = ann.stream(LeaseGrpc.getLeaseKeepAliveMethod());
        renewals.write(Etcd.LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        assertEquals(60, renewals.read().getTTL());
        renewals.cancel("the test has its renewal", null);

        theOwnApiFollowsTheHome(
                opened(EtcdClient.with(address, "authorization", "Bearer " + key)), key);
        for (String keyspace : List.of("secret", "missing", "default"))
            assertRefused(
                    DENIED,
                    () ->
                            get(
                                    opened(
                                            EtcdClient.with(
                                                    address,
                                                    "token",
                                                    key,
                                                    "quorate-keyspace",
                                                    keyspace))));
        assertRefused(
                DENIED,
                () -> ann.call(AuthGrpc.getUserListMethod(), Etcd.Empty.getDefaultInstance()));
        aPasswordWorksAtThePort();
        aWholeGrantAllowsCompaction(key, address);
        aNewHomeEndsTheWatches(key, address, revision);

        root.keyspaces().delete("secret");
        root.keyspaces().createInNewGroup("secret", KeyspaceLimits.NONE);
        Eventually.holds(
                () -> assertRefused("home keyspace of this user was deleted", () -> get(ann)));
        assertRefused(
                "home keyspace of this user was deleted",
                () -> ann.call(ClusterGrpc.getMemberListMethod(), Etcd.Empty.getDefaultInstance()));
        assertEquals(Map.of("ann", ""), root.users().details().homes());
    }

    private void theOwnApiFollowsTheHome(EtcdClient plain, String key) {
        assertEquals(
                bytes("hers"),
                plain.call(KvGrpc.getGetMethod(), GetRequest.newBuilder().setKey(KEY).build())
                        .getKv()
                        .getValue());
        var granted =
                plain.call(
                        LeasesGrpc.getGrantMethod(),
                        GrantLeaseRequest.newBuilder().setTtlMs(60_000).build());
        assertEquals(root.groups().of("shop"), granted.getHeader().getGroup());
        try (var ann =
                TestCertificates.clientBuilder()
                        .endpoints(List.of(cluster.endpoints().split(",")))
                        .options(root.options())
                        .credentials(Credentials.apiKey(key))
                        .build()) {
            assertEquals(
                    List.of("shop"),
                    ann.keyspaces().list().keyspaces().stream().map(Keyspace::name).toList());
            assertEquals(1, ann.placement().status().groups().size());
            assertTrue(ann.keyspace("shop").get(Bytes.utf8("k")).kv().isPresent());
            String unnamed =
                    assertThrows(KvException.class, () -> ann.get(Bytes.utf8("k"))).getMessage();
            assertTrue(unnamed.contains("home") && unnamed.contains("'shop'"), unnamed);
            for (Executable inFirstGroup :
                    List.<Executable>of(
                            () -> ann.leases().grant(Duration.ofMinutes(1)),
                            () -> ann.history().skipTo(1_000),
                            () -> ann.history().compact(1),
                            ann::exactlyOnce))
                assertEquals(
                        Reason.PERMISSION_DENIED,
                        assertThrows(KvException.class, inFirstGroup).reason());
        }
    }

    private void aWholeGrantAllowsCompaction(String key, String address) {
        root.keyspaces().createInNewGroup("events", KeyspaceLimits.NONE);
        root.roles().add("events");
        root.roles()
                .grant(
                        "events",
                        List.of(
                                Grant.of(Right.READ, "events", Grant.ALL_KEYS),
                                Grant.of(Right.WRITE, "events", Grant.ALL_KEYS)));
        root.users().grantRole("ann", "events");
        var events = opened(EtcdClient.with(address, "token", key, "quorate-keyspace", "events"));
        events.put(KEY, KEY);
        var compaction = Etcd.CompactionRequest.newBuilder().setRevision(events.put(KEY, KEY));
        events.call(KVGrpc.getCompactMethod(), compaction.build());
        var past =
                Etcd.RangeRequest.newBuilder()
                        .setKey(KEY)
                        .setRevision(compaction.getRevision() - 1);
        assertRefused("compacted", () -> events.range(past));
    }

    private void aPasswordWorksAtThePort() {
        var unknown = opened(new EtcdClient(ports.get("n1")));
        assertRefused("user name is empty", () -> get(unknown));
        var signIn = Etcd.AuthenticateRequest.newBuilder().setName("ann").setPassword("hers");
        String token = unknown.call(AuthGrpc.getAuthenticateMethod(), signIn.build()).getToken();
        for (String port : ports.values())
            assertEquals(1, get(opened(EtcdClient.with(port, "token", token))).getCount());
    }

    /** They end with an error after which etcd's clients do not resume. */
    private void aNewHomeEndsTheWatches(String key, String elsewhere, long revision)
            throws Exception {
        List<BlockingClientCall<Etcd.WatchRequest, Etcd.WatchResponse>> watches = new ArrayList<>();
        for (String address : List.of(elsewhere, cluster.node(holder()).clientAddress())) {
            watches.add(opened(EtcdClient.with(address, "token", key)).watch(from(revision + 1)));
            assertTrue(watches.getLast().read().getCreated());
        }
        root.users().setHome("ann", "secret");
        for (var watch : watches)
            assertEquals(
                    Status.Code.PERMISSION_DENIED,
                    assertThrows(StatusException.class, watch::read).getStatus().getCode());
    }
}
