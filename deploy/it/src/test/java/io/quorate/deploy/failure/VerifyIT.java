package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.RangeQuery;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RunningProgram;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * {@code kvctl verify} against real nodes: correct ones that are killed, and one that serves a
 * stale read.
 */
@Timeout(300)
@EmbeddedNodes
class VerifyIT {

    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final RangeQuery KEYS = RangeQuery.prefix(Bytes.utf8("verify/"));
    private static final int KILLS = 2;

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void aClusterWhoseLeadersAreKilledKeepsItsWord(String engine) {
        try (var cluster = LocalCluster.started("verify-kill-" + engine, 3, "--engine", engine);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            Path history = cluster.node("n1").dataDir().resolveSibling("history");
            RunningProgram verify = verify(cluster.endpoints(), "--history", history.toString());
            for (int kills = 0; kills < KILLS; kills++) {
                KvdNode leader = cluster.awaitLeader();
                awaitWork(leader, client);
                leader.kill();
                leader.awaitEnd();
                awaitWork(cluster.awaitLeader(), client);
                cluster.start(leader);
                leader.awaitReady();
            }
            awaitKeys(cluster.awaitLeader(), client, "/pipelined/", "/once/", "/fenced/");
            verify.interrupt();
            ProgramResult ended = verify.awaitEnd();
            assertEquals(0, ended.exitCode(), ended.toString());
            for (KvdNode node : cluster.nodes()) {
                assertTrue(ended.text().contains(node.id() + ": "), "all answer reads: " + ended);
            }
            for (String checker : List.of("order of pipelines", "fences of locks")) {
                assertTrue(ended.text().contains(checker), ended.toString());
            }
            assertEquals(0, client.count(KEYS).count(), "what was stored is removed");
            ProgramResult again =
                    ProgramResult.run("kvctl", "verify", "--check", history.toString());
            assertEquals(0, again.exitCode(), again.toString());
        }
    }

    @Test
    void anOverloadedClusterKeepsItsWord() {
        try (var cluster = LocalCluster.started("verify-overload", 1);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            KvdNode node = cluster.awaitLeader();
            RunningProgram verify = verify(cluster.endpoints(), "--overload");
            try {
                node.await(DEADLINE, "refuses writes", () -> refusals(node) > 0);
                awaitKeys(node, client, "/pipelined/", "/once/");
            } finally {
                verify.interrupt();
            }
            ProgramResult ended = verify.awaitEnd();
            assertEquals(0, ended.exitCode(), ended.toString());
        }
    }

    private static double refusals(KvdNode node) {
        return node.metric("quorate_server_requests_refused_total")
                + node.metric("quorate_server_proposals_failed_total");
    }

    /** The only member begins anew, and serves as if nothing had been written. */
    @Test
    void aClusterThatLosesItsDisksDoesNotPass() {
        try (var cluster = LocalCluster.started("verify-wiped", 1);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            KvdNode node = cluster.awaitLeader();
            RunningProgram verify = verify(cluster.endpoints());
            try {
                awaitKeys(node, client, "/once/");
                node.kill();
                node.awaitEnd();
                node.wipe();
                cluster.start(node);
                node.awaitReady();
            } finally {
                verify.interrupt();
            }
            ProgramResult ended = verify.awaitEnd();
            assertEquals(7, ended.exitCode(), ended.toString());
        }
    }

    /** Waits until the clients have written keys of these kinds. */
    private static void awaitKeys(KvdNode node, KvClient client, String... kinds) {
        for (String kind : kinds) {
            Predicate<KeyValue> isOfKind = kv -> kv.key().text().orElseThrow().contains(kind);
            node.await(
                    DEADLINE,
                    "has a key with " + kind,
                    () -> client.range(KEYS.keysOnly()).kvs().stream().anyMatch(isOfKind));
        }
    }

    /** Waits until something was changed by whoever works there. */
    private static void awaitWork(KvdNode node, KvClient client) {
        long before = client.count(KEYS).header().revision();
        node.await(
                DEADLINE,
                "or something is changed",
                () -> client.count(KEYS).header().revision() > before);
    }

    /** One client, so that every answer is before the next question: no lie is excused. */
    @Test
    void oneStaleReadOfAnyIsFound() {
        try (var cluster = LocalCluster.started("verify-lie", 1);
                var proxy = new LyingProxy(cluster.endpoints())) {
            RunningProgram verify =
                    verify(proxy.address(), "--clients", "1", "--keys", "1", "--model", "all");
            cluster.node("n1")
                    .await(
                            DEADLINE,
                            "or a lie is told",
                            () -> proxy.lies() > 0 || !verify.isAlive());
            verify.interrupt();
            ProgramResult ended = verify.awaitEnd();
            assertEquals(7, ended.exitCode(), ended.toString());
            String excerpt =
                    "(?s).*order of revisions: unexplained reply\n"
                            + "  at revision \\d+ there is [^\n]*\n"
                            + "(    #\\d+ client 0: (put|delete) r/0[^\n]*\n){1,2}"
                            + "    #\\d+ client [01]: get r/0 -> [^\n]*\n.*";
            assertTrue(ended.text().matches(excerpt), ended.toString());
        }
    }

    private static RunningProgram verify(String endpoints, String... arguments) {
        List<String> all = new ArrayList<>(List.of("verify", "--endpoints", endpoints));
        all.addAll(List.of("--seconds", "3600", "--timeout", "60s"));
        all.addAll(List.of(arguments));
        return RunningProgram.start("kvctl", all.toArray(String[]::new));
    }
}
