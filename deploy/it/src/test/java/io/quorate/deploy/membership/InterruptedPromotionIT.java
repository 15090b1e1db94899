package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.TwoSites;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** One standby freezes, and the other cannot store its promise. */
@Timeout(300)
class InterruptedPromotionIT {

    private TwoSites sites;
    private KvdNode frozen;
    private Path obstacle;

    @BeforeEach
    void interrupt() throws IOException {
        sites = new TwoSites("interrupted-promotion", List.of(NodeEnvironment.onLoopback()));
        sites.addStandbys(List.of(NodeEnvironment.onLoopback(), NodeEnvironment.onLoopback()));
        frozen = sites.west().getFirst();
        try (var client = LongTimeoutClient.of(sites.east().getFirst().clientAddress())) {
            long revision = client.put(Bytes.utf8("key"), Bytes.utf8("kept")).header().revision();
            sites.west().forEach(node -> DataAssertions.awaitRevision(node, revision));
        }
        sites.east().getFirst().kill();
        obstacle =
                Files.createDirectories(
                        sites.west().getLast().dataDir().resolve("promotion/in-the-way"));

        ProgramResult interrupted = kvctl("standby promote west").expect(4);

        assertTrue(interrupted.err().contains("repeat the command"), interrupted::toString);
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void aRepetitionCompletesIt() {
        Distribution.deleteTree(obstacle.getParent());

        kvctl("standby promote west").expect(0);

        assertServes();
    }

    @Test
    void aFrozenNodeGoesOnAsTheSoleSurvivor() {
        sites.west().getLast().kill();
        frozen.terminate();
        sites.cluster().rejoin(frozen, "--sole-survivor");
        assertEquals(0, frozen.awaitEnd(), frozen::log);
        sites.cluster().rejoin(frozen);

        assertServes();
    }

    private void assertServes() {
        frozen.awaitReady();
        assertEquals("kept", kvctl("get key").expect(0).text().strip());
        kvctl("put key next").expect(0);
    }

    private ProgramResult kvctl(String command) {
        return InProcessKvctl.kvctl(frozen.clientAddress(), command.split(" ", -1));
    }
}
