package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.Situation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The simulator in every build: the same seeds each time, unless {@code quorate.seed} names another
 * first one. A second process repeats some, and must agree on every event. Both engines run in one
 * class, so that one JVM compiles the simulator, which takes more than a minute.
 */
@Tag("slow")
@Tag("simulation")
final class SimulationTest {

    /** The fixed seeds are known to meet every situation early. New ones need more runs for it. */
    private static final boolean HAS_NEW_SEEDS = System.getProperty("quorate.seed") != null;

    /** A third of them have several groups. */
    private static final int SEEDS = Integer.getInteger("sim.raftSeeds", HAS_NEW_SEEDS ? 500 : 300);

    private static final int PAXOS_SEEDS =
            Integer.getInteger("sim.paxosSeeds", HAS_NEW_SEEDS ? 250 : 75);
    private static final int ADAPTING_SEEDS = Integer.getInteger("sim.adaptingSeeds", 30);
    private static final int SEEDS_WITH_USERS = 20;
    private static final int SEEDS_WITH_TXNS = 100;
    private static final int SEEDS_WITH_PLACEMENT = 20;
    private static final int REPEATED_SEEDS = HAS_NEW_SEEDS ? 100 : 30;

    /** Not more than four, because each run needs its own part of the heap. */
    private static final int THREADS = Math.min(4, Runtime.getRuntime().availableProcessors());

    private static final long FIRST_SEED = Long.getLong("quorate.seed", 1);

    @TempDir Path directory;

    @Test
    void everySeedKeepsEveryPromiseAndRunsRepeatInAnotherProcess() throws Exception {
        EngineKind engine = EngineKind.RAFT;
        long first = FIRST_SEED;
        System.out.printf("simulation: seeds from %d%n", first);
        Path hashes = directory.resolve("hashes");
        Process other = inAnotherProcess(first, hashes);
        CampaignRunner.Result result = CampaignRunner.run(engine, first, SEEDS, THREADS);
        int otherExit = other.waitFor();
        System.out.print(result.counts().report());
        for (SeedFailure failed : result.failures()) {
            System.out.println(
                    failed.getMessage() + "; " + SeedReplay.command(engine, failed.seed()));
        }
        if (!result.failures().isEmpty()) {
            long seed = result.failures().getFirst().seed();
            System.out.print(
                    SeedReplay.of(engine, seed, Optional.empty()).orElse("it does not repeat"));
        }
        assertEquals(List.of(), result.failures());
        assertEquals(0, otherExit, Files.readString(directory.resolve("output")));
        assertEquals(
                CampaignRunner.text(result.hashes().subList(0, REPEATED_SEEDS)),
                Files.readString(hashes));
        requireEnough(result.counts());
    }

    @ParameterizedTest
    @EnumSource(EngineKind.class)
    void withTimeoutsThatAdaptEverySeedKeepsEveryPromise(EngineKind engine) {
        CampaignRunner.Result result =
                CampaignRunner.run(
                        engine, Randomness.FIRST_ADAPTING_SEED, 2, ADAPTING_SEEDS, THREADS);

        assertEquals(
                List.of(),
                result.failures().stream()
                        .map(failed ->
                                failed.getMessage()
                                        + "; "
                                        + SeedReplay.command(engine, failed.seed()))
                        .toList());
    }

    @Test
    void underPaxosEverySeedKeepsEveryPromise() {
        CampaignRunner.Result result =
                CampaignRunner.run(EngineKind.PAXOS, FIRST_SEED, PAXOS_SEEDS, THREADS);
        System.out.print(result.counts().report());
        assertEquals(
                List.of(),
                result.failures().stream()
                        .map(failed -> SeedReplay.command(EngineKind.PAXOS, failed.seed()))
                        .toList());
        assertEquals(
                List.of(),
                result.counts().missed(EngineKind.PAXOS).stream()
                        .filter(situation -> !situation.isWanted(EngineKind.RAFT))
                        .toList(),
                "situations of Paxos that were never met");
        assertEquals(
                result.hashes().subList(0, 5),
                CampaignRunner.run(EngineKind.PAXOS, FIRST_SEED, 5, 1).hashes());
    }

    @Test
    void withUsersEverySeedKeepsEveryPromise() {
        CampaignRunner.meetAll(Situation.ofUsers(), -1, -1, SEEDS_WITH_USERS, THREADS);
    }

    @Test
    void withTransactionsAcrossGroupsEverySeedKeepsEveryPromise() {
        // A late step rarely finds a lock in apply, or a vote its abort. The soak demands
        // them.
        Set<Situation> usual = EnumSet.copyOf(Situation.ofTxns());
        usual.removeAll(Set.of(Situation.LOCK_MET_IN_APPLY, Situation.TXN_VOTE_AFTER_ITS_ABORT));
        CampaignRunner.meetAll(usual, RunPlan.TXN_SEEDS_FROM, 1, SEEDS_WITH_TXNS, THREADS);
    }

    @Test
    void withPlacedGroupsEverySeedKeepsEveryPromise() {
        CampaignRunner.meetAll(
                Situation.ofPlacement(),
                RunPlan.PLACED_SEEDS_FROM,
                1,
                SEEDS_WITH_PLACEMENT,
                THREADS);
    }

    @Test
    void withPlacedGroupsInTwoSitesEverySeedKeepsEveryPromise() {
        // Few runs lose a whole group, or need force. The soak demands them.
        Set<Situation> usual = EnumSet.copyOf(Situation.ofPlacementInSites());
        usual.removeAll(Set.of(Situation.PROMOTION_WAS_FORCED, Situation.PLACED_GROUP_LOST));
        CampaignRunner.meetAll(
                usual, RunPlan.PLACED_STANDBY_SEEDS_FROM, 1, SEEDS_WITH_PLACEMENT, THREADS);
    }

    /** Enough has happened for the seeds to mean something. */
    private static void requireEnough(CoverageCounts counts) {
        assertAll(
                () -> atLeast(SEEDS, counts.seeds(), "seeds"),
                () -> atLeast(500, counts.fewestOperations(), "operations in each seed"),
                () -> atLeast(SEEDS * 20L / 3, counts.of(Situation.LEADER_ELECTED), "elections"),
                () -> atLeast(SEEDS * 10L / 3, counts.of(Situation.RESTART), "crash-restarts"),
                () -> atLeast(SEEDS * 20L / 3, counts.of(Situation.PARTITION), "partitions"),
                () -> atLeast(SEEDS * 2L / 3, counts.of(Situation.SNAPSHOT_INSTALLED), "installs"),
                () -> atLeast(SEEDS / 3, counts.of(Situation.CONFIGURATION_CHANGED), "changes"),
                () ->
                        assertEquals(
                                List.of(), counts.missed(EngineKind.RAFT), "situations never met"));
    }

    private static void atLeast(long wanted, long had, String what) {
        assertTrue(had >= wanted, had + " " + what + ", wanted " + wanted);
    }

    private Process inAnotherProcess(long first, Path hashes) throws IOException {
        return new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-Xmx1g",
                        "-XX:+UseSerialGC",
                        "-XX:+UseTransparentHugePages",
                        "-XX:TieredStopAtLevel=1",
                        "-Dsim.firstSeed=" + first,
                        "-Dsim.seeds=" + REPEATED_SEEDS,
                        "-Dsim.threads=1",
                        "-Dsim.hashes=" + hashes,
                        "-cp",
                        System.getProperty("java.class.path"),
                        SimulationMain.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }
}
