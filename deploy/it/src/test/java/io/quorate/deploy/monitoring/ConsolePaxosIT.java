package io.quorate.deploy.monitoring;

import static io.quorate.deploy.monitoring.ConsolePage.quoted;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.RequiredTools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The console of one node under Paxos, in a real browser. For what only larger clusters show, the
 * page reads the data of {@code fake-cluster.js}.
 */
@EmbeddedNodes
class ConsolePaxosIT {

    private static final String MARKUP = "<img src=x onerror=document.title='owned'>";

    private final Path program = RequiredTools.find("chromium", "chromium");
    private final Path directory = Distribution.freshDirectory("console-paxos-browser");

    private Chromium browser;
    private ConsolePage page;

    @Test
    @Timeout(300)
    void itSpeaksOfBallotsAndShowsLargerClusters() throws IOException {
        try (var cluster = LocalCluster.started("console-paxos", 1, "--engine", "paxos");
                var started =
                        new Chromium(
                                program,
                                directory,
                                ConsolePage.url(cluster.awaitLeader()) + "#/members");
                var script = getClass().getResourceAsStream("fake-cluster.js")) {
            browser = started;
            page = new ConsolePage(browser);
            page.awaitText("#state", "healthy");
            assertEquals("Ballot", page.text(".tiles div:has(#n-term) dt"));
            mergesHistogramsAndKeepsAnyKeyInAnAddress();

            browser.evaluate(new String(script.readAllBytes(), StandardCharsets.UTF_8));
            countsByTheWriteQuorum();
            showsAThousandGroups();

            cluster.node("n1").kill();
            page.awaitText("#state", "not connected");
        }
    }

    private void mergesHistogramsAndKeepsAnyKeyInAnAddress() {
        browser.evaluate("import('/console/load.js').then(its => window.p99 = its.p99)");
        browser.await("!!window.p99");
        // One member's only call was slow. That is under one percent of all calls.
        assertEquals("0.10", browser.evaluate("p99([[999, 0, 0], [0, 0, 1]]).toFixed(2)"));
        assertEquals("0.38", browser.evaluate("p99([[90, 0, 0], [0, 0, 10]]).toFixed(2)"));
        assertEquals("undefined", browser.evaluate("p99([[0, 0, 0]])"));

        browser.evaluate("import('/console/address.js').then(its => window.routes = its)");
        browser.await("!!window.routes");
        // The key's bytes are 0xff, 0x00, '&', '%', '#' and '/'.
        browser.evaluate("location.hash = routes.address({page: 'members', key: '_wAmJSMv'})");
        page.awaitAddress("#/members?key=%FF%00%26%25%23/");
        assertEquals("_wAmJSMv", browser.evaluate("routes.currentRoute().key"));
    }

    /** The five voters have a write quorum of two. */
    private void countsByTheWriteQuorum() {
        browser.evaluate("fakeCluster({up: 2})");
        page.awaitPart("#notice", "if another voter fails, writes stop");
        browser.evaluate("fakeCluster({up: 4})");
        page.awaitPart("#notice", "if the leader fails, writes stop");
        browser.evaluate(
                "fakeCluster({up: 3, role: 'candidate', ring: true, revision: 123456789012345})");
        page.awaitPart("#notice", "Until 4 do");
        page.awaitPart("#notice", "Writes go on in carts");
        page.awaitText("#n-revision", "123,456,789,012,345");
        String number = "document.getElementById('n-revision')";
        browser.await(number + ".clientHeight < 40");
        browser.await(number + ".scrollWidth <= " + number + ".clientWidth");
    }

    /** Of 30 members, m29 is down and m28 sends no statistics. Each holds about 100 groups. */
    private void showsAThousandGroups() {
        browser.evaluate(
                "fakeCluster({members: 30, up: 29, reporting: 28, groups: 1000, name: %s})"
                        .formatted(quoted(MARKUP)));
        page.open("#/keyspaces");
        page.awaitPart("#keyspace-list h2", "1,001 keyspaces in 1,001 groups");
        page.awaitPart("#notice", "m29 does not answer; m28 sends no statistics; 100 groups");
        assertEquals(25, page.count("#keyspace-list tbody .pill.warn"), "the worst come first");
        assertTrue(page.count("*") < 1_500, "the page stays small");

        page.click(".pager", "Next");
        page.awaitPart(".pager", "26 to 50 of 1,001");
        page.back();
        page.awaitPart(".pager", "1 to 25 of 1,001");

        browser.evaluate("document.getElementById('filter').focus()");
        browser.type("-986");
        page.awaitAddress("#/keyspaces?filter=-986");
        page.awaitCount("#keyspace-list tbody tr", 1);
        assertEquals("unknown", page.text("#keyspace-list .pill"));
        page.click("#keyspace-list", MARKUP + "-986");
        page.awaitText("#title", "Keyspaces / " + MARKUP + "-986");
        page.awaitText("#groups .chip:not(.good)", "m28 unknown");
        assertEquals(0, page.count("img"));

        page.open("#/overview");
        page.awaitText("#n-up", "29 of 30");
        assertEquals("m29", page.text("#members tbody th"));
    }
}
