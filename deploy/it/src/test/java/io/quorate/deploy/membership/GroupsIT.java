package io.quorate.deploy.membership;

import io.quorate.client.KvClient;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.RecordingWriter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Twenty groups on real nodes, under load, while nodes are killed, replaced and removed. */
@EmbeddedNodes
class GroupsIT {

    private static final int GROUPS = 20;
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    /** Fifty writes a second over all groups. No two of them share a batch. */
    private static final Duration WRITE_PAUSE = Duration.ofMillis(400);

    private final Map<String, RecordingWriter> writers = new TreeMap<>();

    @Test
    @Timeout(600)
    void noGroupLosesAnAcknowledgedWrite() {
        try (var cluster = LocalCluster.started("groups", 3);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            try {
                create(client);
                for (KvdNode node : cluster.nodes()) {
                    node.kill();
                    node.awaitEnd();
                    awaitWritesInAll();
                    cluster.start(node);
                    node.awaitReady();
                    awaitLeads(node, client);
                }
                KvdNode last = moveToOneNewNode(cluster, client);
                writers.values().forEach(RecordingWriter::stop);
                DataAssertions.assertHolds(writers, last);
            } finally {
                writers.values().forEach(RecordingWriter::close);
            }
        }
    }

    private void create(KvClient client) {
        List<String> names = IntStream.range(0, GROUPS).mapToObj(i -> "space-" + i).toList();
        for (String name : names.subList(0, GROUPS / 2)) GroupKeyspaces.create(client, name);
        for (String name : names.subList(GROUPS / 2, GROUPS))
            GroupKeyspaces.createWithOtherEngine(client, name);
        for (String name : names)
            writers.put(name, new RecordingWriter(client.keyspace(name), 1, WRITE_PAUSE));
        awaitWritesInAll();
    }

    /** A node that has come back leads nothing until the others hand groups over. */
    private static void awaitLeads(KvdNode node, KvClient client) {
        node.await(
                DEADLINE,
                "leads several groups",
                () ->
                        client.groups().listAsync(node.clientAddress()).join().groups().stream()
                                        .filter(group -> group.leader().equals(node.id()))
                                        .count()
                                >= 2);
    }

    /** Each group needs the votes of the old nodes after group 1 has removed them. */
    private KvdNode moveToOneNewNode(LocalCluster cluster, KvClient client) {
        List<KvdNode> old = cluster.nodes();
        KvdNode fresh = cluster.joining("n4");
        cluster.changeMembers("member", "remove", "n2", "n3");
        cluster.awaitVoters(client, "n1");
        cluster.changeMembers("member", "replace", "n1", fresh.member());
        cluster.awaitVoters(client, "n4");
        awaitWritesInAll();
        KvdNode.killAtOnce(old);
        old.forEach(KvdNode::awaitEnd);
        return fresh;
    }

    private void awaitWritesInAll() {
        writers.values().forEach(writer -> writer.awaitAcknowledged(2));
    }
}
