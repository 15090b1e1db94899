package io.quorate.core.swim;

import static io.quorate.core.swim.SwimCluster.MILLI;
import static io.quorate.core.swim.SwimCluster.SECOND;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.swim.SwimCluster.LivenessChange;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;

/** Whole clusters. The figures that this prints are in deploy/bench/README.md. */
@Tag("slow")
final class SimulatedSwimTest {

    private static final int SEEDS = Integer.getInteger("swim.seeds", 25);
    private static final SwimCluster.Cut NO_UDP = (_, _, way) -> way == SwimTransport.DATAGRAM;

    private static void forEachSeed(int members, Consumer<SwimCluster> test) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            var cluster = new SwimCluster(members, seed);
            assertAll("seed " + seed, () -> test.accept(cluster));
        }
    }

    /** Kills member 0, and returns after how many milliseconds the last of the others knew it. */
    private static long millisUntilAllKnow(SwimCluster cluster, int members, long withinNanos) {
        long killed = cluster.now;
        cluster.kill(0);
        cluster.run(withinNanos);
        List<LivenessChange> deaths = cluster.all(MemberLiveness.DEAD);
        assertEquals(
                Collections.nCopies(members - 1, 0),
                deaths.stream().map(LivenessChange::of).toList());
        return (deaths.getLast().nanos() - killed) / MILLI;
    }

    @ParameterizedTest
    @CsvSource({"3, DATAGRAM", "5, DATAGRAM", "5, LINK"})
    void allKnowOfADeathWithinTwoSeconds(int members, SwimTransport way) {
        var millis = new LongSummaryStatistics();
        forEachSeed(
                members,
                cluster -> {
                    if (way == SwimTransport.LINK) cluster.cut = NO_UDP;
                    cluster.run(2 * SECOND);
                    millis.accept(millisUntilAllKnow(cluster, members, 2 * SECOND));
                });
        System.out.printf(
                "%d members by %s: a death is known after %.0f ms, at most %d%n",
                members, way, millis.getAverage(), millis.getMax());
    }

    @ParameterizedTest
    @CsvSource({"3, 5", "5, 5"})
    void nobodyDiesInAnHourOfLoss(int members, int percent) {
        var cluster = new SwimCluster(members, 1);
        cluster.loss = percent / 100.0;
        cluster.run(3_600 * SECOND);
        assertEquals(List.of(), cluster.all(MemberLiveness.DEAD));
        System.out.printf(
                "%d members, %d%% loss: %d suspicions%n",
                members, percent, cluster.all(MemberLiveness.SUSPECT).size());
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 50, 500})
    void theLoadOfAMemberDoesNotGrowWithTheCluster(int members) {
        var cluster = new SwimCluster(members, 1);
        cluster.link();
        double quiet = messagesPerSecond(cluster, members);
        cluster.loss = 0.05;
        double lossy = messagesPerSecond(cluster, members);
        long millis = millisUntilAllKnow(cluster, members, 5 * SECOND);
        System.out.printf(
                "%d members: %.1f messages, %.1f with loss; a death takes %d ms%n",
                members, quiet, lossy, millis);
        assertEquals(10, quiet, 0.1);
        assertEquals(18, lossy, 1.5);
    }

    /** Of one member, over 12,500 probes of all. */
    private static double messagesPerSecond(SwimCluster cluster, int members) {
        int memberSeconds = 2_500;
        cluster.messages = 0;
        cluster.run(memberSeconds * SECOND / members);
        return (double) cluster.messages / memberSeconds;
    }

    @Test
    void heartbeatsReplaceProbesAndADeathIsStillKnownWithinTwoSeconds() {
        var millis = new LongSummaryStatistics();
        forEachSeed(
                5,
                cluster -> {
                    cluster.hasHeartbeats = true;
                    cluster.run(SECOND);
                    cluster.messages = 0;
                    cluster.run(SECOND);
                    assertEquals(0, cluster.messages);
                    millis.accept(millisUntilAllKnow(cluster, 5, 2 * SECOND));
                });
        System.out.printf(
                "with heartbeats: %.0f ms, at most %d%n", millis.getAverage(), millis.getMax());
    }

    @Test
    void heartbeatsDoNotHideForEverThatDatagramsHaveStoppedPassing() {
        var cluster = new SwimCluster(3, 1);
        cluster.hasHeartbeats = true;
        cluster.cut = NO_UDP;
        cluster.run(11 * SECOND);
        assertEquals(List.of(), cluster.status(0).byDatagram());
    }

    @Test
    void nobodyIsEvenSuspectedWhenDatagramsStopPassing() {
        forEachSeed(
                5,
                cluster -> {
                    cluster.cut = NO_UDP;
                    cluster.run(3 * SECOND);
                    assertEquals(List.of(), cluster.status(0).byDatagram());
                    cluster.cut = (_, _, _) -> false;
                    cluster.run(SECOND);
                    assertEquals(4, cluster.status(0).byDatagram().size());
                    assertEquals(List.of(), cluster.changes);
                });
    }

    @Test
    void indirectProbesReachAMemberThatOneCannot() {
        forEachSeed(
                3,
                cluster -> {
                    cluster.cut = (from, to, _) -> from + to == 1;
                    cluster.run(5 * SECOND);
                    assertEquals(List.of(), cluster.changes);
                });
    }

    @Test
    void aPausedMemberAccusesNobodyAndComesBack() {
        forEachSeed(
                5,
                cluster -> {
                    cluster.lagNanos = _ -> 30 * MILLI;
                    cluster.run(SECOND);
                    cluster.pause(0, 6 * SECOND);
                    cluster.run(7 * SECOND);
                    assertEquals(4, cluster.all(MemberLiveness.DEAD).size());
                    assertTrue(cluster.changes.stream().allMatch(each -> each.of() == 0));
                    assertTrue(cluster.areAllAlive());
                });
    }

    @Test
    void aSlowMemberLowersItsLocalHealthAndKillsNobody() {
        forEachSeed(
                5,
                cluster -> {
                    cluster.lagNanos = member -> member == 0 ? 2 * SECOND : 0;
                    cluster.run(12 * SECOND);
                    assertEquals(8, cluster.status(0).localHealthScore());
                    assertTrue(
                            cluster.all(MemberLiveness.DEAD).stream()
                                    .allMatch(each -> each.of() == 0));
                });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 10})
    void aHealingPartitionKillsNobodyOnTheOwnSide(int seconds) {
        forEachSeed(
                5,
                cluster -> {
                    cluster.cut = (from, to, _) -> (from < 2) != (to < 2);
                    cluster.run(seconds * SECOND);
                    cluster.cut = (_, _, _) -> false;
                    cluster.run(3 * SECOND);
                    assertTrue(cluster.areAllAlive());
                    for (LivenessChange death : cluster.all(MemberLiveness.DEAD))
                        assertNotEquals(death.by() < 2, death.of() < 2);
                });
    }

    @Test
    void aMemberComesBackAgainAndAgainWithoutRememberingAnything() {
        forEachSeed(
                3,
                cluster -> {
                    for (int life = 1; life <= 3; life++) {
                        cluster.kill(0);
                        cluster.run(4 * SECOND);
                        cluster.start(0);
                        cluster.run(SECOND);
                        assertEquals(2 * life, cluster.all(MemberLiveness.DEAD).size());
                        assertTrue(cluster.areAllAlive());
                    }
                });
    }
}
