package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.ReleasedDistribution;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** {@code kvctl doctor} on a large cluster, and on one with several releases. */
@Timeout(600)
class DoctorAtScaleIT {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    /** Repeats the doctor until it shows some words. No run may exceed the default timeout. */
    private static void awaitAnswer(String endpoints, int code, String words) {
        List<Duration> times = new ArrayList<>();
        Eventually.holds(() -> {
            ProgramResult result =
                    InProcessKvctl.kvctl(
                            endpoints, "doctor", "--timeout", DEFAULT_TIMEOUT.toSeconds() + "s");
            times.add(result.took());
            assertTrue(result.expect(code).text().contains(words), result::toString);
        });
        System.out.println("  the doctor took " + times);
        assertTrue(Collections.max(times).compareTo(DEFAULT_TIMEOUT) < 0, times::toString);
    }

    @Test
    void answersInTimeOnNineNodesWithAHundredGroupsWhileOneIsFrozen() {
        try (var cluster =
                LocalCluster.started("doctor-scale", 9, "--initial-learners", "n6,n7,n8,n9")) {
            cluster.awaitNewestVersion();
            for (String name : List.of("a", "b", "c", "d"))
                cluster.kvctl(0, "keyspace", "create", name, "--partitions", "25");
            awaitAnswer(cluster.endpoints(), 0, "n8, n9: up\n");

            KvdNode frozen = cluster.node("n1");
            frozen.pause();
            try {
                String states = "n1: no answer\nn2, n3, n4, n5, n6, n7, n8, n9: up\n";
                awaitAnswer(cluster.endpoints(), 1, states);
                awaitAnswer(cluster.node("n9").clientAddress(), 1, states);
            } finally {
                frozen.resume();
            }
        }
    }

    @Test
    void namesAMemberOfAnOlderRelease() {
        try (var cluster = LocalCluster.of("doctor-older", 2)) {
            cluster.node("n1").install(ReleasedDistribution.home(ReleasedDistribution.FOURTH));
            cluster.startAll();
            for (KvdNode asked : cluster.nodes())
                awaitAnswer(
                        asked.clientAddress(), 0, "Before 0.5.0, a member tells only its status");
        }
    }
}
