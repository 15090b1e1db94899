package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.GetResult;
import io.quorate.client.Groups;
import io.quorate.client.Header;
import io.quorate.client.HeldLease;
import io.quorate.client.HeldLock;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.Leadership;
import io.quorate.client.NotDoneException;
import io.quorate.client.Pipeline;
import io.quorate.client.RangeQuery;
import io.quorate.client.Session;
import io.quorate.client.Token;
import io.quorate.client.Txn;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.client.WatchUpdate;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The Java client and kvctl in a second group, whose leader is not that of group 1. Each test
 * begins with a client that knows no route.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(240)
@EmbeddedNodes
class GroupClientIT {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final int UNDECIDED = 8;
    private static final Bytes KEY = Bytes.utf8("key");
    private static final Bytes VALUE = Bytes.utf8("value");
    private static final int ORDERS = 2;

    private LocalCluster cluster;
    private KvClient admin;
    private KvClient client;
    private KvClient orders;

    @BeforeAll
    void start() {
        cluster = LocalCluster.started("group-client", 3);
        admin = LongTimeoutClient.of(cluster.endpoints());
        GroupKeyspaces.create(admin, "orders");
        cluster.awaitLeader().await(DEADLINE, "sees two leaders", this::areLeadersApart);
    }

    /** If one member leads both groups, this asks it to transfer the leadership of the second. */
    private boolean areLeadersApart() {
        if (!leaderOf("orders").equals(leaderOf("default"))) return true;
        admin.inGroup(ORDERS).cluster().transferLeadership("").exceptionally(_ -> null).join();
        return false;
    }

    private String leaderOf(String keyspace) {
        return admin.keyspace(keyspace).exactlyOnce().put(KEY, VALUE).header().node();
    }

    @BeforeEach
    void connect() {
        client = LongTimeoutClient.of(cluster.endpoints());
        orders = client.keyspace("orders");
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @AfterAll
    void stop() {
        admin.close();
        cluster.close();
    }

    /** Each kind of call in a keyspace; it returns the group that answered. */
    private static List<ToIntFunction<KvClient>> calls() {
        var all = RangeQuery.prefix(KEY);
        return List.of(
                kv -> kv.get(KEY).header().group(),
                kv -> kv.delete(VALUE).header().group(),
                kv -> kv.txn(Txn.when().then(Txn.put(KEY, VALUE))).header().group(),
                kv -> kv.range(all).header().group(),
                kv -> kv.count(all).header().group(),
                kv -> kv.session().get(KEY).header().group(),
                kv -> kv.exactlyOnce().put(KEY, VALUE).header().group(),
                kv -> kv.leases().list().header().group(),
                kv -> kv.elections().leader(KEY).header().group(),
                GroupClientIT::watched,
                GroupClientIT::pipelined,
                GroupClientIT::crowded,
                GroupClientIT::locked);
    }

    private static int watched(KvClient kv) {
        try (Watch watch = kv.watch(WatchQuery.key(KEY))) {
            Header put = kv.put(KEY, VALUE).header();
            WatchUpdate next = watch.next();
            while (next.isMark() || next.revision() < put.revision()) next = watch.next();
            assertEquals(put.revision(), next.revision());
            return put.group();
        }
    }

    private static int pipelined(KvClient kv) {
        try (Pipeline pipeline = kv.pipeline()) {
            List<CompletableFuture<GetResult>> reads = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                var _ = pipeline.put(KEY, Bytes.utf8("v" + i));
                reads.add(pipeline.get(KEY));
            }
            for (int i = 0; i < 20; i++) {
                assertEquals(Bytes.utf8("v" + i), reads.get(i).join().kv().orElseThrow().value());
            }
            return reads.getLast().join().header().group();
        }
    }

    /** So many calls at once that they go in batches. */
    private static int crowded(KvClient kv) {
        var puts = Stream.generate(() -> kv.putAsync(KEY, VALUE)).limit(200).toList();
        assertEquals(
                200, puts.stream().map(put -> put.join().header().revision()).distinct().count());
        return puts.getLast().join().header().group();
    }

    private static int locked(KvClient kv) {
        try (HeldLock lock = kv.locks().lock(VALUE)) {
            return lock.fenced().put(KEY, VALUE).header().group();
        }
    }

