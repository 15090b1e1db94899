package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The simulator's seeds of the nightly tier, from {@code quorate.seed} on. Each method can run in
 * {@linkplain Slice slices}, which leave their counts in {@code target/campaigns}. The slice that
 * completes them demands that every situation was met.
 */
final class NightlyCampaign {

    private static final long SEED = Long.getLong("quorate.seed", 1);
    private static final int SEEDS = 10_000;
    private static final int SEEDS_WITH_USERS = 2_000;
    private static final int SEEDS_WITH_RING_FEATURES = 2_000;
    private static final List<EngineKind> BOTH = List.of(EngineKind.values());

    /** So many seeds under each engine, a stride apart. */
    private record Seeds(List<EngineKind> engines, long first, int stride, int count) {}

    @Test
    void raft() throws IOException {
        runPlain("raft", EngineKind.RAFT);
    }

    @Test
    void paxos() throws IOException {
        runPlain("paxos", EngineKind.PAXOS);
    }

    @Test
    void users() throws IOException {
        run("users", new Seeds(BOTH, -SEED, -1, SEEDS_WITH_USERS), Situation.ofUsers());
    }

    @Test
    void transactions() throws IOException {
        run("transactions", from(RunPlan.TXN_SEEDS_FROM), Situation.ofTxns());
    }

    @Test
    void caches() throws IOException {
        run("caches", from(RunPlan.CACHE_SEEDS_FROM), Situation.ofCaches());
    }

    @Test
    void sites() throws IOException {
        run("sites", from(RunPlan.STANDBY_SEEDS_FROM), Situation.ofSites());
    }

    @Test
    void rings() throws IOException {
        var seeds = new Seeds(BOTH, RunPlan.RING_SEEDS_FROM + SEED, 1, SEEDS_WITH_RING_FEATURES);
        run("rings", seeds, Situation.ofRingFeatures());
    }

    @Test
    void placement() throws IOException {
        run("placement", from(RunPlan.PLACED_SEEDS_FROM), Situation.ofPlacement());
    }

    @Test
    void placementInSites() throws IOException {
        run(
                "placement-in-sites",
                from(RunPlan.PLACED_STANDBY_SEEDS_FROM),
                Situation.ofPlacementInSites());
    }

    @Test
    void recoveries() throws IOException {
        run("recoveries", from(RunPlan.RECOVERY_SEEDS_FROM), Situation.ofRecoveries());
    }

    @Test
    void lostGroups() throws IOException {
        run("lost-groups", from(RunPlan.LOST_GROUP_SEEDS_FROM), Situation.ofLostGroups());
    }

    private static Seeds from(long first) {
        return new Seeds(BOTH, first + SEED, 1, SEEDS);
    }

    private static void runPlain(String name, EngineKind engine) throws IOException {
        var wanted = Arrays.stream(Situation.values()).filter(its -> its.isWanted(engine)).toList();
        run(name, new Seeds(List.of(engine), SEED, 1, SEEDS), Set.copyOf(wanted));
    }

    private static void run(String name, Seeds seeds, Set<Situation> wanted) throws IOException {
        Slice slice = Slice.chosen();
        Path directory = Files.createDirectories(Path.of("target", "campaigns", name + "-" + SEED));
        List<Path> files =
                IntStream.rangeClosed(1, slice.count())
                        .mapToObj(number -> directory.resolve(number + "-of-" + slice.count()))
                        .toList();
        Files.writeString(files.get(slice.number() - 1), run(seeds, slice).line());
        if (!files.stream().allMatch(Files::exists)) return;

        var sum = new CoverageCounts();
        for (Path file : files) sum.add(CoverageCounts.parse(Files.readString(file)));
        System.out.print(sum.report());
        assertEquals(
                List.of(),
                wanted.stream().filter(each -> sum.of(each) == 0).sorted().toList(),
                "situations never met");
    }

    private static CoverageCounts run(Seeds seeds, Slice slice) {
        int start = slice.start(seeds.count);
        long first = seeds.first + (long) start * seeds.stride;
        int count = slice.end(seeds.count) - start;
        int threads = Runtime.getRuntime().availableProcessors();
        var counts = new CoverageCounts();
        for (EngineKind engine : seeds.engines)
            counts.add(
                    CampaignRunner.runWithoutFailure(engine, first, seeds.stride, count, threads));
        return counts;
    }
}
