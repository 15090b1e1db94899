package io.quorate.deploy.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * The console of a real node in a real browser, while its cluster has trouble. It leaves pictures
 * of it in {@code target/console}: those of docs/operators/console.md are made with {@code
 * -Dquorate.moments=110}.
 */
@EmbeddedNodes
class ConsoleIT {

    /** For how many seconds the healthy cluster is watched before its picture is taken. */
    private static final int MOMENTS = Integer.getInteger("quorate.moments", 3);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String MOMENTS_SHOWN = "Number(document.body.dataset.moments) >= ";

    /** More folders than a page has. */
    private static final int MANY = 230;

    private static final String HOSTILE_KEY = "<img src=x onerror=document.title='owned'>";
    private static final String HOSTILE_VALUE = "<script>document.title='owned'</script>";

    private final Path program = RequiredTools.find("chromium", "chromium");
    private final Path directory = Distribution.freshDirectory("console-browser");
    private final Path pictures = Distribution.home().resolveSibling("console");

    @Test
    @Timeout(900)
    void itShowsTheClusterHealthyWithOneDownAndWithoutALeader() {
        try (var cluster = LocalCluster.startedWithStableLeader("console", 3)) {
            fill(cluster);
            KvdNode shown = cluster.awaitLeader();
            try (var browser = new Chromium(program, directory, page(shown))) {
                try (var _ = new RecordingWriter(cluster.endpoints());
                        var _ = new Reader(shown)) {
                    showsItHealthy(cluster, browser);
                }
                showsItsTrouble(cluster, browser);
            }
        }
    }

    private void showsItHealthy(LocalCluster cluster, Chromium browser) {
        browser.await(text("state", "healthy"));
        browser.await(text("n-up", "3 of 3"));
        browser.await(text("n-states", "alike"));
        cluster.node("n1")
                .await(
                        TIMEOUT,
                        "or another is shown as the leader that it is",
                        () ->
                                cluster.awaitLeader()
                                        .id()
                                        .equals(browser.evaluate(textOf("n-leader"))));
        assertShowsHostileKeysAsText(browser);
        assertReadsTheKeyspaceThatIsChosen(browser);
        assertShowsGroupsAndSiblings(browser);
        click(browser, "keyspaces", "default");
        assertShowsPages(browser);
        assertShowsLeasesAndLocks(cluster, browser);
        look(browser, "user/");
        click(browser, "keys", "user/1002");
        browser.await("document.querySelectorAll('#history article').length === 3");
        assertOffersNoChanges(browser);
        browser.await(MOMENTS_SHOWN + MOMENTS);
        browser.screenshot(pictures.resolve("console.png"));

        browser.prefer("dark");
        click(browser, "keyspaces", "orders");
        look(browser, "");
        click(browser, "keys", "order/");
        click(browser, "keys", "1002");
        browser.await("document.querySelectorAll('#history article').length === 2");
        browser.screenshot(pictures.resolve("console-dark.png"));
        browser.prefer("light");
    }

    /** No fault hits n1, whose page is shown. Only n1 has the short election timeout. */
    private void showsItsTrouble(LocalCluster cluster, Chromium browser) {
        KvdNode shown = cluster.node("n1");
        KvdNode paused = cluster.awaitLeader();
        KvdNode killed = cluster.node(paused.id().equals("n2") ? "n3" : "n2");
        browser.go(page(shown));
        browser.await(text("state", "healthy"));
        killed.kill();
        killed.awaitEnd();
        browser.await(text("state", "degraded"));
        browser.await(text("n-up", "2 of 3"));
        browser.await("document.querySelectorAll('#members .liveness.dead').length === 1");
        browser.await(textOf("rings") + ".includes('" + killed.id() + " · dead')");
        browser.screenshot(pictures.resolve("console-one-down.png"));

        paused.pause();
        browser.await(text("state", "no leader"));
        String sinceTheLastLeader = textOf("events") + ".split(/leads in (?:term|ballot)/)[0]";
        browser.await(sinceTheLastLeader + ".includes('stands for election')");
        browser.screenshot(pictures.resolve("console-election.png"));
        browser.go(page(shown));
        assertShowsWhatThisNodeHas(browser);
        paused.resume();
        browser.await(text("state", "degraded"));
        assertAMemberThatIsDownHidesNoDifference(browser);
    }

    /** From now on the page reads another digest for each member. */
    private static void assertAMemberThatIsDownHidesNoDifference(Chromium browser) {
        browser.evaluate(
                "window.parse = JSON.parse, JSON.parse = text => parse(text,"
                        + " function (key, value) { return key === 'digest' ? this.id : value })");
        browser.await(text("state", "states differ"));
    }

