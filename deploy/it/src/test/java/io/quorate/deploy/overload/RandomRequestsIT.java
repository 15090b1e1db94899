package io.quorate.deploy.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Random valid requests of every method that clients can call, to real members with the memory that
 * they have by default: none ends, each refusal is typed, and no entry keeps the others waiting.
 * {@code docs/internals/testing.md} has the command of a longer run.
 */
class RandomRequestsIT {

    private static final Duration TIME =
            Duration.ofSeconds(Integer.getInteger("quorate.requests.seconds", 8));
    private static final int MEMBERS = Integer.getInteger("quorate.requests.members", 1);

    /** How long a write may take while others of all kinds are under way. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void nothingThatAClientCanSendEndsAMember() {
        long seed = Long.getLong("quorate.requests.seed", Long.getLong("quorate.seed", 1));
        String replay = "-Dquorate.requests.seed=" + seed;
        System.out.println("random requests: " + replay);
        try (var cluster = ElectionCheck.start("random-requests", MEMBERS);
                var client = KvClient.of(cluster.endpoints().split(","));
                var callers = new RandomCalls(cluster.endpoints(), new Random(seed))) {
            long ends = System.nanoTime() + TIME.toNanos();
            while (System.nanoTime() - ends < 0) {
                callers.make(500);
                assertEquals(List.of(), callers.untyped(), replay);
                assertAllServe(cluster, client, callers, replay);
            }
            System.out.println(callers.done() + " of " + callers.made() + " calls were answered");
            assertTrue(callers.done() > 0, "some are done");
            ElectionCheck.verify(cluster, replay);
            for (KvdNode node : cluster.nodes()) {
                node.kill();
                node.awaitEnd();
            }
            cluster.startAll();
            assertAllServe(cluster, client, callers, "after a restart, " + replay);
        }
    }

    private static void assertAllServe(
            LocalCluster cluster, KvClient client, RandomCalls callers, String replay) {
        try {
            client.with(client.options().withTimeout(TIMEOUT))
                    .delete(Bytes.utf8("of no keyspace's limits"));
        } catch (RuntimeException failed) {
            throw new AssertionError(replay + ", after " + callers.last(), failed);
        }
        for (KvdNode node : cluster.nodes()) {
            assertTrue(node.isAlive(), () -> node.id() + " ended: " + replay + callers.last());
        }
    }
}
