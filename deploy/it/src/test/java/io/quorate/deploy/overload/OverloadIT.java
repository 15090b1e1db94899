package io.quorate.deploy.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LeaderlessTime;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.RunsAlone;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Three members with the memory that they are shipped with, under far more than they can take:
 * hundreds of clients with many calls each. None ends, each refusal is typed, and once all is over
 * nothing is left of it. {@code docs/internals/testing.md} has the command of a longer run.
 */
@RunsAlone
class OverloadIT {

    private static final Duration TIME =
            Duration.ofSeconds(Integer.getInteger("quorate.overload.seconds", 10));
    private static final int CLIENTS = Integer.getInteger("quorate.overload.clients", 500);

    /** How long nobody may lead: a machine that has much else to do may take any time. */
    private static final Duration LEADERLESS_MAX =
            Duration.ofSeconds(Integer.getInteger("quorate.overload.leaderless", 3_600));

    /** Puts of 1 MiB that one member gets at the same moment. It has memory for 48. */
    private static final int SURGE = Integer.getInteger("quorate.overload.surge", 200);

    private static final Duration SURGE_PERIOD =
            Duration.ofSeconds(Math.min(60, TIME.toSeconds() / 2));

    @Test
    void membersLiveThroughMoreThanTheyCanTake() {
        long seed = Long.getLong("quorate.overload.seed", Long.getLong("quorate.seed", 1));
        String replay = "-Dquorate.overload.seed=" + seed;
        System.out.println("overload: " + replay);
        try (var cluster = ElectionCheck.start("overload", 3)) {
            cluster.awaitLeader();
            try (var callers = new RandomCalls(cluster.endpoints(), new Random(seed), CLIENTS)) {
                long ends = System.nanoTime() + TIME.toNanos();
                long surges = System.nanoTime() + SURGE_PERIOD.toNanos();
                for (int turn = 0; System.nanoTime() - ends < 0; ) {
                    callers.begin(1_000);
                    if (System.nanoTime() - surges > 0) {
                        surges += SURGE_PERIOD.toNanos();
                        report(callers, cluster);
                        callers.surge(cluster.nodes().get(turn++ % 3).clientAddress(), SURGE);
                    }
                    assertEquals(List.of(), callers.untyped(), replay);
                    for (KvdNode node : cluster.nodes()) {
                        assertTrue(node.isAlive(), () -> node.id() + " ended: " + node.log());
                    }
                }
                callers.awaitAll();
                assertEquals(List.of(), callers.untyped(), replay);
                report(callers, cluster);
                assertTrue(callers.done() > 0, "some are done");
                ElectionCheck.verify(cluster, replay);
                assertTrue(
                        LeaderlessTime.longest(cluster.nodes()).compareTo(LEADERLESS_MAX) < 0,
                        replay);
            }
            cluster.nodes().forEach(KvdNode::awaitIdle);
            // Some of the calls have set limits of the default keyspace.
            cluster.kvctl(0, "keyspace", "alter", "default", "--max-keys", "0", "--max-bytes", "0");
            cluster.kvctl(0, "put", "k", "v");
        }
    }

    private static void report(RandomCalls callers, LocalCluster cluster) {
        System.out.println(
                callers.summary()
                        + ", without a leader "
                        + LeaderlessTime.longest(cluster.nodes()));
    }
}
