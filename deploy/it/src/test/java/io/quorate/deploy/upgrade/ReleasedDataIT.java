package io.quorate.deploy.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.api.inspect.Inspection;
import io.quorate.boot.config.KvdCommandLine;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.inspect.DirectoryInspector;
import io.quorate.client.Credentials;
import io.quorate.client.KvClient;
import io.quorate.client.RequestOptions;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.ReleasedDistribution;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.RunsAlone;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.v1.DirectoryReport;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Opens what three nodes of each release left after {@code kill -9}. An archive also has that
 * release's answers, a session's token and a backup. The nodes need the ports that their log names.
 */
@RunsAlone
@Timeout(300)
@EmbeddedNodes
class ReleasedDataIT {

    /** The keyspaces in the data of each release. */
    private static final Map<String, List<String>> KEYSPACES =
            Map.of(
                    ReleasedDistribution.FIRST,
                    List.of("default", "orders"),
                    ReleasedDistribution.SECOND,
                    List.of("default", "orders", "ledger", "votes", "carts", "prefs"),
                    ReleasedDistribution.THIRD,
                    List.of(
                            "default", "orders", "ledger", "votes", "carts", "prefs", "views",
                            "baskets"),
                    ReleasedDistribution.FOURTH,
                    List.of(
                            "default", "orders", "ledger", "votes", "carts", "prefs", "views",
                            "baskets", "people", "logs", "tenant"));

    private Path released;

    private void unpack(String release) {
        RequiredTools.find("xz", "xz-utils");
        released = Distribution.freshDirectory("released-data");
        Path archive =
                Distribution.project()
                        .resolve("deploy/it/src/test/released/data-" + release + ".tar.xz");
        SystemCommands.run(
                "tar", "--no-same-owner", "-xf", archive.toString(), "-C", released.toString());
    }

    private NodeEnvironment placeOf(int member) {
        int ports = 23_100 + 10 * member;
        Path data = released.resolve("n" + member);
        return new NodeEnvironment(
                "127.0.0.1",
                ports + 1,
                ports + 2,
                ports + 3,
                List.of(),
                Map.of(),
                Optional.of(data));
    }

    @ParameterizedTest
    @CsvSource({
        ReleasedDistribution.FIRST + ", since, today",
        ReleasedDistribution.SECOND + ", greeting, hello again",
        ReleasedDistribution.THIRD + ", greeting, hello again",
        ReleasedDistribution.FOURTH + ", greeting, hello again"
    })
    void everyMemberAnswersAsThatReleaseDidAndItsClientWorks(
            String release, String key, String value) throws IOException, StartupException {
        unpack(release);
        assertIsInspected(release);
        List<NodeEnvironment> places = IntStream.rangeClosed(1, 3).mapToObj(this::placeOf).toList();
        try (var cluster = LocalCluster.startedAt("released", places, "--engine", "raft")) {
            assertResponses(release, cluster, Long.MAX_VALUE);
            if (Files.exists(released.resolve("root.password"))) assertUsersSignIn(cluster);
            String session = released.resolve("session").toString();
            assertEquals(value + "\n", cluster.kvctl(0, "--session", session, "get", key).text());

            oldKvctl(release, cluster, "put", "--session", session, key, "now").expect(0);
            assertEquals(
                    "now\n", oldKvctl(release, cluster, "get", "--session", session, key).text());
            cluster.kvctl(0, "keyspace", "create", "apart", "--group", "new");
            String first = ReleasedDistribution.FIRST;
            oldKvctl(first, cluster, "--keyspace=apart", "put", "k", "v").expect(0);
            assertEquals("v\n", oldKvctl(first, cluster, "--keyspace=apart", "get", "k").text());
            String fresh = released.resolve("new-session").toString();
            ProgramResult refused =
                    oldKvctl(first, cluster, "--keyspace=apart", "get", "--session", fresh, "k")
                            .expect(1);
            assertTrue(refused.err().contains("use a client that knows groups"), refused::toString);
            if (Files.exists(released.resolve("tenant.qs"))) assertTenantIsRestored(cluster);
            else placeAndServe(release, cluster);
        }
    }

    /** The inspection finds every keyspace on some member, no damage, and touches no file. */
    private void assertIsInspected(String release) throws IOException, StartupException {
        String[] listing = {"find", released.toString(), "-printf", "%p %s %m %T@\\n"};
        String before = SystemCommands.run(listing);
        Set<String> keyspaces = new TreeSet<>();
        for (String node : List.of("n1", "n2", "n3")) {
            var flags = List.of("--inspect", "--data-dir=" + released.resolve(node));
            Inspection inspection =
                    DirectoryInspector.inspect(
                            (KvdCommandLine.Action.Inspect) KvdCommandLine.read(flags, Map.of()));
            DirectoryReport report = inspection.report();
            assertTrue(inspection.summary().contains("No damage was found"), inspection::summary);
            assertEquals(node, report.getNodeId());
            assertEquals(3, report.getGroups(0).getMembers().getMembersCount());
            report.getGroupsList().forEach(its -> keyspaces.addAll(its.getKeyspacesList()));
            report.getQuorumKeyspacesList()
                    .forEach(its -> keyspaces.addAll(its.getKeyspacesList()));
        }
        assertEquals(Set.copyOf(KEYSPACES.get(release)), keyspaces);
        assertEquals(before, SystemCommands.run(listing));
    }

