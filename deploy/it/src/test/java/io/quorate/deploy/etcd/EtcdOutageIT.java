package io.quorate.deploy.etcd;

import static io.quorate.deploy.etcd.EtcdClient.bytes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.supplyAsync;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.StatusException;
import io.quorate.client.Bytes;
import io.quorate.client.Credentials;
import io.quorate.client.KvClient;
import io.quorate.client.RequestOptions;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.MaintenanceGrpc;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What etcd's clients are told while members are away, in the words by which they go on or give up.
 */
@Timeout(300)
@EmbeddedNodes
class EtcdOutageIT {

    private static final String KEY = Base64.getEncoder().encodeToString("k".getBytes(UTF_8));
    private static final String WATCH = "{\"create_request\":{\"key\":\"" + KEY + "\"}}";

    private static final int WATCHES_MAX = 20_000;

    /** A member that has had no leader for longer may say so to any call. */
    private static final long ELECTION_NANOS_MAX = 5_000_000_000L;

    private final HttpClient http = HttpClient.newHttpClient();
    private LocalCluster cluster;
    private KvdNode node;

    @BeforeEach
    void start() {
        cluster = LocalCluster.started("etcd-outage", 2);
        node = cluster.node("n1");
    }

    @AfterEach
    void stop() {
        http.shutdownNow();
        cluster.close();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + node.clientAddress() + path));
    }

    private HttpResponse<Stream<String>> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines()).join();
    }

    private Iterator<String> post(String path, String json, boolean needsLeader) {
        var request = request(path).POST(HttpRequest.BodyPublishers.ofString(json));
        return send(request.header("Grpc-Metadata-hasleader", Boolean.toString(needsLeader)))
                .body()
                .iterator();
    }

    private Iterator<String> watch(boolean needsLeader) {
        return Eventually.get(() -> {
            Iterator<String> lines = post("/v3/watch", WATCH, needsLeader);
            assertNext("\"created\":true", lines);
            return lines;
        });
    }

    private static void assertNext(String words, Iterator<String> lines) {
        String line = lines.next();
        assertTrue(line.contains(words), line);
    }

    private void awaitAnswer(String words, String path, String json) {
        Eventually.holds(() -> assertNext(words, post(path, json, false)));
    }

    private void put() {
        try (var client = LongTimeoutClient.of(cluster.endpoints())) {
            client.exactlyOnce().put(Bytes.utf8("k"), Bytes.EMPTY);
        }
    }

    @Test
    void onlyAWatchThatAsksForALeaderEndsWithoutOne() {
        Iterator<String> patient = watch(false);
        Iterator<String> impatient = watch(true);
        compactPastOtherKeys();

        cluster.node("n2").terminate();
        cluster.node("n2").awaitEnd();
        assertNext("etcdserver: no leader", impatient);
        Eventually.holds(() -> assertEquals(503, send(request("/health")).statusCode()));
        assertEquals(200, send(request("/health?serializable=true")).statusCode());

        assertNext("etcdserver: no leader", post("/v3/watch", WATCH, true));
        Iterator<String> late = watch(false);

        cluster.startAll();
        put();
        assertNext("\"events\"", patient);
        assertNext("\"events\"", late);
    }

    @Test
    void aWatchAndItsSignInWaitForAnElectionEvenIfTheyAskForALeader() {
        put();
        long startNanos = System.nanoTime();
        cluster.node("n2").terminate();
        cluster.node("n2").awaitEnd();
        String range = "{\"key\":\"" + KEY + "\",\"serializable\":true}";
        Eventually.holds(() -> assertNext("no leader", post("/v3/kv/range", range, true)));

        String user = "{\"name\":\"ann\",\"password\":\"secret\"}";
        var watched = supplyAsync(() -> firstLine("/v3/watch", WATCH, startNanos));
        var signedIn = supplyAsync(() -> firstLine("/v3/auth/authenticate", user, startNanos));
        cluster.startAll();

        assertFalse(watched.join().contains("no leader"), watched::join);
        assertFalse(signedIn.join().contains("no leader"), signedIn::join);
    }

    @Test
    void aWatchWaitsForAnElectionIfItsRightsNeedALeader() {
        awaitAnswer(
                "\"header\"",
                "/v3/auth/user/add",
                "{\"name\":\"root\",\"password\":\"secret of root\"}");
        awaitAnswer("\"header\"", "/v3/auth/enable", "{}");
        long startNanos = System.nanoTime();
        cluster.node("n2").terminate();
        cluster.node("n2").awaitEnd();
        Eventually.holds(() -> assertNext("no leader", post("/v3/kv/range", "{}", true)));

        var watched = supplyAsync(() -> firstLine("/v3/watch", WATCH, startNanos));
        cluster.startAll();

        assertTrue(watched.join().matches("|.*user name is empty.*"), watched::join);
        // Closing the cluster would read the nodes' metrics, which now need a user.
        KvdNode.killAtOnce(cluster.nodes());
    }

    @Test
    void aMemberWithoutALeaderEndsIdleStreamsOfRenewals() throws Exception {
        try (var client = new EtcdClient(node.clientAddress())) {
            var idle = client.stream(LeaseGrpc.getLeaseKeepAliveMethod());
            cluster.node("n2").terminate();
            var ended = assertThrows(StatusException.class, idle::read);
            assertEquals(Status.Code.UNAVAILABLE, ended.getStatus().getCode());
        }
        String user = "{\"name\":\"ann\",\"password\":\"secret\"}";
        Eventually.holds(() -> assertNext("no leader", post("/v3/lease/keepalive", "{}", true)));
        assertNext("no leader", post("/v3/auth/authenticate", user, true));
        assertNext("request timed out", post("/v3/lease/keepalive", "{\"ID\":1}", false));
    }

    @Test
    void readsThatNeedNoLeaderInEtcdNeedNoneForUsersAndTenantsAfterARestart() throws Exception {
        String password = "{\"name\":\"%s\",\"password\":\"a long secret\"}";
        awaitAnswer("\"header\"", "/v3/auth/user/add", password.formatted("root"));
        awaitAnswer("\"header\"", "/v3/auth/user/add", password.formatted("shop"));
        cluster.kvctl(0, "keyspace", "create", "shop", "--group=new");
        awaitAnswer("\"header\"", "/v3/auth/enable", "{}");
        try (var root =
                KvClient.builder()
                        .endpoints(List.of(node.clientAddress()))
                        .options(RequestOptions.defaults().withTimeout(Duration.ofMinutes(1)))
                        .credentials(Credentials.password("root", "a long secret"))
                        .build()) {
            root.users().setHome("shop", "shop");
        }
        List<String> users = List.of("root", "shop");
        for (String user : users) {
            try (var client = signedIn(password.formatted(user))) {
                client.put(bytes("k"), bytes(user));
                var lease = Etcd.LeaseGrantRequest.newBuilder().setTTL(3_600).build();
                client.call(LeaseGrpc.getLeaseGrantMethod(), lease);
                client.put(bytes("the lease is applied"), bytes(""));
            }
        }
        node.terminate();
        cluster.node("n2").terminate();
        cluster.start(node);
        node.awaitLive();

        for (String user : users) {
            try (var client = signedIn(password.formatted(user))) {
                assertReadsLocally(client, bytes(user));
            }
        }
        // Closing the cluster would read the nodes' metrics, which now need a user.
        node.kill();
    }

    private EtcdClient signedIn(String password) {
        String answer =
                Eventually.get(() -> {
                    String line = post("/v3/auth/authenticate", password, false).next();
                    assertTrue(line.contains("\"token\""), line);
                    return line;
                });
        String token = answer.replaceFirst(".*\"token\":\"([^\"]+)\".*", "$1");
        return EtcdClient.with(node.clientAddress(), "token", token);
    }

    private static void assertReadsLocally(EtcdClient client, ByteString value) throws Exception {
        var range = EtcdClient.prefix("k").setSerializable(true);
        var kv = client.range(range).getKvs(0);
        assertEquals(value, kv.getValue());

        var txn = Etcd.TxnRequest.newBuilder();
        txn.addCompareBuilder()
                .setKey(kv.getKey())
                .setTarget(Etcd.Compare.CompareTarget.VALUE)
                .setValue(value);
        assertTrue(client.call(KVGrpc.getTxnMethod(), txn.build()).getSucceeded());
        txn.addSuccessBuilder().setRequestRange(range);
        txn.addSuccessBuilder().setRequestRange(range.setRevision(kv.getModRevision()));
        assertEquals(
                List.of(kv, kv),
                client.call(KVGrpc.getTxnMethod(), txn.build()).getResponsesList().stream()
                        .map(its -> its.getResponseRange().getKvs(0))
                        .toList());

        var none = Etcd.Empty.getDefaultInstance();
        assertEquals(1, client.call(LeaseGrpc.getLeaseLeasesMethod(), none).getLeasesCount());
        var hash = Etcd.HashKVRequest.getDefaultInstance();
        assertNotEquals(0, client.call(MaintenanceGrpc.getHashKVMethod(), hash).getHash());
        assertEquals(0, client.call(MaintenanceGrpc.getStatusMethod(), none).getLeader());
        var watch =
                client.watch(
                        Etcd.WatchCreateRequest.newBuilder()
                                .setKey(kv.getKey())
                                .setStartRevision(kv.getModRevision()));
        assertTrue(watch.read().getCreated());
        assertEquals(kv, watch.read().getEvents(0).getKv());
        watch.cancel("the test has its event", null);
    }

    /** The first line of the answer; empty if it came after the outage had lasted too long. */
    private String firstLine(String path, String json, long outageStartNanos) {
        String line = post(path, json, true).next();
        return System.nanoTime() - outageStartNanos < ELECTION_NANOS_MAX ? line : "";
    }

    private void compactPastOtherKeys() {
        try (var client = LongTimeoutClient.of(cluster.endpoints())) {
            long revision = 0;
            for (int i = 0; i < 3; i++)
                revision =
                        client.exactlyOnce()
                                .put(Bytes.utf8("other"), Bytes.EMPTY)
                                .header()
                                .revision();
            cluster.kvctl(0, "compact", Long.toString(revision));
        }
    }

    @Test
    void aRemovedMemberEndsItsWatchesSoThatTheirClientsResumeThem() {
        Iterator<String> patient = watch(false);
        Iterator<String> impatient = watch(true);
        cluster.changeMembers("member", "remove", "--force", "n1");
        assertNext("request timed out", patient);
        assertNext("request timed out", impatient);
    }

    @Test
    void aMemberThatStopsDoesNotSayThatThereIsNoLeader() {
        Iterator<String> lines = watch(true);
        node.terminate();
        String last = lines.next();
        assertFalse(last.contains("no leader"), last);
    }

    @Test
    void aWatchFromAFutureRevisionGetsNoProgressBelowIt() {
        long next;
        try (var client = LongTimeoutClient.of(cluster.endpoints())) {
            next =
                    client.exactlyOnce().put(Bytes.utf8("other"), Bytes.EMPTY).header().revision()
                            + 1;
        }
        String create =
                "{\"create_request\":{\"key\":\"%s\",\"start_revision\":%d}}"
                        .formatted(KEY, next + 1);
        Iterator<String> lines =
                post("/v3/watch", create + " {\"progress_request\":{}} " + create, false);
        assertNext("\"created\":true", lines);
        assertNext("\"created\":true", lines);
        put();
        put();
        assertNext("\"events\"", lines);
    }

    @Test
    void wrongCallsGetTheWordsOfEtcd() {
        put();
        String leader =
                "{\"leader\":{\"name\":\"%s\",\"key\":\"%1$s\",\"rev\":1,\"lease\":1}}"
                        .formatted(KEY);
        awaitAnswer("election: not leader", "/v3/election/proclaim", leader);
        String put = "{\"key\":\"%s\",\"lease\":\"7587000000000000001\"}".formatted(KEY);
        awaitAnswer("requested lease not found", "/v3/kv/put", put);
        String id =
                post("/v3/maintenance/status", "{}", false)
                        .next()
                        .replaceFirst(".*\"member_id\":(\"\\d+\").*", "$1");
        awaitAnswer(
                "can only promote a learner member",
                "/v3/cluster/member/promote",
                "{\"ID\":" + id + "}");
    }

    @Test
    void aRemovedMemberTurnsClientsAwayButTellsItsStatus() {
        put();
        cluster.changeMembers("member", "remove", "--force", "n1");

        String range = "{\"key\":\"" + KEY + "\",\"serializable\":true}";
        awaitAnswer("there is no connection available", "/v3/kv/range", range);
        awaitAnswer("\"member_id\"", "/v3/maintenance/status", "{}");
    }

    @Test
    void theFirstAnswerOfAMemberThatStartsIsCurrent() {
        KvdNode third = cluster.joining("n3");
        cluster.changeMembers("member", "add", "--wait", third.member());
        node.terminate();
        put();
        cluster.start(node);

        String range = "{\"key\":\"" + KEY + "\",\"serializable\":true}";
        String first =
                Eventually.get(() -> {
                    String answer =
                            assertDoesNotThrow(() -> post("/v3/kv/range", range, false).next());
                    assertTrue(answer.contains("\"header\""), answer);
                    return answer;
                });
        assertTrue(first.contains("\"kvs\""), first);
    }

    @Test
    void oneWatchTooManyIsRefusedAlone() throws Exception {
        try (var client = new EtcdClient(node.clientAddress())) {
            var stream =
                    client.watch(
                            Etcd.WatchCreateRequest.newBuilder().setKey(EtcdClient.bytes("k")));
            var heavy =
                    Etcd.WatchRequest.newBuilder()
                            .setCreateRequest(
                                    Etcd.WatchCreateRequest.newBuilder()
                                            .setKey(EtcdClient.bytes("x".repeat(8_192))))
                            .build();
            Etcd.WatchResponse last = stream.read();
            for (int i = 0; i < WATCHES_MAX && !last.getCanceled(); i++) {
                stream.write(heavy);
                last = stream.read();
            }
            assertTrue(last.getCancelReason().contains("too many requests"), last::toString);

            put();
            assertEquals(1, stream.read().getEventsCount());
            stream.cancel("the test has its event", null);
        }
    }
}
