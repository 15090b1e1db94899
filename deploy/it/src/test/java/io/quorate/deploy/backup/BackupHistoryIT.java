package io.quorate.deploy.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Lineage;
import io.quorate.client.Lineage.Origin;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.ProgramResult;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;
import java.util.List;

/** A real node saves to one directory through a restart, restores and a wipe. */
@EmbeddedNodes
@Timeout(300)
class BackupHistoryIT {

    private final Path directory = Distribution.freshDirectory("backup-history-files");
    private final String place = directory.resolve("backups").toString();

    @Test
    void aWipeAndEachRestoreBeginAHistoryAndARestartDoesNot() {
        try (var cluster = LocalCluster.started("backup-history", 1)) {
            KvdNode node = cluster.node("n1");
            cluster.kvctl(0, "put", "order", "paid");
            save(cluster, Origin.NEW_CLUSTER);
            assertEquals(0, node.terminate());
            cluster.start(node);
            String original = save(cluster, Origin.NEW_CLUSTER);
            String file = directory.resolve("original.qs").toString();
            cluster.kvctl(0, "backup", "fetch", place, file);

            beginAgain(cluster, "--restore-from", file);
            String restored = save(cluster, Origin.NEW_CLUSTER, Origin.RESTORE);
            assertEquals(
                    List.of(restored),
                    names(cluster.kvctl(0, "backup", "fetch", place, file + "2")));

            beginAgain(cluster, "--restore-from", file);
            String restoredAgain = save(cluster, Origin.NEW_CLUSTER, Origin.RESTORE);
            beginAgain(cluster);
            cluster.kvctl(0, "put", "order", "open");
            String wiped = save(cluster, Origin.NEW_CLUSTER);

            assertEquals(
                    List.of(original, restored, restoredAgain, wiped),
                    names(cluster.kvctl(0, "backup", "list", place)));
            String error = cluster.kvctl(1, "backup", "fetch", place, file + "3").err();
            assertTrue(error.contains("unrelated or forked"), error);
        }
    }

    private static void beginAgain(LocalCluster cluster, String... flags) {
        KvdNode node = cluster.node("n1");
        assertEquals(0, node.terminate());
        node.wipe();
        cluster.start(node, flags);
    }

    /** Saves a backup of a cluster whose histories began in these ways, and returns its name. */
    private String save(LocalCluster cluster, Origin... origins) {
        cluster.node("n1").awaitReady();
        try (var client = LongTimeoutClient.of(cluster.endpoints())) {
            Polling.await(
                    "each history has an id",
                    () -> {
                        var named =
                                client.lineage().histories().stream().filter(its -> its.id() != 0);
                        return named.map(Lineage.History::origin).toList().equals(List.of(origins));
                    });
        }
        return names(cluster.kvctl(0, "backup", "save", place, "--keep", "1")).getFirst();
    }

    private static List<String> names(ProgramResult printed) {
        return List.of(printed.text().split("[\\s,]+")).stream()
                .filter(word -> word.endsWith(".qs"))
                .toList();
    }
}
