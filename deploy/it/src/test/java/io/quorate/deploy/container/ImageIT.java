package io.quorate.deploy.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.deploy.harness.IdleWatchExtension;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.fake.TcpProxy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The image as it is used, and misused. */
@WithDocker
@ExtendWith(IdleWatchExtension.class)
@Timeout(600)
class ImageIT {

    private static final int CANNOT_START = 1;
    private static final int USAGE = 2;
    private static final int NO_SUCH_HOST = 2;
    private static final int STOPS_MAX = 3;

    /** Far less than real gateways have, and less than a member waits before it sends a ping. */
    private static final Duration NAT_MEMORY = Duration.ofSeconds(15);

    private static final Bytes SELDOM = Bytes.utf8("seldom");

    /** Names of this process alone, for containers and volumes. */
    private static final String UNIQUE = "quorate-" + Image.VERSION + "-";

    @Test
    void aClusterComesUpIsUsedFromEverywhereAndHandsLeadershipOverWhenItsLeaderIsStopped() {
        try (var cluster = new ComposeCluster("image")) {
            cluster.kvctl("n1", "put", "greeting", "hello, world");
            String follower = otherThan(cluster.awaitLeader(), cluster);
            try (var nat = TcpProxy.withIdleTimeout(cluster.endpoint(follower), NAT_MEMORY);
                    var seldom = LongTimeoutClient.of(nat.address())) {
                seldom.put(SELDOM, Bytes.utf8("before the silence"));
                assertUsableFromInside(cluster);
                assertWritableThroughEachPublishedPort(cluster);
                assertWritableFromAnotherNamespace(cluster, follower);
                nat.awaitNoConnections();
                seldom.put(SELDOM, Bytes.utf8("after it"));
                assertEquals(2, seldom.get(SELDOM).kv().orElseThrow().version());
            }
            String leader = stopALeaderThatTransfers(cluster);
            String other = otherThan(leader, cluster);
            cluster.kvctl(other, "put", "greeting", "still here");
            assertNotEquals(leader, cluster.awaitLeader());
            cluster.compose("start", leader).orFail();
            cluster.awaitHealthy(leader);
            Docker.Result got = cluster.kvctl(leader, "get", "greeting");
            assertEquals("still here\n", got.output());
            outlivesItsContainers(cluster);
        }
    }

    /**
     * On a busy machine a leader may be deposed before the signal, or give the leadership transfer
     * up.
     */
    private static String stopALeaderThatTransfers(ComposeCluster cluster) {
        for (int stops = 1; ; stops++) {
            String leader = cluster.awaitLeader();
            cluster.compose("stop", leader).orFail();
            assertEquals("0", cluster.inspect(leader, "{{.State.ExitCode}}"));
            String log = cluster.log(leader);
            if (log.contains("transferred leadership to")) return leader;
            assertTrue(stops < STOPS_MAX, log);
            cluster.compose("start", leader).orFail();
            cluster.awaitHealthy(leader);
        }
    }

    private static String otherThan(String node, ComposeCluster cluster) {
        return cluster.nodes().stream().filter(n -> !n.equals(node)).findFirst().orElseThrow();
    }

    private static void assertUsableFromInside(ComposeCluster cluster) {
        Docker.Result status = cluster.kvctl("n1", "status");
        assertTrue(status.output().contains(" leader "), status::toString);
        for (String node : cluster.nodes()) {
            Docker.Result got = cluster.kvctl(node, "get", "greeting");
            assertEquals("hello, world\n", got.output(), node);
            assertNoRights(cluster, node);
        }
    }

    /** Each client knows one port. The names of the members resolve only in their containers. */
    private static void assertWritableThroughEachPublishedPort(ComposeCluster cluster) {
        Bytes key = Bytes.utf8("from the host");
        long writes = 0;
        for (String node : cluster.nodes()) {
            try (var client = LongTimeoutClient.of(cluster.endpoint(node))) {
                client.exactlyOnce().put(key, Bytes.utf8(node));
                assertEquals(++writes, client.get(key).kv().orElseThrow().version(), node);
            }
        }
    }

    private static void assertWritableFromAnotherNamespace(ComposeCluster cluster, String through) {
        try (var namespace = new ForeignNamespace(cluster.container(through))) {
            Docker.Result found = namespace.run("getent", "hosts", otherThan(through, cluster));
            assertEquals(NO_SUCH_HOST, found.exitCode(), found::toString);
            namespace.run("kvctl", "--timeout", "60s", "put", "from", "afar").orFail();
        }
        assertEquals("afar\n", cluster.kvctl("n1", "get", "from").output());
    }

