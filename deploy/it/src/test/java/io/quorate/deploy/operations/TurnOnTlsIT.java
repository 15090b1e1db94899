package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.KvClient;
import io.quorate.client.Tls;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.ReleasedDistribution;
import io.quorate.deploy.harness.RunsAlone;
import io.quorate.deploy.harness.TestCertificates;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A cluster goes from plain text to mutual TLS member by member, and then changes its CA, under
 * load in every kind of keyspace.
 */
@RunsAlone
@Timeout(900)
class TurnOnTlsIT {

    private static final Pattern DEATH =
            Pattern.compile("(\\S+) answers no probes, and counts as dead");
    private static final String RELOADED = "certificates reloaded";
    private static final String CLOSED = "closing the connection with";

    private final TestCertificates certificates = TestCertificates.get();
    @AutoClose private final LocalCluster cluster = LocalCluster.of("turn-on-tls", 3);
    private volatile boolean clientsHaveTls;

    @Test
    void noCallFailsAndNoRunningMemberCountsAsDead() {
        cluster.stabilizeLeader();
        cluster.startAll();
        turnOnUnderLoad(List.of(KeyspaceKind.values()));
    }

    @Test
    void aMemberMayRunTheLastReleaseUntilItsTurnComes() {
        cluster.node("n3").install(ReleasedDistribution.home(ReleasedDistribution.SECOND));
        cluster.stabilizeLeader();
        cluster.startAll();
        cluster.node("n3").install(Distribution.home());
        turnOnUnderLoad(KeyspaceKind.released());
    }

    private void turnOnUnderLoad(List<KeyspaceKind> kinds) {
        kinds.forEach(this::create);
        cluster.nodes().forEach(this::issue);
        try (var load = new ClientLoad(cluster.endpoints(), this::newClient, kinds, 1)) {
            load.awaitService();
            load.resetStats();
            restartAll(load, "--client-tls=both", "--peer-tls=both");

            certificates.addAuthority();
            certificates.updateTrust(certificates.ofClients());
            cluster.nodes().forEach(node -> certificates.updateTrust(node.tlsDirectory()));
            clientsHaveTls = true;
            load.reconnectAll();
            restartAll(load, "--client-certs=demand");

            certificates.issueToClients();
            changeFiles(load, this::issue);
            certificates.dropOldAuthorities();
            certificates.updateTrust(certificates.ofClients());
            changeFiles(load, node -> certificates.updateTrust(node.tlsDirectory()));
            // Only the end of a link that drops the old CA first finds it still open.
            Eventually.holds(
                    () -> assertTrue(cluster.nodes().stream().anyMatch(n -> count(n, CLOSED) > 0)));

            load.awaitService();
            assertEquals(List.of(), load.stats().failures(), load.stats()::toString);
            try (KvClient client =
                    newClient().endpoints(List.of(cluster.node("n1").clientAddress())).build()) {
                load.audit(client);
            }
        }
    }

    private void create(KeyspaceKind kind) {
        String[] words = ("keyspace create " + kind.keyspace() + " " + kind.options).split(" ");
        // A new cluster refuses groups until its leader has met all members.
        Eventually.holds(() -> {
            InProcessKvctl.kvctl(cluster.endpoints(), words);
            cluster.kvctl(0, "keyspace", "describe", kind.keyspace());
        });
    }

    private KvClient.Builder newClient() {
        var builder = KvClient.builder();
        return clientsHaveTls ? builder.tls(Tls.fromDirectory(certificates.ofClients())) : builder;
    }

    private void issue(KvdNode node) {
        certificates.issueToNode(node.tlsDirectory(), "quorate", node.id(), "127.0.0.1");
    }

    private void restartAll(ClientLoad load, String... flags) {
        for (KvdNode node : cluster.nodes()) {
            List<String> all = new ArrayList<>(List.of(flags));
            all.addAll(List.of("--tls-dir=" + node.tlsDirectory(), "--http-tls=both"));
            Runnable restart =
                    () -> {
                        assertEquals(0, node.terminate());
                        cluster.start(node, all.toArray(String[]::new));
                        node.awaitReady();
                    };
            step(load, List.of(node.id()), restart);
        }
    }

    /** Waits until each node has taken its new files. */
    private void changeFiles(ClientLoad load, Consumer<KvdNode> change) {
        List<Long> expected =
                cluster.nodes().stream().map(node -> count(node, RELOADED) + 1).toList();
        Runnable reload =
                () -> {
                    cluster.nodes().forEach(change);
                    Eventually.holds(() ->
                            assertEquals(
                                    expected,
                                    cluster.nodes().stream()
                                            .map(node -> count(node, RELOADED))
                                            .toList()));
                };
        step(load, List.of(), reload);
    }

    /** Runs a step until all serve again. Only the members that it stops may count as dead. */
    private void step(ClientLoad load, List<String> stopped, Runnable step) {
        Map<KvdNode, Integer> logged = new LinkedHashMap<>();
        cluster.nodes().forEach(node -> logged.put(node, node.log().length()));
        step.run();
        for (KvdNode node : cluster.nodes()) {
            Eventually.holds(
                    () -> assertEquals(2, node.metric("quorate_peer_answers_udp"), node::id));
            Eventually.holds(() -> assertEquals(2, node.metric("quorate_peer_alive"), node::id));
        }
        load.awaitService();
        logged.forEach((node, from) ->
                assertEquals(
                        List.of(),
                        DEATH.matcher(node.log().substring(from))
                                .results()
                                .map(death -> death.group(1))
                                .filter(dead -> !stopped.contains(dead))
                                .toList(),
                        "dead in the log of " + node.id()));
    }

    private static long count(KvdNode node, String words) {
        return node.log().lines().filter(line -> line.contains(words)).count();
    }
}