    @Test
    void everyKindOfCallFindsTheGroupAndFindsTheNextOneOfTheSameName() {
        List<KvClient> clients =
                calls().stream().map(_ -> LongTimeoutClient.of(cluster.endpoints())).toList();
        KvClient once = client.exactlyOnce().keyspace("again");
        try {
            for (String group : List.of("new", "new", "1")) {
                kvctl(0, "keyspace create again --group " + group);
                int number = admin.groups().of("again");
                assertEquals(group.equals("1"), number == Groups.FIRST);
                for (int i = 0; i < clients.size(); i++) {
                    assertEquals(
                            number,
                            calls().get(i).applyAsInt(clients.get(i).keyspace("again")),
                            "call " + i);
                }
                assertEquals(number, pipelined(once));
                delete("again");
            }
            int last = GroupKeyspaces.create(admin, "again").get(KEY).header().group();
            assertEquals(last, once.put(KEY, VALUE).header().group());
            assertEquals(last, locked(clients.getLast().keyspace("again")));
            delete("again");
            for (var call : calls())
                assertRefused(
                        Reason.KEYSPACE_NOT_FOUND,
                        () -> {
                            var _ = call.applyAsInt(once);
                        });
        } finally {
            clients.forEach(KvClient::close);
        }
    }

    /** The answer to a deletion waits only a short time for group 1 to free the name. */
    private void delete(String keyspace) {
        admin.keyspaces().delete(keyspace);
        KvdNode leader = cluster.awaitLeader();
        leader.await(
                DEADLINE,
                "has no group for " + keyspace,
                () ->
                        admin.groups().listAsync(leader.clientAddress()).join().groups().stream()
                                .noneMatch(group -> group.keyspace().equals(keyspace)));
    }

    private static void assertRefused(Reason reason, Runnable call) {
        Throwable thrown = assertThrows(RuntimeException.class, call::run);
        Throwable why = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        assertEquals(reason, assertInstanceOf(NotDoneException.class, why).reason());
    }

    @Test
    void leasesLocksAndWatchesEndWithTheirGroup() {
        KvClient brief = GroupKeyspaces.create(client, "brief");
        HeldLease lease = brief.leases().hold(HOUR);
        try (HeldLock lock = brief.locks().lock(VALUE);
                Watch watch = brief.watch(WatchQuery.key(KEY))) {
            delete("brief");
            assertRefused(Reason.KEYSPACE_NOT_FOUND, () -> brief.history().compact(1));
            GroupKeyspaces.create(admin, "brief").leases().grant(lease.id(), HOUR);
            lease.release().join();
            assertEquals(List.of(lease.id()), brief.leases().list().leases());
            assertEquals(Reason.LEASE_NOT_FOUND, lock.lost().join().reason());
            assertRefused(
                    Reason.KEYSPACE_NOT_FOUND,
                    () -> {
                        while (true) assertTrue(watch.next().isMark());
                    });
        }
        delete("brief");
    }

    @Test
    void leasesOfGroupOneOutliveAKeyspaceAndDoNotHideThoseOfTheNext() {
        KvClient moved = client.keyspace("moved");
        moved.leases().revoke(client.leases().grant(HOUR).lease());
        client.keyspaces().create("moved", KeyspaceLimits.NONE);
        delete("moved");
        long lease = GroupKeyspaces.create(admin, "moved").leases().grant(HOUR).lease();
        assertEquals(HOUR, moved.leases().keep(lease).ttl());
        delete("moved");
    }

    @Test
    void leasesAndFencesCountOnlyInTheirGroup() {
        try (HeldLease lease = client.leases().hold(HOUR);
                Leadership won = orders.elections().campaign(VALUE, VALUE)) {
            assertRefused(Reason.LEASE_NOT_FOUND, () -> orders.put(KEY, VALUE, lease.id()));
            assertEquals(ORDERS, won.proclaim(KEY).header().group());
            assertRefused(
                    Reason.UNSUPPORTED, () -> won.fenced().keyspace("default").put(KEY, VALUE));
            ProgramResult across = run("put --fence " + won.fence() + " k v", "").expect(1);
            assertTrue(has("the fence is from another group", across), across::toString);
        }
    }

    @Test
    void aSessionHasAFloorInEachGroup() {
        Session session = client.session();
        long first = session.put(KEY, VALUE).header().revision();
        assertTrue(session.token().toString().startsWith("q1."));
        long second = session.keyspace("orders").put(KEY, KEY).header().revision();
        String token = session.token().toString();
        assertTrue(token.startsWith("q2."), token);
        assertShows(
                "group 1 .* written revision "
                        + first
                        + "; in group 2 .* written revision "
                        + second
                        + "$",
                "session show " + token);
        for (KvdNode node : cluster.nodes()) {
            try (var near = LongTimeoutClient.of(node.clientAddress())) {
                Session carried = near.keyspace("orders").session(Token.parse(token));
                assertEquals(second, carried.get(KEY).kv().orElseThrow().modRevision());
            }
        }
    }

