package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Consistency;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.RunsAlone;
import io.quorate.deploy.harness.SteadyClients;
import io.quorate.deploy.harness.WriteGaps;
import io.quorate.testkit.process.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Set;

/** All nodes are stopped and started, one after the other, and no application notices. */
@RunsAlone
class RollingRestartIT {

    private static final int ROUNDS = Integer.getInteger("quorate.restarts", 3);
    private static final int STOPPED_WELL = 0;

    /** Far less than any machine does meanwhile; with less, nothing would have been tried. */
    private static final int WRITES_MIN = 50;

    @Test
    @Timeout(600)
    void noCallFailsAndNothingIsLostWhileAllNodesAreRestarted() {
        try (var cluster = LocalCluster.started("rolling-restart", 3);
                var clients = new SteadyClients(List.of(cluster.endpoints().split(",", -1)))) {
            clients.awaitWarmUp();
            for (int round = 0; round < ROUNDS; round++) {
                for (KvdNode node : cluster.nodes()) {
                    clients.gaps().take();
                    assertEquals(STOPPED_WELL, node.terminate(), node::id);
                    cluster.start(node, "--advertise-client", advertised(node, round));
                    node.awaitReady();
                    WriteGaps.Window window = clients.gaps().take();
                    assertTrue(window.writes() >= WRITES_MIN, window::toString);
                }
            }
            clients.stop();
            assertEquals(List.of(), clients.failures(), clients.failed() + " calls failed");
            assertTrue(clients.reads() >= WRITES_MIN, "reads: " + clients.reads());
            for (KvdNode node : cluster.nodes()) {
                DataAssertions.awaitRevision(node, clients.highestRevision());
                DataAssertions.assertHolds(
                        SteadyClients.PREFIX,
                        clients.acknowledged(),
                        Set.of(),
                        node,
                        Consistency.EVENTUAL);
            }
        }
    }

    /** After every second round, hints lead nowhere, so the members have to forward writes. */
    private static String advertised(KvdNode node, int round) {
        return round % 2 == 0 ? node.clientAddress() : "127.0.0.1:" + FreePorts.take();
    }
}
