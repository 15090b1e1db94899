package io.quorate.deploy.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.deploy.etcd.EtcdClient;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.Prometheus;
import io.quorate.deploy.harness.RecordingWriter;
import io.quorate.deploy.harness.RequiredTools;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Tests monitoring: the page of metrics, the alert rules and the dashboard, each against real
 * processes. The tests share one cluster, and the last one kills a member.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ObserveIT {

    private static final Duration DEADLINE = Duration.ofSeconds(120);
    private static final Path OBSERVE = Distribution.project().resolve("deploy/observe");
    private static final Path RULES = OBSERVE.resolve("alerts.yml");

    /** The alerts that a slow machine cannot cause. */
    private static final String DAMAGE =
            "Quorate(DiskFull|JournalDamaged|StateUnsound|StatesDivided|Store(Errors|Rotten))";

    private static final Pattern EXPRESSION =
            Pattern.compile("\"expr\": \"((?:[^\"\\\\]|\\\\.)*)\"");
    private static final Pattern RULE = Pattern.compile("- alert: Quorate(\\w+)");

    @AutoClose private static LocalCluster cluster;

    /** The collector's pauses have a series from the first one on. */
    @BeforeAll
    static void start() {
        cluster = LocalCluster.startedWithStableLeader("observe", 3);
        for (KvdNode node : cluster.nodes()) node.liveHeapBytes();
    }

    @Test
    @Order(1)
    @Timeout(300)
    void thePageOfMetricsSaysWhatIsExportedAndNothingElse() {
        cluster.kvctl(0, "keyspace", "create", "carts", "--replication", "quorum");
        cluster.kvctl(0, "keyspace", "create", "shop", "--max-bytes", "1MiB");
        for (KvdNode node : cluster.nodes()) {
            try (var tenant = EtcdClient.in("shop", node.clientAddress())) {
                tenant.put(EtcdClient.bytes("k"), EtcdClient.bytes("v"));
            }
        }
        KvdNode leader;
        String scrape;
        do { // Only a leader has all series.
            leader = cluster.awaitLeader();
            cluster.kvctl(0, "put", "k", "v");
            callAndBeRefused();
            scrape = scrapeWithTheQuorumKeyspace(leader);
        } while (!leader.leads());
        assertEquals(lines(MetricsTable.documented()), lines(MetricsTable.exported(scrape)));
        long series = scrape.lines().filter(line -> !line.startsWith("#")).count();
        assertTrue(series < 1_500, series + " series");
    }

    private static String scrapeWithTheQuorumKeyspace(KvdNode node) {
        node.await(
                DEADLINE,
                "holds the quorum keyspace",
                () -> node.page("/metrics").orElse("").contains("quorum_missing_writes{"));
        return node.page("/metrics").orElseThrow();
    }

    @Test
    void everyAlertIsExplainedAndEveryNamedAlertExists() throws IOException {
        SortedSet<String> alerts = new TreeSet<>();
        RULE.matcher(Files.readString(RULES)).results().forEach(rule -> alerts.add(rule.group(1)));
        assertEquals(alerts, MetricsTable.explainedAlerts());
        SortedSet<String> unknown = MetricsTable.namedAlerts();
        unknown.removeAll(alerts);
        assertEquals(new TreeSet<>(), unknown);
    }

    /** In alerts-test.yml each alert is raised by one history and not by another. */
    @Test
    @Timeout(120)
    void thePromtoolOfDebianTakesTheRulesAndTheirCases() throws IOException {
        String promtool = RequiredTools.find("promtool", "prometheus").toString();
        assertEnds(promtool, "check", "config", OBSERVE.resolve("prometheus.yml").toString());
        assertEnds(promtool, "check", "rules", RULES.toString());
        assertEnds(promtool, "test", "rules", OBSERVE.resolve("alerts-test.yml").toString());
        String cases = Files.readString(OBSERVE.resolve("alerts-test.yml"));
        for (String alert : MetricsTable.explainedAlerts()) {
            assertTrue(cases.contains("Quorate" + alert + " is raised"), alert);
            assertTrue(cases.contains("Quorate" + alert + " is not raised"), alert);
        }
    }

    @Test
    @Timeout(600)
    void everyExpressionHasAResultAndAMissingMemberRaisesAnAlert() throws IOException {
        Path program = RequiredTools.find("prometheus", "prometheus");
        Path directory = Distribution.freshDirectory("observe-prometheus");
        List<String> expressions = dashboard();
        assertTrue(expressions.size() > 50, expressions.size() + " expressions");
        try (var prometheus = new Prometheus(program, directory, cluster.nodes(), RULES);
                var writer = new RecordingWriter(cluster.endpoints())) {
            writer.awaitAcknowledged(100);
            cluster.kvctl(0, "range", "--prefix", "lane-00/0000000");
            callAndBeRefused();
            KvdNode leader = cluster.awaitLeader();
            leader.await(DEADLINE, "is scraped", prometheus::isReady);
            for (String expression : expressions) {
                leader.await(
                        DEADLINE,
                        "answers " + expression + ": " + prometheus.query(expression),
                        () -> prometheus.hasResponse(expression));
            }
            String rules = prometheus.rules();
            assertFalse(rules.contains("\"health\":\"err\""), rules);
            assertTrue(rules.contains("\"name\":\"QuorateNoLeader\""), rules);
            assertFalse(prometheus.hasResponse("ALERTS{alertname=~\"" + DAMAGE + "\"}"), rules);

            KvdNode follower =
                    cluster.nodes().stream()
                            .filter(Predicate.not(leader::equals))
                            .findFirst()
                            .orElseThrow();
            follower.kill();
            follower.awaitEnd();
            leader.await(
                    DEADLINE,
                    "is left by one that is missed",
                    () -> prometheus.hasResponse("ALERTS{alertname=\"QuorateMemberDown\"}"));
        }
    }

    /** Calls and refusals have a series from the first one on. No lease of this id is there. */
    private static void callAndBeRefused() {
        cluster.kvctl(0, "status");
        cluster.kvctl(1, "put", "--lease", "7", "k", "v");
    }

    /** The dashboard's expressions, as its panels send them. */
    private static List<String> dashboard() throws IOException {
        String file = Files.readString(OBSERVE.resolve("grafana/dashboards/quorate.json"));
        return EXPRESSION
                .matcher(file)
                .results()
                .map(match -> match.group(1).replace("\\\"", "\"").replace("\\\\", "\\"))
                .filter(expression -> !expression.startsWith("ALERTS"))
                .map(expression ->
                        expression
                                .replace("$__rate_interval", "1m")
                                .replace("$job", "quorate")
                                .replace("$node", ".*"))
                .toList();
    }

    private static String lines(SortedMap<String, String> metrics) {
        var lines = new StringBuilder();
        metrics.forEach((name, is) -> lines.append(name).append(' ').append(is).append('\n'));
        return lines.toString();
    }

    private static void assertEnds(String... command) throws IOException {
        Process tool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(tool.getInputStream().readAllBytes(), UTF_8);
        try {
            assertTrue(tool.waitFor(60, TimeUnit.SECONDS), output);
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted while it ran: " + List.of(command), stopped);
        }
        assertEquals(0, tool.exitValue(), output);
    }
}