    private static String page(KvdNode node) {
        return "http://" + node.httpAddress() + "/console";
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

    private static void assertShowsHostileKeysAsText(Chromium browser) {
        click(browser, "keys", HOSTILE_KEY);
        browser.await("document.querySelectorAll('#history article').length === 2");
        assertEquals(
                HOSTILE_KEY, browser.evaluate("document.querySelector('#history h3').textContent"));
        assertEquals(
                HOSTILE_VALUE,
                browser.evaluate("document.querySelector('#history pre').textContent"));
        assertEquals(
                "0", browser.evaluate("document.querySelectorAll('main img, main script').length"));
        assertFalse(browser.evaluate("document.title").contains("owned"));
        assertTrue(browser.evaluate("document.title").startsWith("Quorate"));
    }

    private static void assertReadsTheKeyspaceThatIsChosen(Chromium browser) {
        browser.await(
                "document.querySelector('#keyspaces [data-name=orders]').textContent"
                        + ".includes('11 keys of 20')");
        click(browser, "keyspaces", "orders");
        click(browser, "keys", "order/");
        browser.await("document.querySelectorAll('#keys ul button').length === 11");
        click(browser, "keys", "1002");
        browser.await("document.querySelectorAll('#history article').length === 2");
        assertEquals(
                "shipped", browser.evaluate("document.querySelector('#history pre').textContent"));
    }

    private static void assertShowsPages(Chromium browser) {
        click(browser, "keys", "many/");
        click(browser, "keys", "Show more");
        browser.await("document.querySelectorAll('#keys ul button').length === " + MANY);
        click(browser, "keys", "many/");
        browser.await("document.querySelectorAll('#keys ul button').length === 0");
    }

    private static void assertShowsLeasesAndLocks(LocalCluster cluster, Chromium browser) {
        try (var client = LongTimeoutClient.of(cluster.endpoints());
                var _ = client.locks().withTtl(Duration.ofMinutes(5)).lock(Bytes.utf8("jobs/a"))) {
            long lease = client.leases().list().leases().getFirst();
            show(browser, "leases");
            browser.await(textOf("listing") + ".includes('left" + lease + "300.0 s')");
            show(browser, "locks");
            browser.await(textOf("listing") + ".includes('waitingjobs/a" + lease + "')");
        }
        show(browser, "users");
        browser.await(textOf("found") + ".includes('users are off')");
        show(browser, "keys");
    }

    static void show(Chromium browser, String view) {
        browser.evaluate("document.getElementById('view').value = '" + view + "'");
        browser.evaluate("document.getElementById('view').dispatchEvent(new Event('change'))");
    }

    private static void assertShowsGroupsAndSiblings(Chromium browser) {
        browser.await(textOf("groups-sums") + ".startsWith('2 groups')");
        browser.await("document.querySelectorAll('#groups .good').length === 2");
        browser.await(
                textOf("placement")
                        + ".match(/^orders3 of 3(replica)*leader(replica)*"
                        + "carts3 of 3(replica){3}$/) !== null");
        browser.await("document.querySelectorAll('#rings .good').length === 3");
        browser.await("document.querySelector('#rings .siblings').textContent === '1'");
        click(browser, "keyspaces", "carts");
        browser.await(text("found", "1 folder"));
        click(browser, "keys", "cart/");
        click(browser, "keys", "7");
        browser.await(textOf("history") + ".includes('sibling 2 of 2')");
    }

    /** A page that is opened while nobody leads. */
    private static void assertShowsWhatThisNodeHas(Chromium browser) {
        browser.await(text("state", "no leader"));
        browser.await("document.querySelectorAll('#keyspaces button').length === 3");
        browser.evaluate("document.getElementById('level').value = 'eventual'");
        look(browser, "user/");
        browser.await("document.querySelectorAll('#keys button').length === 9");
    }

    /** Nothing is to be changed unless the node was told so. */
    private static void assertOffersNoChanges(Chromium browser) {
        assertEquals("true", browser.evaluate("document.getElementById('new').hidden"));
        assertEquals("0", browser.evaluate("document.querySelectorAll('.editor').length"));
    }

    private static void look(Chromium browser, String prefix) {
        browser.evaluate("document.getElementById('prefix').value = '" + prefix + "'");
        browser.evaluate("document.getElementById('search').requestSubmit()");
    }

    /** Clicks what a list has under a name, once it is there. */
    private static void click(Chromium browser, String list, String name) {
        String quoted = "'" + name.replace("'", "\\'") + "'";
        String found =
                "[...document.querySelectorAll('#%s button')].find(one => ".formatted(list)
                        + "[one.textContent, one.dataset.name].includes(%s))".formatted(quoted);
        browser.await("(" + found + ".click(), true)");
    }

    static String textOf(String id) {
        return "document.getElementById('" + id + "').textContent";
    }

    private static String text(String id, String is) {
        return textOf(id) + " === '" + is + "'";
    }
}
