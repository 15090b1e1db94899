package io.quorate.deploy.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.util.stream.Collectors.joining;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.LocalCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;

/** An import by a user whose request rate is far lower than the import's concurrency needs. */
@Timeout(300)
@EmbeddedNodes
class LimitedImportIT {
    @Test
    void keysThatLoseTheRaceForTheRateAreStoredLater() throws IOException {
        String keys =
                IntStream.range(100, 250)
                        .mapToObj("{\"key\":\"k%d\",\"value\":\"v\"}\n"::formatted)
                        .collect(joining());
        Path file = Files.writeString(Distribution.freshDirectory("limited").resolve("keys"), keys);
        try (var cluster = LocalCluster.started("limited-import", 1, "--user-request-rate=20")) {
            cluster.awaitNewestVersion();
            cluster.kvctl(0, "keyspace create ring --replication quorum".split(" "));
            cluster.awaitReplicas("ring");
            cluster.kvctl(0, "auth", "enable", "--no-password");

            cluster.kvctl(0, "import", "--keyspace=ring", "--timeout=3s", file.toString());

            String stored = cluster.kvctl(0, "export", "--keyspace=ring").text();
            assertEquals(150, stored.lines().filter(line -> line.contains("\"key\":\"k")).count());
        }
    }
}
