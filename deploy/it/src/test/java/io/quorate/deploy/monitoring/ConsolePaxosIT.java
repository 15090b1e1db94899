package io.quorate.deploy.monitoring;

import static io.quorate.deploy.monitoring.ConsoleIT.textOf;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.RequiredTools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;

/** The console of a node under Paxos, in a real browser. */
@EmbeddedNodes
class ConsolePaxosIT {

    private final Path program = RequiredTools.find("chromium", "chromium");
    private final Path directory = Distribution.freshDirectory("console-paxos-browser");

    @Test
    @Timeout(300)
    void itSpeaksOfBallotsAndCountsByTheWriteQuorum() {
        try (var cluster = LocalCluster.started("console-paxos", 1, "--engine", "paxos")) {
            String page = "http://" + cluster.awaitLeader().httpAddress() + "/console";
            try (var browser = new Chromium(program, directory, page)) {
                browser.await(textOf("state") + " === 'healthy'");
                assertEquals("Ballot", browser.evaluate(textOf("round-title")));

                showFiveVoters(browser, 2, "leader");
                browser.await(textOf("notice") + ".includes('if another fails, writes stop')");
                showFiveVoters(browser, 4, "leader");
                browser.await(textOf("notice") + ".includes('if the leader fails, writes stop')");
                showFiveVoters(browser, 3, "candidate");
                browser.await(textOf("notice") + ".includes('Until 4 do')");

                showRingAndLongRevision(browser);
                browser.await(textOf("notice") + ".includes('Writes go on in carts')");
                String number = "document.getElementById('n-revision')";
                browser.await(number + ".textContent === '123,456,789,012,345'");
                browser.await(number + ".clientHeight < 40");
                browser.await(number + ".scrollWidth <= " + number + ".clientWidth");
                browser.screenshot(directory.resolve("no-majority.png"));
            }
        }
    }

    /** From now on the page also reads a quorum keyspace with W=1. */
    private static void showRingAndLongRevision(Chromium browser) {
        browser.evaluate(
                """
                window.five = JSON.parse, JSON.parse = text => {
                  const now = five(text);
                  now.members?.forEach(member => member.revision = 123456789012345);
                  now.rings = [{number: 2, keyspace: 'carts', copies: 3, r: 1, w: 1, hints: 0,
                    conflict: 'siblings',
                    replicas: ['m0', 'm3', 'm4'].map(id => ({id, condition: 'serving'}))}];
                  return now;
                }
                """
                        .replace('\n', ' '));
    }

    /** From now on the page reads five copies of the member, with a write quorum of two. */
    private static void showFiveVoters(Chromium browser, int up, String role) {
        browser.evaluate(
                """
                window.parse ??= JSON.parse, JSON.parse = text => parse(text, (key, value) =>
                  key === 'writeQuorum' ? 2
                  : key === 'members' ? [0, 1, 2, 3, 4].map(i =>
                    ({...value[0], id: 'm' + i, up: i < %d, role: i ? 'follower' : '%s'}))
                  : value)
                """
                        .formatted(up, role)
                        .replace('\n', ' '));
    }
}