    private void assertTenantIsRestored(LocalCluster cluster) throws IOException {
        cluster.kvctl(
                0, "keyspace", "restore", released.resolve("tenant.qs").toString(), "--as", "copy");
        assertEquals(
                Files.readString(released.resolve("tenant.json")),
                range(cluster.node("n1"), "copy"));
    }

    /** The release's groups shrink to one copy. Its client is served by the members without it. */
    private void placeAndServe(String release, LocalCluster cluster) throws IOException {
        List<String> groups = new ArrayList<>(List.of("apart"));
        if (KEYSPACES.get(release).contains("ledger")) groups.addAll(List.of("ledger", "votes"));
        for (String name : groups)
            Eventually.holds(() -> cluster.kvctl(0, "group", "set-copies", name, "1"));
        try (var client = LongTimeoutClient.of(cluster.endpoints())) {
            Eventually.holds(() ->
                    assertEquals(
                            Collections.nCopies(groups.size(), 1),
                            client.placement().status().groups().stream()
                                    .map(group ->
                                            group.move().isPresent() ? 0 : group.replicas().size())
                                    .toList()));
            String holder = client.placement().status().groups().getLast().replicas().getFirst();
            KvdNode other = cluster.node(holder.equals("n1") ? "n2" : "n1");
            for (String name : groups.subList(1, groups.size()))
                assertEquals(
                        Files.readString(released.resolve(name + ".json")), range(other, name));
            String there = "--endpoints=" + other.clientAddress();
            oldKvctl(release, cluster, there, "--keyspace=apart", "put", "k", "placed").expect(0);
            assertEquals(
                    "placed\n",
                    oldKvctl(release, cluster, there, "--keyspace=apart", "get", "k").text());
        }
    }

    /** The first release wrote more keys after its backup of revision 36. */
    @ParameterizedTest
    @CsvSource({
        ReleasedDistribution.FIRST + ", 1, 36",
        ReleasedDistribution.SECOND + ", 3, " + Long.MAX_VALUE,
        ReleasedDistribution.THIRD + ", 3, " + Long.MAX_VALUE,
        ReleasedDistribution.FOURTH + ", 3, " + Long.MAX_VALUE
    })
    void itsBackupIsRestored(String release, int members, long lastRevision) throws IOException {
        unpack(release);
        try (var cluster = LocalCluster.of("released-backup", members)) {
            String[] restore = {"backup", "restore", released.resolve("backup.qs").toString()};
            String commands = cluster.packagedKvctl(0, restore).text();
            assertTrue(commands.contains(",n3=127.0.0.1:23132 "), commands);
            for (KvdNode node : cluster.nodes()) {
                cluster.start(node, "--restore-from", released.resolve("backup.qs").toString());
            }
            cluster.nodes().forEach(KvdNode::awaitReady);
            assertResponses(release, cluster, lastRevision);
            if (Files.exists(released.resolve("root.password"))) assertUsersSignIn(cluster);
        }
    }

    private void assertResponses(String release, LocalCluster cluster, long lastRevision)
            throws IOException {
        for (String keyspace : KEYSPACES.get(release)) {
            String file = (keyspace.equals("default") ? "all" : keyspace) + ".json";
            String response =
                    Files.readAllLines(released.resolve(file)).stream()
                            .filter(line -> modRevision(line) <= lastRevision)
                            .collect(Collectors.joining("\n", "", "\n"));
            for (KvdNode node : cluster.nodes()) {
                assertEquals(response, range(node, keyspace), keyspace + " at " + node.id());
            }
        }
    }

    /** The password of root and the API key of app were made for the archive. */
    private void assertUsersSignIn(LocalCluster cluster) throws IOException {
        String password = Files.readString(released.resolve("root.password")).strip();
        String key = Files.readString(released.resolve("app.key")).strip();
        assertEquals("root", userOf(cluster, Credentials.password("root", password)));
        assertEquals("app", userOf(cluster, Credentials.apiKey(key)));
    }

    private static String userOf(LocalCluster cluster, Credentials credentials) {
        try (var client =
                KvClient.builder()
                        .endpoints(List.of(cluster.endpoints().split(",", -1)))
                        .options(RequestOptions.defaults().withTimeout(Duration.ofMinutes(1)))
                        .credentials(credentials)
                        .build()) {
            return client.auth().status().user();
        }
    }

    private static long modRevision(String json) {
        return Long.parseLong(json.replaceFirst(".*\"mod_revision\":(\\d+).*", "$1"));
    }

    private static String range(KvdNode node, String keyspace) {
        String[] words = {"--keyspace", keyspace, "range", "--prefix", "", "-o", "json"};
        return InProcessKvctl.kvctl(node.clientAddress(), words).expect(0).text();
    }

    private static ProgramResult oldKvctl(
            String release, LocalCluster cluster, String... arguments) {
        Path kvctl = Distribution.program(ReleasedDistribution.home(release), "kvctl");
        var variables = Map.of("KVCTL_ENDPOINTS", cluster.endpoints());
        return ProgramResult.run(kvctl.toString(), variables, new byte[0], arguments);
    }
}
