package io.quorate.deploy.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.MultiTxn;
import io.quorate.client.Txn;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ReleasedDistribution;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** A backup that has only one part of a transaction across groups. */
@EmbeddedNodes
class TornBackupIT {

    private static final String TORN = "only parts of some transactions";

    @Test
    @Timeout(600)
    void anOlderKvctlMayTearABackupAndItsRestoreSaysSo() throws Exception {
        Path torn = Distribution.freshDirectory("torn-backup").resolve("torn.qs");
        saveAroundATransaction(torn);
        try (var cluster = LocalCluster.of("torn-restored", 1)) {
            KvdNode first = cluster.node("n1");
            cluster.start(first, "--restore-from", torn.toString());
            first.awaitReady();
            assertTrue(first.log().contains(TORN) && first.log().contains("'orders'"), first::log);
        }
    }

    /** That kvctl takes the second snapshot when it has written the first, which fills its pipe. */
    private static void saveAroundATransaction(Path file) throws Exception {
        Path released =
                Distribution.program(
                        ReleasedDistribution.home(ReleasedDistribution.SECOND), "kvctl");
        try (var cluster = LocalCluster.started("torn-saved", 1);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.awaitNewestVersion();
            GroupKeyspaces.create(client, "orders");
            var noise = new byte[1 << 20];
            new SplittableRandom(1).nextBytes(noise);
            for (int i = 0; i < 3; i++) client.put(Bytes.utf8("noise" + i), Bytes.wrap(noise));
            Txn put = Txn.when().then(Txn.put(Bytes.utf8("k"), Bytes.utf8("v")));

            Process saving =
                    new ProcessBuilder(
                                    released.toString(),
                                    "--endpoints",
                                    cluster.endpoints(),
                                    "--timeout",
                                    "60s",
                                    "snapshot",
                                    "save",
                                    "-")
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
            try (var in = saving.getInputStream();
                    var out = Files.newOutputStream(file)) {
                out.write(in.read());
                client.txn(MultiTxn.in("default", put).and("orders", put));
                in.transferTo(out);
                assertEquals(0, saving.waitFor());
            } finally {
                saving.destroy();
            }
        }
    }
}
