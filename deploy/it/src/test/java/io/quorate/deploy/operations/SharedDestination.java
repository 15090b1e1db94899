package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.LocalCluster;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.util.List;

/** A destination of backups that also holds one of another cluster. For one thread. */
final class SharedDestination {

    private final BalancedCluster cluster;
    private final Path directory;
    private final JsonNode foreign;
    private String newest = "";

    /** Another cluster starts, saves its backup, and stops. */
    SharedDestination(BalancedCluster cluster, String name) {
        this.cluster = cluster;
        directory = cluster.directory.resolve(name);
        try (var other = LocalCluster.started(cluster.directory.getFileName() + "-other", 1)) {
            other.awaitNewestVersion();
            other.kvctl(0, "backup", "save", directory.toString());
        }
        foreign = list().get(0);
    }

    /** Retention keeps the other cluster's backup, although it is older. */
    void save() {
        String save = "backup save --keep 1 --timeout 3m " + directory;
        newest = cluster.query(save).get("name").asString();
        assertEquals(
                List.of(foreign.get("name").asString(), newest), list().findValuesAsString("name"));
    }

    /** {@code fetch} does not guess whose backup is meant, until the other cluster's is deleted. */
    void fetchOwn() {
        String fetch = "backup fetch " + directory + " " + directory + ".qs";
        String refusal = cluster.kvctl(fetch).expect(1).err();
        assertTrue(refusal.contains("unrelated or forked"), refusal);
        String history = foreign.get("history").asString();
        cluster.query("backup delete " + directory + " --history " + history);
        assertEquals(newest, cluster.query(fetch).get("name").asString());
    }

    private JsonNode list() {
        return cluster.query("backup list " + directory).get("backups");
    }
}
