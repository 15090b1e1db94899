package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Consistency;
import io.quorate.client.KvClient;
import io.quorate.client.MemberStatus.Peer;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.RecordingWriter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

/**
 * The commands of {@code docs/operating.md} move members, one by one under load and all at once.
 */
@EmbeddedNodes
class MovedMembersIT {

    private static final int STOPPED_WELL = 0;
    private static final int WRITES = 100;
    private static final Duration RECORD_DEADLINE = Duration.ofSeconds(60);

    @Test
    @Timeout(600)
    void clientsGoOnWhileEachMemberMovesAndNothingIsLostWhenAllMoveAtOnce() throws IOException {
        try (var cluster = LocalCluster.started("moved-members", 3);
                var writer = new RecordingWriter(cluster.endpoints())) {
            List<KvdNode> first = cluster.nodes();
            writer.awaitAcknowledged(WRITES);
            updateAnAddressInTheLog(cluster);
            String one = command("### Move one member after the other");
            for (int i = 0; i < first.size(); i++) {
                assertEquals(STOPPED_WELL, first.get(i).terminate());
                cluster.moved(first.get(i));
                String its = one.replace("n1=10.1.0.1", "n" + (i + 1) + "=10.1.0." + (i + 1));
                start(i, its, first, cluster.nodes());
                awaitRecorded(cluster);
                if (i == 1) cluster.makeLeader(cluster.nodes().getFirst());
                writer.awaitAcknowledged(WRITES);
            }
            writer.stop();

            for (KvdNode node : cluster.nodes()) assertEquals(STOPPED_WELL, node.terminate());
            cluster.nodes().forEach(cluster::moved);
            String all = command("### Move all members at once");
            for (int i = 0; i < first.size(); i++) start(i, all, first, cluster.nodes());
            awaitRecorded(cluster);
            for (KvdNode node : cluster.nodes()) {
                DataAssertions.awaitRevision(node, writer.highestRevision());
                DataAssertions.assertHolds(writer, node, Consistency.EVENTUAL);
            }
        }
    }

    /** Gives the same listener another name, and then its own again. */
    private static void updateAnAddressInTheLog(LocalCluster cluster) {
        KvdNode node = cluster.nodes().getFirst();
        String named = node.peerAddress().replace("127.0.0.1", "localhost");
        try (KvClient client = LongTimeoutClient.of(cluster.endpoints())) {
            for (String address : List.of(named, node.peerAddress())) {
                cluster.changeMembers("member", "update", node.id() + "=" + address);
                node.await(
                        RECORD_DEADLINE,
                        "is recorded at " + address,
                        () -> peers(client, node.clientAddress()).getFirst().equals(address));
            }
        }
    }

    /** The first command under a heading, for n1, on one line. */
    private static String command(String heading) throws IOException {
        String page = Files.readString(Distribution.project().resolve("docs/operating.md"));
        String section = page.substring(page.indexOf(heading)).replaceAll("\\\\\n\\s*", "");
        return section.lines().filter(line -> line.startsWith("kvd ")).findFirst().orElseThrow();
    }

    /** Runs a command for n1 as that of another node, with the addresses of this machine. */
    private static void start(int index, String command, List<KvdNode> first, List<KvdNode> now) {
        KvdNode node = now.get(index);
        String here =
                command.replace("--id n1", "--id " + node.id())
                        .replace("/var/lib/quorate", node.dataDir().toString())
                        .replaceAll("10\\.[12]\\.0\\.1:7101", node.clientAddress())
                        .replaceAll("10\\.[12]\\.0\\.1:7301", node.httpAddress());
        for (int i = 0; i < first.size(); i++) {
            String machine = "0." + (i + 1) + ":7201";
            here =
                    here.replace("10.0." + machine, first.get(i).peerAddress())
                            .replaceAll("10\\.[12]\\." + machine, now.get(i).peerAddress());
        }
        node.startAs(List.of(here.substring("kvd ".length()).split("\\s+")));
    }

    /** Waits until every node is ready, and the log has its current address. */
    private static void awaitRecorded(LocalCluster cluster) {
        List<String> current = cluster.nodes().stream().map(KvdNode::peerAddress).toList();
        cluster.nodes().forEach(KvdNode::awaitReady);
        try (KvClient client = LongTimeoutClient.of(cluster.endpoints())) {
            for (KvdNode node : cluster.nodes()) {
                node.await(
                        RECORD_DEADLINE,
                        "knows " + current,
                        () -> current.equals(peers(client, node.clientAddress())));
            }
        }
    }

    private static List<String> peers(KvClient client, String address) {
        return client.statusAsync(address).join().members().stream()
                .map(Peer::peerAddress)
                .toList();
    }
}
