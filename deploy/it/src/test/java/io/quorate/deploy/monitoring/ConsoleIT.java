package io.quorate.deploy.monitoring;

import static io.quorate.deploy.monitoring.ConsolePage.textOf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KvClient;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.RecordingWriter;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.monitoring.Chromium.Key;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * The console of a real node in a real browser, while its cluster has trouble. It leaves pictures
 * of the pages in {@code target/console}.
 */
@EmbeddedNodes
class ConsoleIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** More folders than a page has. */
    private static final int MANY = 230;

    private static final String HOSTILE_KEY = "<img src=x onerror=document.title='owned'>";
    private static final String HOSTILE_VALUE = "<script>document.title='owned'</script>";

    private final Path program = RequiredTools.find("chromium", "chromium");
    private final Path directory = Distribution.freshDirectory("console-browser");
    private final Path pictures = Distribution.home().resolveSibling("console");

    private Chromium browser;
    private ConsolePage page;

    @Test
    @Timeout(900)
    void itShowsTheClusterHealthyWithOneDownAndWithoutALeader() {
        try (var cluster = LocalCluster.startedWithStableLeader("console", 3)) {
            fill(cluster);
            KvdNode shown = cluster.awaitLeader();
            try (var started = new Chromium(program, directory, ConsolePage.url(shown))) {
                browser = started;
                page = new ConsolePage(browser);
                try (var _ = new RecordingWriter(cluster.endpoints());
                        var _ = new Reader(cluster.node(shown.id().equals("n2") ? "n3" : "n2"))) {
                    showsItHealthy(cluster);
                }
                showsItsTrouble(cluster);
            }
        }
    }

    private void showsItHealthy(LocalCluster cluster) {
        assertShowsTheOverview();
        assertShowsMembers(cluster);
        assertShowsKeyspaces();
        page.click("nav", "Keys");
        page.awaitAddress("#/keys/default");
        assertShowsHostileKeysAsText();
        assertReadsTheKeyspaceThatIsChosen();
        assertShowsSiblings();
        page.choose("default");
        assertShowsPages();
        assertShowsLeasesAndLocks(cluster);
        assertKeysHaveAddresses();
        assertOffersNoChanges();
        assertWorksByKeyboard();
        assertEachPageFitsANarrowDarkScreen();
    }

    private void assertShowsTheOverview() {
        page.awaitText("#state", "healthy");
        page.awaitText("#n-up", "3 of 3");
        page.awaitText("#n-replicas", "9 of 9");
        page.awaitText("#n-states", "consistent");
        browser.await("/^[0-9]+%$/.test(" + textOf("#n-disk") + ")");
        // All reads go to another member than the one that serves the page.
        browser.await("parseFloat(" + textOf("#calls .legend b") + ") > 5");
        page.awaitPart("#n-p99", " ms");
        assertFitsTheScreen();
        browser.screenshot(pictures.resolve("overview.png"));
    }

    private void assertFitsTheScreen() {
        assertEquals("900", browser.evaluate("document.documentElement.scrollHeight"));
    }

    private void assertShowsMembers(LocalCluster cluster) {
        page.click("#members", "n2");
        page.awaitAddress("#/members/n2");
        page.awaitText("#n-status", "up");
        page.awaitCount("#replicas .pill.good", 3);
        page.back();
        page.awaitText("#title", "Overview");

        page.click("nav", "Members");
        page.awaitCount("#member-list tbody tr", 3);
        cluster.node("n1")
                .await(
                        TIMEOUT,
                        "or another is shown as the leader that it is",
                        () -> cluster.awaitLeader().id().equals(page.text("#n-leader")));
    }

    /** The selector of a keyspace's row in the table. */
    private static String row(String keyspace) {
        return "#keyspace-list tr:has([href='#/keyspaces/" + keyspace + "'])";
    }

    private void assertShowsKeyspaces() {
        page.click("nav", "Keyspaces");
        page.awaitText("#keyspace-list h2", "3 keyspaces in 3 groups");
        page.awaitPart(row("default"), "consensus in group 1healthy3 of 3n1n2n3");
        page.awaitPart(row("orders"), "consensus own grouphealthy3 of 3n1n2n311 of 20");
        page.awaitPart(row("carts"), "quorum siblingshealthy3 of 3n1n2n3");
        browser.await("parseFloat(" + textOf(row("default") + " td:last-child") + ") > 0");

        page.click("#keyspace-list", "orders");
        page.awaitAddress("#/keyspaces/orders");
        page.awaitCount("#replicas .pill.good", 3);
        browser.await("/^(n.)*n. leader(n.)*$/.test(" + textOf("#groups .chips") + ")");
        page.back();
        page.click("#keyspace-list", "carts");
        page.awaitPart("#ring", "Keys with siblings1");
        page.awaitCount("#replicas .pill.good", 3);
    }

    private void assertKeysHaveAddresses() {
        page.search("keys", "user/");
        page.click("#keys", "user/1002");
        page.awaitAddress("#/keys/default?prefix=user/&key=user/1002");
        page.awaitCount("#history article", 3);
        page.click("#keys", "user/1003");
        page.awaitText("#history h3", "user/1003");
        page.back();
        page.awaitText("#history h3", "user/1002");

        page.open("#/keys/orders?key=order/1002");
        browser.reload();
        page.awaitCount("#history article", 2);
        page.awaitText("#keys [aria-current]", "1002");
    }

    private void assertWorksByKeyboard() {
        browser.evaluate("document.querySelector('#keys [aria-current]').focus()");
        browser.press(Key.DOWN);
        browser.press(Key.ENTER);
        page.awaitText("#history h3", "order/1003");

        browser.evaluate("document.querySelector('nav [aria-current]').focus()");
        browser.press(Key.TAB);
        browser.press(Key.ENTER);
        page.awaitPart("#users", "Users are off");
        page.awaitAddress("#/access");
        assertEquals("title", browser.evaluate("document.activeElement.id"));
    }

    /** The page was loaded a moment ago, so the chart's many points come from the nodes. */
    private void assertEachPageFitsANarrowDarkScreen() {
        browser.prefer("dark");
        browser.resize(400, 800);
        page.open("#/overview");
        page.awaitCount("#calls .line", 2);
        String line = "document.querySelector('#calls .line').getAttribute('d')";
        assertTrue(Integer.parseInt(browser.evaluate(line + ".split('L').length")) > 1);
        page.open("#/access");
        for (var shown :
                List.of(
                        Map.entry("overview", "#events"),
                        Map.entry("members", "#member-list"),
                        Map.entry("members/n1", "#calls"),
                        Map.entry("keyspaces", "#keyspace-list"),
                        Map.entry("keyspaces/carts", "#ring"),
                        Map.entry(
                                "keys/default?key=user/1002",
                                "#history .bytes ~ article:nth-of-type(3)"),
                        Map.entry("access", "#users"))) {
            page.open("#/" + shown.getKey());
            page.awaitCount(shown.getValue(), 1);
            assertEquals(
                    "400",
                    browser.evaluate("document.documentElement.scrollWidth"),
                    shown.getKey());
        }
        browser.prefer("light");
        browser.resize(1440, 900);
    }

    /** No fault hits n1, whose page is shown. Only n1 has the short election timeout. */
    private void showsItsTrouble(LocalCluster cluster) {
        KvdNode paused = cluster.awaitLeader();
        KvdNode killed = cluster.node(paused.id().equals("n2") ? "n3" : "n2");
        browser.go(ConsolePage.url(cluster.node("n1")));
        page.awaitText("#state", "healthy");
        killed.kill();
        killed.awaitEnd();
        assertBlamesOnlyTheDeadMember(killed.id());

        page.open("#/overview");
        paused.pause();
        page.awaitText("#state", "no leader");
        String sinceTheLastLeader = textOf("#events") + ".split(/leads in (?:term|ballot)/)[0]";
        browser.await(sinceTheLastLeader + ".includes('stands for election')");
        browser.screenshot(pictures.resolve("no-leader.png"));
        page.open("#/keys/default");
        browser.reload();
        assertShowsWhatThisNodeHas();
        paused.resume();
        page.awaitText("#state", "degraded");
        assertAMemberThatIsDownHidesNoDifference();
    }

    private void assertBlamesOnlyTheDeadMember(String dead) {
        page.click("nav", "Members");
        page.awaitCount("#member-list .liveness.bad", 1);
        page.open("#/overview");
        page.awaitText("#state", "degraded");
        page.awaitText("#n-up", "2 of 3");
        page.awaitText("#n-replicas", "6 of 9");
        page.awaitPart(
                "#notice", dead + " does not answer; 3 groups have too few healthy replicas.");
        assertEquals("kvctl doctor", page.text("#notice code"));
        page.awaitText("#members tr:has(.pill.bad) th", dead);
        page.awaitCount("#members tbody tr:not(:has(.warn:not(progress), .bad))", 2);
        assertFitsTheScreen();
        browser.screenshot(pictures.resolve("one-down.png"));

        page.open("#/keyspaces");
        for (String keyspace : List.of("default", "orders", "carts")) {
            page.awaitPart(row(keyspace), "degraded2 of 3");
            page.awaitText(row(keyspace) + " .chip:not(.good)", dead + " down");
        }
        page.awaitCount("#keyspace-list .pill.warn", 3);
    }

    /** From now on the page reads another digest for each member. */
    private void assertAMemberThatIsDownHidesNoDifference() {
        browser.evaluate(
                "window.parse = JSON.parse, JSON.parse = text => parse(text,"
                        + " function (key, value) { return key === 'digest' ? this.id : value })");
        page.awaitText("#state", "inconsistent");
    }

    private static void fill(LocalCluster cluster) {
        try (var client = LongTimeoutClient.of(cluster.endpoints())) {
            put(client, HOSTILE_KEY, "before", HOSTILE_VALUE);
            put(client, "config/theme", "dark");
            try (var many = client.pipeline()) {
                for (int i = 0; i < MANY; i++) {
                    var _ = many.put(Bytes.utf8("many/" + i + "/a"), Bytes.EMPTY);
                }
                many.flush();
            }
            for (int user = 1001; user <= 1009; user++) {
                for (String plan : List.of("solo", "team", "business")) {
                    put(
                            client,
                            "user/" + user,
                            "{\"plan\":\"" + plan + "\",\"seats\":" + user % 7 + "}");
                }
            }
            cluster.kvctl(0, "keyspace", "create", "orders", "--max-keys", "20", "--group", "new");
            Eventually.holds(() -> cluster.kvctl(0, "group", "set-copies", "orders", "3"));
            cluster.kvctl(0, "keyspace", "create", "carts", "--replication", "quorum");
            cluster.awaitReplicas("carts");
            put(client.keyspace("carts"), "cart/7", "milk", "tea");
            KvClient orders = client.keyspace("orders").exactlyOnce();
            for (int order = 1001; order <= 1011; order++) put(orders, "order/" + order, "packed");
            put(orders, "order/1002", "shipped");
        }
    }

    private static void put(KvClient client, String key, String... values) {
        for (String value : values) client.put(Bytes.utf8(key), Bytes.utf8(value));
    }

    /** Reads for as long as it is let, so that there is something to show. */
    private static final class Reader implements AutoCloseable {

        private static final Duration PAUSE = Duration.ofMillis(10);

        private final KvClient client;
        private final Thread thread;
        private volatile boolean isStopped;

        Reader(KvdNode node) {
            client = LongTimeoutClient.of(node.clientAddress(), Consistency.EVENTUAL);
            thread = Thread.ofVirtual().start(this::read);
        }

        private void read() {
            while (!isStopped) {
                client.get(Bytes.utf8("user/1001"));
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }

        @Override
        public void close() {
            isStopped = true;
            try {
                thread.join();
            } catch (InterruptedException stopped) {
                throw new AssertionError("interrupted while a read ends", stopped);
            }
            client.close();
        }
    }

    private void assertShowsHostileKeysAsText() {
        page.click("#keys", HOSTILE_KEY);
        page.awaitCount("#history article", 2);
        assertEquals(HOSTILE_KEY, page.text("#history h3"));
        assertEquals(HOSTILE_VALUE, page.text("#history pre"));
        page.open("#/members/" + HOSTILE_KEY);
        page.awaitText("#page", "The cluster has no member " + HOSTILE_KEY + ".");
        assertEquals(0, page.count("main img, main script"));
        page.back();
        page.awaitText("#history h3", HOSTILE_KEY);
        browser.await("document.title === 'Quorate \\u00b7 Keys \\u00b7 default'");
    }

    private void assertReadsTheKeyspaceThatIsChosen() {
        page.awaitPart("#keyspaces [data-name=orders]", "11 keys of 20");
        page.choose("orders");
        page.click("#keys", "order/");
        page.awaitCount("#keys ul a", 11);
        page.click("#keys", "1002");
        page.awaitCount("#history article", 2);
        assertEquals("shipped", page.text("#history pre"));
    }

    private void assertShowsSiblings() {
        page.choose("carts");
        page.awaitText("#found", "1 folder");
        page.click("#keys", "cart/");
        page.click("#keys", "7");
        page.awaitPart("#history", "sibling 2 of 2");
    }

    private void assertShowsPages() {
        page.click("#keys", "many/");
        page.click("#keys", "Show more");
        page.awaitCount("#keys ul button", MANY);
        page.click("#keys", "many/");
        page.awaitCount("#keys ul button", 0);
    }

    private void assertShowsLeasesAndLocks(LocalCluster cluster) {
        try (var client = LongTimeoutClient.of(cluster.endpoints());
                var _ =
                        client.locks()
                                .withTtl(Duration.ofMinutes(5))
                                .lock(Bytes.utf8("jobs/<b>"))) {
            long lease = client.leases().list().leases().getFirst();
            page.search("leases", "");
            page.awaitPart("#listing", "Left" + lease + "300.0 s");
            page.search("locks", "");
            page.awaitPart("#listing", "Waitingjobs/<b>" + lease);
        }
    }

    /** A page that is opened while nobody leads. */
    private void assertShowsWhatThisNodeHas() {
        page.awaitText("#state", "no leader");
        page.awaitCount("#keyspaces a", 3);
        browser.evaluate("document.getElementById('level').value = 'eventual'");
        page.search("keys", "user/");
        page.awaitCount("#keys a", 9);
    }

    /** Nothing is to be changed unless the node was told so. */
    private void assertOffersNoChanges() {
        assertEquals("true", browser.evaluate("document.getElementById('new').hidden"));
        assertEquals(0, page.count(".editor"));
    }
}
