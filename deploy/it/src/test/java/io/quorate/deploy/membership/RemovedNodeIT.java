package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Bytes;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.QuorumSettings;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Real nodes: a node that was removed while it was down comes back with its disk. */
@Timeout(400)
@EmbeddedNodes
class RemovedNodeIT {

    private static final Bytes KEY = Bytes.utf8("key");

    /** Each ring draws its next replica. With so many, some draw the newest member. */
    private static final List<String> KEYSPACES =
            IntStream.range(0, 10).mapToObj(number -> "single" + number).toList();

    @Test
    void itHandsItsKeysToAMemberThatItNeverKnewAndServesNoClient() {
        try (var cluster = LocalCluster.started("removed-node", 1)) {
            KvdNode removed = cluster.node("n1");
            try (var client = LongTimeoutClient.of(removed.clientAddress())) {
                for (String name : KEYSPACES) {
                    client.keyspaces()
                            .createQuorum(name, KeyspaceLimits.NONE, QuorumSettings.of(1, 1, 1));
                    client.keyspace(name).put(KEY, KEY);
                }
                cluster.changeMembers(
                        "member",
                        "add",
                        cluster.joining("n2").member(),
                        cluster.joining("n3").member());
                cluster.awaitVoters(client, "n1", "n2", "n3");
            }
            assertEquals(0, removed.terminate());
            KvdNode newest = cluster.joining("n4");
            cluster.changeMembers("member", "replace", "--force", "n1", newest.member());
            newest.await(
                    Duration.ofMinutes(2),
                    "sees the rings change",
                    () -> newest.log().contains("n1 LEAVING"));
            // Its membership has no address of a removed node.
            assertEquals(0, newest.terminate());
            cluster.rejoin(newest);

            cluster.start(removed);

            try (var client = LongTimeoutClient.of(newest.clientAddress())) {
                for (String name : KEYSPACES)
                    assertEquals(KEY, client.keyspace(name).get(KEY).kv().orElseThrow().value());
            }
            String[] put = "put --keyspace single0 --timeout 2s late write".split(" ");
            removed.await(
                    Duration.ofMinutes(2),
                    "refuses clients",
                    () -> {
                        ProgramResult ended = InProcessKvctl.kvctl(removed.clientAddress(), put);
                        return ended.exitCode() == 3 && ended.err().contains("no longer a member");
                    });
            assertEquals(Optional.empty(), removed.page("/readyz/any"));
        }
    }
}