    @Test
    void kvctlShowsGroupsAndMovesTheLeaderOfOne() {
        for (String command :
                List.of("group list", "status", "top --interval 100ms", "group describe 2")) {
            awaitShows("^2 +orders +" + Distribution.engine() + " +n[123] ", command);
            awaitShows(
                    "\"group\":2,\"keyspace\":\"orders\"",
                    command + (command.startsWith("top") ? " --count 1" : "") + " -o json");
        }
        var others = new ArrayList<>(List.of("n1", "n2", "n3"));
        others.removeAll(List.of(leaderOf("default"), leaderOf("orders")));
        String next = others.getFirst();
        await(
                next + " leads",
                () ->
                        shows("^" + next + " leads", "group transfer-leader orders " + next)
                                && shows("^" + next + " +leader ", "group describe orders"));
        assertShows(" of 9999999 keys.* in group 2$", "keyspace alter orders --max-keys 9999999");
        assertShows("\"name\":\"orders\".*\"group\":2", "keyspace list -o json");
        assertShows(" of group 2: revision", "get --keyspace orders --explain key");
        assertShows("^group 2$", "digest");
        assertShows("^\\{[^\\[]*\\[[^\\[]*\"group\":2}}$", "digest --keyspace orders -o json");
    }

    @Test
    void kvctlRefusesWhatNamesNoGroup() {
        kvctl(1, "group describe 999");
        kvctl(1, "group transfer-leader nowhere");
        kvctl(1, "compact --keyspace nowhere 1");
        kvctl(1, "keyspace create x --group new --engine none");
        kvctl(2, "keyspace create x --group 2");
        kvctl(2, "keyspace create x --engine raft");
        kvctl(1, "verify --keyspaces orders,nowhere --seconds 1");
    }

    @Test
    void kvctlKeepsLeasesAndCompactionsInTheGroupOfItsKeyspace() {
        String lease = kvctl(0, "lease grant --keyspace orders 1h").strip();
        kvctl(1, "lease ttl " + lease);
        kvctl(0, "put --keyspace orders leased v --lease " + lease);
        kvctl(0, "lease keep-alive --once --keyspace orders " + lease);
        assertShows("^" + lease + "$", "lease list --keyspace orders");
        assertShows("1 keys removed", "lease revoke --keyspace orders " + lease);
        long revision = orders.get(KEY).header().revision();
        run("compact " + revision, "orders").expect(2);
        run("lease list", "nowhere").expect(0);
        kvctl(1, "lease list --keyspace nowhere");
        assertShows("in group 2, and removed", "compact --physical --keyspace orders " + revision);
        String member = cluster.nodes().getFirst().clientAddress();
        assertEquals(revision, client.inGroup(ORDERS).statusAsync(member).join().removedRevision());
        assertEquals(0, orders.statusAsync(member).join().compactedRevision());
    }

    @Test
    void verifyAndBenchWorkInSeveralKeyspacesAtOnce() {
        Path saved;
        ProgramResult verified;
        do { // On a busy machine, so short a run may see too little.
            saved = Distribution.freshDirectory("group-client-files").resolve("seen");
            verified =
                    run(
                            "verify --keyspaces default,orders --seconds 3 --clients 3 --history "
                                    + saved,
                            "");
        } while (verified.exitCode() == UNDECIDED);
        assertTrue(
                has("(?s)^keyspace default: .*^keyspace orders: ", verified.expect(0)),
                verified::toString);
        kvctl(0, "verify --check " + saved + ".orders");
        kvctl(0, "bench load --pipeline --keys 100 --keyspaces default,orders");
        var loaded = RangeQuery.prefix(Bytes.utf8("bench/"));
        assertEquals(50, client.count(loaded).count());
        assertEquals(50, orders.count(loaded).count());
    }

    private void assertShows(String pattern, String command) {
        ProgramResult ended = run(command, "").expect(0);
        assertTrue(has(pattern, ended), command + ":\n" + ended);
    }

    /** For what an election or a silent member hides for a while. */
    private void awaitShows(String pattern, String command) {
        await(command + " shows " + pattern, () -> shows(pattern, command));
    }

    private void await(String claim, BooleanSupplier isTrue) {
        cluster.node("n1").await(DEADLINE, "sees that " + claim, isTrue);
    }

    private boolean shows(String pattern, String command) {
        ProgramResult ended = run(command, "");
        return ended.exitCode() == 0 && has(pattern, ended);
    }

    private static boolean has(String pattern, ProgramResult ended) {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(ended.text() + ended.err())
                .find();
    }

    private String kvctl(int code, String command) {
        return run(command, "").expect(code).text();
    }

    private ProgramResult run(String command, String defaultKeyspace) {
        var variables =
                Map.of("KVCTL_ENDPOINTS", cluster.endpoints(), "KVCTL_KEYSPACE", defaultKeyspace);
        return InProcessKvctl.kvctl(variables, "", new StringWriter(), command.split(" "));
    }
}
