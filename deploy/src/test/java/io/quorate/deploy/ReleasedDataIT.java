package io.quorate.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Opens what three nodes of the first release left after {@code kill -9}. The archive also has that
 * release's answers, a session's token and a backup. The nodes need the ports that their log names.
 */
@Alone
@Timeout(300)
class ReleasedDataIT {

    private static final String ARCHIVE = "deploy/src/test/released/data-f35f8ab.tar.xz";

    private static Path released;

    @BeforeAll
    static void unpack() {
        Tool.of("xz", "xz-utils");
        released = Distribution.freshDirectory("released-data");
        Path archive = Distribution.project().resolve(ARCHIVE);
        Machine.run("tar", "--no-same-owner", "-xf", archive.toString(), "-C", released.toString());
    }

    private static Place placeOf(int member) {
        int ports = 23_100 + 10 * member;
        Path data = released.resolve("n" + member);
        return new Place(
                "127.0.0.1",
                ports + 1,
                ports + 2,
                ports + 3,
                List.of(),
                Map.of(),
                Optional.of(data));
    }

    @Test
    void everyMemberAnswersAsThatReleaseDidAndItsClientWorks() throws IOException {
        List<Place> places = IntStream.rangeClosed(1, 3).mapToObj(ReleasedDataIT::placeOf).toList();
        try (var cluster = LocalCluster.startedAt("released", places, "--engine", "raft")) {
            for (KvdProcess node : cluster.nodes()) {
                assertEquals(answer("all.json"), range(node, "default"), node.id());
                assertEquals(answer("orders.json"), range(node, "orders"), node.id());
            }
            String session = released.resolve("session").toString();
            assertEquals("today\n", cluster.kvctl(0, "--session", session, "get", "since").text());

            oldKvctl(cluster, "put", "--session", session, "since", "now").expect(0);
            assertEquals("now\n", oldKvctl(cluster, "get", "--session", session, "since").text());
            cluster.kvctl(0, "keyspace", "create", "apart", "--group", "new");
            Finished refused = oldKvctl(cluster, "--keyspace", "apart", "put", "k", "v").expect(1);
            assertTrue(refused.err().contains("use a client that knows groups"), refused::toString);
        }
    }

    @Test
    void itsBackupIsRestored() throws IOException {
        try (var cluster = LocalCluster.of("released-backup", 1)) {
            KvdProcess node = cluster.node("n1");
            cluster.start(node, "--restore-from", released.resolve("backup.qs").toString());
            node.awaitReady();
            assertEquals(answer("orders.json"), range(node, "orders"));
        }
    }

    private static String answer(String file) throws IOException {
        return Files.readString(released.resolve(file));
    }

    private static String range(KvdProcess node, String keyspace) {
        String[] words = {"--keyspace", keyspace, "range", "--prefix", "", "-o", "json"};
        return InProcess.kvctl(node.clientAddress(), words).expect(0).text();
    }

    private static Finished oldKvctl(LocalCluster cluster, String... arguments) {
        Path kvctl = Distribution.program(Release.home(Release.FIRST), "kvctl");
        var variables = Map.of("KVCTL_ENDPOINTS", cluster.endpoints());
        return Finished.run(kvctl.toString(), variables, new byte[0], arguments);
    }
}
