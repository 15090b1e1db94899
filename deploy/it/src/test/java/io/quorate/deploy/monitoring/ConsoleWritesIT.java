package io.quorate.deploy.monitoring;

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
            String atFollower = "http://" + followers.getLast().httpAddress() + "/console";
            try (var browser = new Chromium(program, directory, atFollower)) {
                browser.await("!document.getElementById('new').hidden");
                browser.repeatWritesAfterStalls();
                makesAKey(browser);
                cluster.kvctl(0, "keyspace", "create", "other");
                leavesAKeyBehindWithItsKeyspace(browser);
                putsAnother(browser);
                deletesIt(browser);
                replacesAValueOfAQuorumKeyspace(cluster, browser);
                knowsNothingOfAWriteWhoseResponseIsLost(browser);
                refusesOthers(leader);
                showsPartitions(cluster, browser);

                browser.prefer("dark");
                browser.go("http://" + leader.httpAddress() + "/console");
                browser.await("!document.getElementById('new').hidden");
                for (KvdNode follower : followers) follower.pause();
                create(browser, "never", "known");
                browser.await(outcome("Outcome unknown: ") + " || " + outcome("Not done: "));
                for (KvdNode follower : followers) follower.resume();
            }
        }
    }

    private static void showsPartitions(LocalCluster cluster, Chromium browser) {
        cluster.kvctl(
                0, "keyspace", "create", "split", "--partitions", "2", "--partition-depth", "1");
        for (int i = 0; i < 4; i++)
            cluster.kvctl(0, "put", "--keyspace", "split", "big/" + i, "v".repeat(300_000));
        browser.await("document.querySelectorAll('#partitions tr').length === 2");
        browser.await(
                "/split #[01]41.1 MiB[0-9]+far"
                        + " larger/.test(document.getElementById('partitions').textContent)");
    }

    private static void replacesAValueOfAQuorumKeyspace(LocalCluster cluster, Chromium browser) {
        cluster.kvctl(0, "keyspace", "create", "carts", "--replication", "quorum");
        browser.await("document.querySelectorAll('#rings .good').length === 3");
        cluster.awaitReplicas("carts");
        cluster.kvctl(0, "put", "--keyspace", "carts", "k", "milk");
        browser.evaluate("document.getElementById('search').requestSubmit()");
        browser.await(keyspace("carts") + " !== null");
        browser.evaluate(keyspace("carts") + ".click()");
        create(browser, "k", "tea");
        browser.await(outcome("Done."));
        assertEquals("tea", cluster.kvctl(0, "get", "--keyspace", "carts", "k").text().strip());
        browser.evaluate(keyspace("default") + ".click()");
    }

    private static void makesAKey(Chromium browser) {
        create(browser, KEY, VALUE);
        browser.await(outcome("Done at revision "));
        browser.await("document.querySelectorAll('#keys button').length === 1");
        assertEquals(KEY, browser.evaluate("document.querySelector('#keys button').textContent"));
        browser.evaluate("document.querySelector('#keys button').click()");
        browser.await("document.querySelector('.editor textarea') !== null");
        assertEquals(VALUE, browser.evaluate("document.querySelector('.editor textarea').value"));
        assertTrue(browser.evaluate("document.title").startsWith("Quorate"));
    }

    /** The answer about a key comes late. Its form would change the key of the new keyspace. */
    private static void leavesAKeyBehindWithItsKeyspace(Chromium browser) {
        browser.evaluate("document.getElementById('search').requestSubmit()");
        browser.await(keyspace("other") + " !== null");
        browser.evaluate(
                "window.soon = fetch, window.fetch = async (...asked) => {"
                        + " const answer = await soon(...asked);"
                        + " if (asked[0].includes('/history'))"
                        + " await new Promise(go => { window.goOn = go });"
                        + " return answer }");
        browser.evaluate("document.querySelector('#keys button').click()");
        browser.await("goOn !== undefined");
        browser.evaluate(keyspace("other") + ".click()");
        browser.await("document.getElementById('found').textContent.startsWith('0 keys')");
        browser.evaluate("window.fetch = soon, goOn()");
        browser.evaluate("fetch('/console/keyspaces').then(() => { window.isLater = true })");
        browser.await("isLater");
        assertEquals("0", browser.evaluate("document.querySelectorAll('.editor').length"));
        browser.evaluate(keyspace("default") + ".click()");
        browser.await("document.querySelectorAll('#keys button').length === 1");
        browser.evaluate("document.querySelector('#keys button').click()");
        browser.await("document.querySelector('.editor textarea') !== null");
    }

    private static String keyspace(String name) {
        return "document.querySelector('#keyspaces [data-name=" + name + "]')";
    }

    private static void putsAnother(Chromium browser) {
        browser.evaluate("document.querySelector('.editor textarea').value = 'another'");
        browser.evaluate("document.querySelector('.editor').requestSubmit()");
        browser.await("document.querySelectorAll('#history article').length === 2");
        assertEquals(
                "another", browser.evaluate("document.querySelector('#history pre').textContent"));
    }

    private static void deletesIt(Chromium browser) {
        browser.evaluate("document.querySelector('.danger').click()");
        assertEquals(
                "Delete it?", browser.evaluate("document.querySelector('.danger').textContent"));
        browser.evaluate("document.querySelector('.danger').click()");
        browser.await("document.querySelectorAll('#keys button').length === 0");
    }

    /** The node does the write. Then a proxy answers in its place, or the answer breaks off. */
    private static void knowsNothingOfAWriteWhoseResponseIsLost(Chromium browser) {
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
            create(browser, "lost", "answer");
            browser.await(outcome("Outcome unknown: "));
        }
    }

    private static void create(Chromium browser, String key, String value) {
        browser.evaluate("document.getElementById('new').click()");
        browser.evaluate("document.getElementById('new-key').value = `" + key + "`");
        browser.evaluate("document.getElementById('new-value').value = `" + value + "`");
        browser.evaluate("document.getElementById('new-form').requestSubmit()");
    }

    private static String outcome(String begins) {
        return "document.getElementById('outcome').textContent.startsWith('" + begins + "')";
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