    /** A user that may do nothing, on files that it cannot write but for its data. */
    private static void assertNoRights(ComposeCluster cluster, String node) {
        assertEquals("7101\n", cluster.exec(node, "id", "-u").orFail().output());
        for (String path : List.of("/tmp/x", "/opt/quorate/x", "/etc/x")) {
            Docker.Result touched = cluster.exec(node, "touch", path);
            assertTrue(touched.output().contains("Read-only file system"), touched::toString);
        }
        Docker.Result status = cluster.exec(node, "grep", "CapBnd", "/proc/1/status").orFail();
        assertEquals("CapBnd:\t0000000000000000\n", status.output());
    }

    /** The volumes are what a cluster is: new containers on them are the same cluster. */
    private static void outlivesItsContainers(ComposeCluster cluster) {
        cluster.compose("down").orFail();
        cluster.compose("up", "--no-build", "--detach").orFail();
        cluster.nodes().forEach(cluster::awaitHealthy);
        Docker.Result got = cluster.kvctl("n2", "get", "greeting");
        assertEquals("still here\n", got.output());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    KVD_INITIAL_CLUSTER=n1=n1:7201                          | --id: with --initial-cluster
                    KVD_ID=n9 KVD_INITIAL_CLUSTER=n1=n1:7201                | n9
                    KVD_ID=n1 KVD_INITIAL_CLUSTER=n1:7201                   | KVD_INITIAL_CLUSTER
                    KVD_ID=n1 KVD_INITIAL_CLUSTER=n1=n1:port                | KVD_INITIAL_CLUSTER
                    KVD_ID=n1 KVD_INITAL_CLUSTER=n1=n1:7201                 | KVD_INITAL_CLUSTER
                    KVD_ID=n1 KVD_ELECTION_TIMEOUT=soon                     | KVD_ELECTION_TIMEOUT
                    """)
    void anEnvironmentThatMakesNoSenseIsRefusedByName(String environment, String named) {
        List<String> arguments = new ArrayList<>();
        for (String variable : environment.split(" ", -1))
            arguments.addAll(List.of("--env", variable));
        Docker.Result ended = runOnce(arguments);
        assertEquals(USAGE, ended.exitCode(), ended::toString);
        assertTrue(ended.output().contains(named), ended::toString);
    }

    @Test
    void aVolumeBelongsToOneNodeOfOneCluster() {
        String volume = UNIQUE + "volume";
        String first = UNIQUE + "first";
        Docker.run("volume", "create", volume).orFail();
        try {
            List<String> alone = on(volume, "n1=localhost:7201");
            List<String> start = new ArrayList<>(List.of("run", "--detach", "--name", first));
            start.addAll(alone);
            start.add(Image.tag());
            Docker.run(start.toArray(String[]::new)).orFail();
            Docker.Result put =
                    Docker.run("exec", first, "kvctl", "--timeout", "60s", "put", "k", "v");
            put.orFail();

            Docker.Result second = runOnce(alone);
            assertEquals(CANNOT_START, second.exitCode(), second::toString);
            assertTrue(second.output().contains("in use by another kvd"), second::toString);
            Docker.run("exec", first, "kvctl", "--timeout", "60s", "get", "k").orFail();

            Docker.run("stop", first).orFail();
            Docker.Result other = runOnce(on(volume, "n1=localhost:7201,n2=elsewhere:7201"));
            assertEquals(CANNOT_START, other.exitCode(), other::toString);
            assertTrue(other.output().contains("belongs to cluster"), other::toString);

            Docker.run("start", first).orFail();
            Docker.Result got =
                    Docker.run("exec", first, "kvctl", "--timeout", "60s", "get", "k").orFail();
            assertEquals("v\n", got.output());
        } finally {
            Docker.run("rm", "--force", first);
            Docker.run("volume", "rm", "--force", volume);
        }
    }

    private static List<String> on(String volume, String cluster) {
        return List.of(
                "--volume",
                volume + ":/var/lib/quorate",
                "--env",
                "KVD_ID=n1",
                "--env",
                "KVD_INITIAL_CLUSTER=" + cluster);
    }

    /** A container that is expected to end by itself, and is gone then. */
    private static Docker.Result runOnce(List<String> arguments) {
        List<String> run = new ArrayList<>(List.of("run", "--rm", "--read-only"));
        run.addAll(arguments);
        run.add(Image.tag());
        return Docker.run(run.toArray(String[]::new));
    }
}
