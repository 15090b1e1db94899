package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.GroupStatus;
import io.quorate.client.HeldLock;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.Kv;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Ring;
import io.quorate.client.Session;
import io.quorate.client.Standby;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LargeValues;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RecordingWriter;
import io.quorate.deploy.harness.TwoSites;
import io.quorate.testkit.process.FreePorts;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A standby site of real nodes, from its first snapshot to its promotion. */
@Timeout(400)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EmbeddedNodes
class StandbyIT {
    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final Bytes KEY = Bytes.utf8("key");
    private static final Pattern INSTALLED = Pattern.compile("snapshot installed from=(\\S+)");

    /** Several times what stores gather in memory and journals keep, by the flags below. */
    private static final int WRITTEN_MIB = 64;

    private static final String VARYING =
            ",\"lag_ms\":\\d+|(?<=\"header\":).*|(?<=\"moving_keyspaces\":\\[)[^]]*"
                    + "|(?<=\"default\":|\"orders\":)\\d+";

    private static List<String> page;
    private static TwoSites sites;
    private static LocalCluster cluster;
    private static KvClient client;

    @BeforeAll
    static void start() throws IOException {
        page = Files.readAllLines(Distribution.project().resolve("docs/users/kvctl.md"));
        sites =
                new TwoSites(
                        "standby",
                        threeOnLoopback(),
                        "--journal-tail=1MiB",
                        "--store-memtable-size=4MiB");
        cluster = sites.cluster();
        client = LongTimeoutClient.of(cluster.endpoints());
    }

    private static List<NodeEnvironment> threeOnLoopback() {
        return Stream.generate(NodeEnvironment::onLoopback).limit(3).toList();
    }

    @AfterAll
    static void stop() {
        try (var _ = sites) {
            client.close();
        }
    }

    @Test
    @Order(1)
    void aSnapshotCrossesToTheStandbySiteOnce() {
        LargeValues.write(cluster.endpoints(), "large/", WRITTEN_MIB);

        sites.addStandbys(threeOnLoopback());

        List<String> senders =
                sites.west().stream()
                        .flatMap(node -> INSTALLED.matcher(node.log()).results())
                        .map(found -> found.group(1))
                        .toList();
        assertEquals(3, senders.size(), senders::toString);
        assertEquals(
                1, senders.stream().filter(id -> id.startsWith("n")).count(), senders::toString);
    }

    @Test
    @Order(2)
    void theStandbySiteServesSessionsAndBoundedReadsItself() {
        GroupKeyspaces.createWithOtherEngine(client, "orders");
        client.keyspaces().createQuorum("carts", KeyspaceLimits.NONE, QuorumSettings.of(3, 2, 2));
        Session session = client.session();
        session.keyspace("orders").put(KEY, Bytes.utf8("placed"));
        KvdNode standby = sites.west().getLast();

        var bounded = Consistency.bounded(Duration.ofMinutes(1));
        try (var local = LongTimeoutClient.of(standby.clientAddress());
                var stale = LongTimeoutClient.of(standby.clientAddress(), bounded)) {
            for (Kv orders :
                    List.of(
                            local.session(session.token()).keyspace("orders"),
                            stale.keyspace("orders"))) {
                standby.await(
                        DEADLINE,
                        "answers itself",
                        () -> orders.get(KEY).header().node().equals(standby.id()));
                assertEquals("placed", value(orders, KEY));
            }
        }
        assertEquals(ids(sites.east()), replicasOfCarts());
        String status = cluster.packagedKvctl(0, "standby", "status").text();
        assertTrue(status.contains("which have no standby: carts"), status);
        awaitJsonOfThePage(sites.east(), "standby status -o json");
    }

    @Test
    @Order(3)
    void badInputIsRefusedWithItsCause() {
        assertRefused("standby switchover north", "no member is in site 'north'");
        assertRefused("standby promote north", "no member is in site 'north'");
        assertRefused("standby promote east", "is the primary site already");
        assertRefused("standby promote west", "the primary site still answers");
    }

