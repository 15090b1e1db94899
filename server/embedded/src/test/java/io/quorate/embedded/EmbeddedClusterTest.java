package io.quorate.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.Batching;
import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.RequestOptions;
import io.quorate.testkit.QuorateCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The clusters of the test kit, in this JVM. TestKitIT has those of processes and containers. */
@Timeout(120)
final class EmbeddedClusterTest {

    private static final Bytes KEY = Bytes.utf8("greeting");
    private static final int PUTS = 100;

    @Test
    void aWriteOutlivesAStopAndTheKillOfAllMembers() {
        try (var cluster = QuorateCluster.ofThree()) {
            KvClient client = cluster.client().exactlyOnce();
            client.put(KEY, KEY);
            int leader = cluster.leader();
            cluster.stop(leader);
            assertNotEquals(leader, cluster.leader());
            client.put(KEY, Bytes.utf8("again"));
            for (int number = 1; number <= 3; number++) cluster.kill(number);
            for (int number = 1; number <= 3; number++) cluster.restart(number);
            assertEquals(Bytes.utf8("again"), client.get(KEY).kv().orElseThrow().value());
        }
    }

    @Test
    void aPausedMemberRespondsOnlyWhenItIsResumed() {
        try (var cluster = QuorateCluster.ofOne()) {
            KvClient client = cluster.client();
            client.exactlyOnce().put(KEY, KEY);
            RequestOptions brief =
                    client.options()
                            .withConsistency(Consistency.EVENTUAL)
                            .withTimeout(Duration.ofMillis(300));
            cluster.pause(1);
            assertThrows(NotDoneException.class, () -> client.with(brief).get(KEY));
            cluster.resume(1);
            assertEquals(KEY, client.get(KEY).kv().orElseThrow().value());
        }
    }

    /** The client's batches to these groups share one stream to each member. */
    @Test
    void batchesToManyGroupsAreDoneOnceThroughAStopAndAKill() {
        try (var cluster = QuorateCluster.ofThree();
                var client = cluster.clientBuilder().batching(Batching.ALWAYS).build()) {
            var patient = client.with(client.options().withTimeout(Duration.ofMinutes(1)));
            List<KvClient> keyspaces = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                cluster.client().keyspaces().createInNewGroup("k" + i, KeyspaceLimits.NONE);
                keyspaces.add(patient.keyspace("k" + i).exactlyOnce());
            }
            putDuring(keyspaces, () -> {});
            putDuring(keyspaces, () -> cluster.stop(1));
            cluster.restart(1);
            putDuring(keyspaces, () -> cluster.kill(2));
            for (KvClient keyspace : keyspaces)
                assertEquals(3 * PUTS, keyspace.get(KEY).kv().orElseThrow().version());
        }
    }

    private static void putDuring(List<KvClient> keyspaces, Runnable fault) {
        List<CompletableFuture<?>> puts = new ArrayList<>();
        for (int i = 0; i < PUTS; i++) {
            if (i == PUTS / 2) fault.run();
            for (KvClient keyspace : keyspaces) puts.add(keyspace.putAsync(KEY, KEY));
        }
        puts.forEach(CompletableFuture::join);
    }

    /** It has TLS, users, a second group, forwarded calls, and members in each state. */
    private static void useAllParts() {
        try (var cluster = QuorateCluster.ofThreeWithUsers()) {
            KvClient root = cluster.client();
            root.keyspaces().createInNewGroup("orders", KeyspaceLimits.NONE);
            root.keyspace("orders").exactlyOnce().put(KEY, KEY);
            for (String endpoint : cluster.endpoints()) {
                try (var nobody = cluster.clientBuilder().endpoints(List.of(endpoint)).build()) {
                    assertThrows(NotDoneException.class, () -> nobody.put(KEY, KEY));
                }
            }
            cluster.stop(1);
            cluster.pause(2);
        }
    }

    @Test
    void aClosedClusterLeavesNoThreadAndNoOpenFile() {
        useAllParts();
        var before = JvmResources.now();
        useAllParts();
        before.awaitNoMore();
    }
}
