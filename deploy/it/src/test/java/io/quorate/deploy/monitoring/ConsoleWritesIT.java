package io.quorate.deploy.monitoring;

import static io.quorate.deploy.monitoring.ConsolePage.textOf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.RequiredTools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/** Keys are put and deleted on the console of a real node, and by nobody else. */
@EmbeddedNodes
class ConsoleWritesIT {

    private static final String KEY = "<b onclick=alert(1)>&amp;";
    private static final String VALUE = "</textarea><script>document.title='owned'</script>";

    /** The key k, in base64url. */
    private static final String PUT = "/console/put?key=aw";

    private Chromium browser;
    private ConsolePage page;

    @Test
    @Timeout(600)
    void keysAreChangedWhereTheyMayBe() throws IOException {
        Path program = RequiredTools.find("chromium", "chromium");
        Path directory = Distribution.freshDirectory("console-writes-browser");
        try (var cluster =
                LocalCluster.startedWithStableLeader(
                        "console-writes", 3, "--console-writes", "on")) {
            KvdNode leader = cluster.awaitLeader();
            List<KvdNode> followers =
                    cluster.nodes().stream().filter(Predicate.not(leader::equals)).toList();
            String atFollower = ConsolePage.url(followers.getLast()) + "#/keys/default";
            try (var started = new Chromium(program, directory, atFollower)) {
                browser = started;
                page = new ConsolePage(browser);
                browser.await("!document.getElementById('new').hidden");
                browser.repeatWritesAfterStalls();
                makesAKey();
                cluster.kvctl(0, "keyspace", "create", "other");
                leavesAKeyBehindWithItsKeyspace();
                putsAnother();
                deletesIt();
                replacesAValueOfAQuorumKeyspace(cluster);
                knowsNothingOfAWriteWhoseResponseIsLost();
                refusesOthers(leader);
                showsPartitions(cluster);

                browser.prefer("dark");
                browser.go(ConsolePage.url(leader) + "#/keys/default");
                browser.await("!document.getElementById('new').hidden");
                for (KvdNode follower : followers) follower.pause();
                page.create("never", "known");
                browser.await(outcome("Outcome unknown: ") + " || " + outcome("Not done: "));
                for (KvdNode follower : followers) follower.resume();
            }
        }
    }

    private void showsPartitions(LocalCluster cluster) {
        cluster.kvctl(
                0, "keyspace", "create", "split", "--partitions", "2", "--partition-depth", "1");
        for (int i = 0; i < 4; i++)
            cluster.kvctl(0, "put", "--keyspace", "split", "big/" + i, "v".repeat(300_000));
        page.open("#/keyspaces/split");
        page.awaitCount("#groups tbody tr", 2);
        String larger = "#groups tr:has(.below)";
        page.awaitText(larger + " .below", "far larger than the others");
        browser.await("/^split.[01].*41[.]1 MiB/.test(" + textOf(larger) + ")");
        page.open("#/members/n1");
        page.awaitPart("#replicas", "split/1");
    }

    private void replacesAValueOfAQuorumKeyspace(LocalCluster cluster) {
        cluster.kvctl(0, "keyspace", "create", "carts", "--replication", "quorum");
        page.open("#/keyspaces/carts");
        page.awaitCount("#replicas .pill.good", 3);
        cluster.awaitReplicas("carts");
        cluster.kvctl(0, "put", "--keyspace", "carts", "k", "milk");
        page.open("#/keys/carts");
        page.awaitText("#title", "Keys / carts");
        page.create("k", "tea");
        browser.await(outcome("Done."));
        assertEquals("tea", cluster.kvctl(0, "get", "--keyspace", "carts", "k").text().strip());
        page.choose("default");
    }

    private void makesAKey() {
        page.create(KEY, VALUE);
        browser.await(outcome("Done at revision "));
        page.awaitCount("#keys a", 1);
        page.click("#keys", KEY);
        page.awaitCount(".editor textarea", 1);
        assertEquals(VALUE, browser.evaluate("document.querySelector('.editor textarea').value"));
        assertTrue(browser.evaluate("document.title").startsWith("Quorate"));
    }

    /** The answer about a key comes late. Its form would change the key of the new keyspace. */
    private void leavesAKeyBehindWithItsKeyspace() {
        browser.evaluate(
                "window.soon = fetch, window.fetch = async (...asked) => {"
                        + " const answer = await soon(...asked);"
                        + " if (asked[0].includes('/history'))"
                        + " await new Promise(go => { window.goOn = go });"
                        + " return answer }");
        page.search("keys", "");
        browser.await("goOn !== undefined");
        page.choose("other");
        page.awaitPart("#found", "0 keys");
        browser.evaluate("window.fetch = soon, goOn()");
        browser.evaluate("fetch('/console/keyspaces').then(() => { window.isLater = true })");
        browser.await("isLater");
        assertEquals(0, page.count(".editor"));
        page.choose("default");
        page.click("#keys", KEY);
        page.awaitCount(".editor textarea", 1);
    }

    private void putsAnother() {
        browser.evaluate("document.querySelector('.editor textarea').value = 'another'");
        browser.evaluate("document.querySelector('.editor').requestSubmit()");
        page.awaitCount("#history article", 2);
        assertEquals("another", page.text("#history pre"));
    }

    private void deletesIt() {
        page.click(".editor", "Delete");
        assertEquals("Delete it?", page.text(".danger"));
        page.click(".editor", "Delete it?");
        page.awaitCount("#keys a", 0);
    }

    /** The node does the write. Then a proxy answers in its place, or the answer breaks off. */
    private void knowsNothingOfAWriteWhoseResponseIsLost() {
        browser.evaluate("window.direct = fetch");
        for (String response :
                List.of(
                        "'Bad Gateway', {status: 502}",
                        "new ReadableStream({start: body => body.error()})")) {
            browser.evaluate(
                    "window.fetch = (...asked) => direct(...asked)"
                            + ".then(() => new Response("
                            + response
                            + "))");
            page.create("lost", "answer");
            browser.await(outcome("Outcome unknown: "));
        }
        browser.evaluate("window.fetch = direct");
    }

    private static String outcome(String begins) {
        return textOf("#outcome") + ".startsWith('" + begins + "')";
    }

    private static void refusesOthers(KvdNode node) throws IOException {
        String host = "host: " + node.httpAddress();
        String own = "origin: http://" + node.httpAddress();
        String bytes = "content-type: application/octet-stream";
        assertEquals("200", post(node, host, own, bytes));
        assertEquals("403", post(node, host, bytes));
        assertEquals("403", post(node, host, "origin: http://other.example", bytes));
        assertEquals(
                "403", post(node, "host: other.example", "origin: http://other.example", bytes));
        assertEquals("415", post(node, host, own, "content-type: text/plain"));
    }

    /** The code that a put of v under k is answered with. */
    private static String post(KvdNode node, String... headers) throws IOException {
        String[] address = node.httpAddress().split(":");
        try (var socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            String request =
                    "POST "
                            + PUT
                            + " HTTP/1.1\r\n"
                            + String.join("\r\n", headers)
                            + "\r\ncontent-length: 1\r\nconnection: close\r\n\r\nv";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            var in =
                    new BufferedReader(
                            new InputStreamReader(
                                    socket.getInputStream(), StandardCharsets.US_ASCII));
            return in.readLine().split(" ")[1];
        }
    }
}