    /** w1 comes first in the chain. */
    @Test
    @Order(4)
    void aDeadRelayIsBypassedAndHoldsUpASwitchover() {
        KvdNode relay = sites.west().getFirst();
        relay.pause();

        long revision = client.put(KEY, Bytes.utf8("past the relay")).header().revision();

        sites.west().stream().skip(1).forEach(node -> DataAssertions.awaitRevision(node, revision));
        TwoSites.awaitStatus(
                sites.east().stream()
                        .filter(KvdNode::leads)
                        .findAny()
                        .orElse(sites.east().getFirst()),
                "shows w1 as down",
                status ->
                        status.site("west").orElseThrow().members().getFirst().state()
                                == Standby.State.DOWN);
        assertRefused(
                "standby switchover west",
                "lacks members that are down, frozen or still joining: w1");
        relay.resume();
    }

    @Test
    @Order(5)
    void aSwitchoverLosesNothingAndSessionsWatchesAndLocksGoOn() {
        Session session = client.session();
        long from = session.put(KEY, Bytes.utf8("before")).header().revision();
        client.keyspace("carts").put(KEY, Bytes.utf8("full"));
        Map<String, RecordingWriter> writers = new TreeMap<>();
        try (Watch watch = client.watch(WatchQuery.key(KEY).from(from));
                HeldLock lock =
                        client.locks().withTtl(Duration.ofMinutes(1)).lock(Bytes.utf8("lock"))) {
            for (String name : List.of("default", "orders"))
                writers.put(
                        name,
                        new RecordingWriter(
                                LongTimeoutClient.of(cluster.endpoints()).keyspace(name), 2));

            switchOver("west", sites.west());
            awaitJsonOfThePage(sites.west(), "standby switchover -o json west");

            writers.values().forEach(writer -> writer.awaitAcknowledged(50));
            assertEquals("before", value(session, KEY));
            assertEquals("full", value(client.keyspace("carts"), KEY));
            long after = lock.fenced().put(KEY, Bytes.utf8("after")).header().revision();
            assertEquals(from, nextChange(watch));
            assertEquals(after, nextChange(watch));

            switchOver("east", sites.east());

            assertTrue(lock.isHeld());
            writers.values().forEach(RecordingWriter::stop);
            DataAssertions.assertHolds(writers, sites.west().getFirst());
        } finally {
            writers.values().forEach(RecordingWriter::close);
        }
    }

    /** It is refused while the site lags. */
    private static void switchOver(String site, List<KvdNode> members) {
        KvdNode any = members.getFirst();
        any.await(
                DEADLINE,
                "is in the primary site",
                () -> kvctl(sites.east(), "standby switchover " + site).exitCode() == 0);
        for (GroupStatus group : client.groups().list().groups()) {
            if (!group.leader().isEmpty())
                assertEquals(ids(members), group.voters(), group::toString);
        }
        TwoSites.awaitStatus(
                any, "has moved the ring", status -> status.movingKeyspaces().isEmpty());
        assertEquals(ids(members), replicasOfCarts());
    }

    private static long nextChange(Watch watch) {
        return Stream.generate(() -> watch.poll(DEADLINE).orElseThrow())
                .filter(update -> !update.isMark())
                .findFirst()
                .orElseThrow()
                .revision();
    }

    /** The writes after the standbys' end are those that a real lag would lose. */
    @Test
    @Order(6)
    void aPromotionKeepsWhatTheStandbyHadAndEndsWhatCouldShowTheRest() {
        long lease = client.leases().grant(Duration.ofHours(1)).lease();
        long kept = client.put(KEY, Bytes.utf8("kept"), lease).header().revision();
        for (KvdNode node : sites.west()) DataAssertions.awaitRevision(node, kept);
        sites.west().forEach(KvdNode::terminate);
        Session session = client.session();
        long lost = session.put(KEY, Bytes.utf8("lost")).header().revision();
        for (KvdNode node : sites.east()) DataAssertions.awaitRevision(node, lost);
        sites.east().forEach(KvdNode::terminate);
        List<KvdNode> majority = sites.west().subList(0, 2);
        majority.forEach(cluster::rejoin);
        majority.forEach(KvdNode::awaitLive);
        String warning = kvctl(majority, "standby promote west --dry-run").expect(0).text();
        assertTrue(warning.contains("will be empty: carts"), warning);
        assertTrue(warning.contains("without disk space: w3"), warning);
        cluster.rejoin(sites.west().getLast());
        awaitJsonOfThePage(sites.west(), "standby promote -o json west --dry-run");
        String promote = "standby promote west --confirm";
        assertTrue(
                answerInTheWest(promote, "no\n").expect(1).err().contains("nothing was changed"));
        answerInTheWest(promote, "yes\n").expect(0);

        try (var west = LongTimeoutClient.of(TwoSites.endpoints(sites.west()));
                Watch watch = west.watch(WatchQuery.key(KEY).from(lost + 1))) {
            assertEquals("kept", value(west, KEY));
            assertEquals("placed", value(west.keyspace("orders"), KEY));
            assertEquals(Optional.empty(), west.keyspace("carts").get(KEY).kv());
            west.keyspace("carts").put(KEY, Bytes.utf8("new"));
            west.leases().keep(lease);
            assertTrue(west.put(KEY, Bytes.utf8("next")).header().revision() > lost + 1);
            Session old = west.session(session.token());
            for (Kv keyspace : List.of(old, old.keyspace("orders"), old.keyspace("carts"))) {
                assertFails(Reason.OTHER_EPOCH, () -> keyspace.get(KEY));
                assertFails(Reason.OTHER_EPOCH, () -> keyspace.put(KEY, KEY));
            }
            assertFails(Reason.COMPACTED, () -> nextChange(watch));
        }
        String again = kvctl(sites.west(), "standby promote west").expect(0).text();
        assertTrue(again.contains("west was promoted already"), again);
    }

    @Test
    @Order(7)
    void theOldSiteIsFencedAndShowsWhatWasLost() {
        sites.east().forEach(cluster::start);
        for (KvdNode node : sites.east()) {
            node.await(DEADLINE, "is fenced", () -> node.metric("quorate_standby_fenced") == 1);
            assertFalse(node.isReady());
        }

        Eventually.refused(
                "site west was promoted without it",
                () -> kvctl(sites.east(), "put key again --timeout 2s"));
        assertEquals(
                "lost",
                kvctl(sites.east(), "get key --consistency eventual").expect(0).text().strip());
        String cart =
                kvctl(sites.east(), "range --prefix key --keyspace carts --r 1").expect(0).text();
        assertTrue(cart.contains("full"), cart);
        assertEquals("next", kvctl(sites.west(), "get key").expect(0).text().strip());
    }

    private static ProgramResult answerInTheWest(String command, String answer) {
        var variables = Map.of("KVCTL_ENDPOINTS", TwoSites.endpoints(sites.west()));
        return InProcessKvctl.kvctl(variables, answer, new StringWriter(), command.split(" "));
    }

    @Test
    @Order(8)
    void theCommandThatStartsANewVoterNamesItsSite() {
        String next =
                kvctl(sites.west(), "member add w4=127.0.0.1:" + FreePorts.take()).expect(0).text();
        assertTrue(next.contains(" --site west"), next);
    }

    /** Repeats a command until it prints what docs/users/kvctl.md shows. */
    private static void awaitJsonOfThePage(List<KvdNode> at, String command) {
        String shown = page.get(page.indexOf("$ kvctl " + command) + 1).replaceAll(VARYING, "");
        Eventually.holds(() ->
                assertEquals(shown, kvctl(at, command).text().strip().replaceAll(VARYING, "")));
    }

    private static void assertFails(Reason reason, Executable call) {
        KvException refused = assertThrows(KvException.class, call);
        assertEquals(reason, refused.reason(), refused::getMessage);
    }

    private static void assertRefused(String command, String cause) {
        ProgramResult refused = kvctl(sites.east(), command);
        assertNotEquals(0, refused.exitCode(), refused::toString);
        assertTrue(refused.err().contains(cause), refused::toString);
        Standby.Status status = client.standby().status();
        assertTrue(status.site("east").orElseThrow().isPrimary(), status::toString);
        client.put(Bytes.utf8("still"), Bytes.utf8("writable"));
    }

    private static ProgramResult kvctl(List<KvdNode> at, String command) {
        return InProcessKvctl.kvctl(TwoSites.endpoints(at), command.split(" ", -1));
    }

    private static String value(Kv keyspace, Bytes key) {
        return keyspace.get(key).kv().orElseThrow().value().text().orElseThrow();
    }

    private static List<String> ids(List<KvdNode> nodes) {
        return nodes.stream().map(KvdNode::id).toList();
    }

    private static List<String> replicasOfCarts() {
        Ring ring = client.keyspaces().describe("carts").keyspace().ring().orElseThrow();
        return ring.replicas().stream().sorted().toList();
    }
}
