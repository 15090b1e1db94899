package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs many seeds on several threads. Runs share nothing, so the number of threads affects only the
 * duration.
 */
final class CampaignRunner {

    /** A campaign with so many failures is broken as a whole, and need not go on. */
    static final int FAILURES_MAX = 20;

    /** How often a long campaign says how far it is, in seeds. */
    private static final long PROGRESS_SEEDS = 1_000;

    /**
     * What came of it.
     *
     * @param hashes of each seed's run, in order; 0 for one that failed or was not run
     */
    record Result(CoverageCounts counts, List<SeedFailure> failures, List<Long> hashes) {

        /** Each failure, with the command that repeats it. */
        List<String> describeFailures(EngineKind engine) {
            return failures.stream()
                    .map(failed ->
                            failed.getMessage() + "; " + SeedReplay.command(engine, failed.seed()))
                    .toList();
        }
    }

    private final EngineKind engine;
    private final long firstSeed;
    private final int stride;
    private final AtomicLong next = new AtomicLong();
    private final long[] hashes;
    private final CoverageCounts counts = new CoverageCounts();
    private final List<SeedFailure> failures = new ArrayList<>();

    private CampaignRunner(EngineKind engine, long firstSeed, int stride, int seeds) {
        this.stride = stride;
        this.engine = engine;
        this.firstSeed = firstSeed;
        hashes = new long[seeds];
    }

    /** Runs so many seeds from a first one on. */
    static Result run(EngineKind engine, long firstSeed, int seeds, int threads) {
        return run(engine, firstSeed, 1, seeds, threads);
    }

    /** Runs seeds, and demands that none fails. */
    static CoverageCounts runWithoutFailure(
            EngineKind engine, long first, int stride, int seeds, int threads) {
        Result result = run(engine, first, stride, seeds, threads);
        assertEquals(List.of(), result.describeFailures(engine));
        return result.counts();
    }

    /**
     * Runs a scenario under each of its engines, from the run with the number {@code first} on.
     * Adds what the runs meet to {@code counts}, and returns the descriptions of their failures.
     */
    static List<String> run(Scenario scenario, long first, int runs, CoverageCounts counts) {
        int threads = Runtime.getRuntime().availableProcessors();
        List<String> failures = new ArrayList<>();
        for (EngineKind engine : scenario.engines()) {
            Result result = run(engine, scenario.seed(first), scenario.stride(), runs, threads);
            counts.add(result.counts());
            failures.addAll(result.describeFailures(engine));
        }
        return failures;
    }

    /** Runs seeds under each engine, and demands that they meet some situations. */
    static void meetAll(Set<Situation> situations, long first, int stride, int seeds, int threads) {
        var counts = new CoverageCounts();
        for (EngineKind engine : EngineKind.values())
            counts.add(runWithoutFailure(engine, first, stride, seeds, threads));
        situations.forEach(each -> System.out.println(each + ": " + counts.of(each)));
        assertEquals(
                List.of(),
                situations.stream().filter(each -> counts.of(each) == 0).toList(),
                "situations never met");
    }

    /** The same for seeds that lie a stride apart. */
    static Result run(EngineKind engine, long firstSeed, int stride, int seeds, int threads) {
        var campaign = new CampaignRunner(engine, firstSeed, stride, seeds);
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            workers.add(Thread.ofPlatform().name("simulation-" + i).start(campaign::work));
        }
        boolean interrupted = false;
        for (Thread worker : workers) interrupted |= join(worker);
        if (interrupted) Thread.currentThread().interrupt();
        List<Long> hashes = Arrays.stream(campaign.hashes).boxed().toList();
        return new Result(campaign.counts, List.copyOf(campaign.failures), hashes);
    }

    private static boolean join(Thread worker) {
        boolean interrupted = false;
        while (worker.isAlive()) {
            try {
                worker.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        return interrupted;
    }

    private void work() {
        for (long i = next.getAndIncrement(); i < hashes.length; i = next.getAndIncrement()) {
            var its = new CoverageCounts();
            long hash = 0;
            try {
                hash = Simulation.run(engine, firstSeed + i * stride, its);
            } catch (SeedFailure failed) {
                if (!goesOnAfter(failed)) return;
            }
            ended(i, hash, its);
        }
    }

    private synchronized boolean goesOnAfter(SeedFailure failed) {
        failures.add(failed);
        System.out.println(failed.getMessage());
        if (failures.size() < FAILURES_MAX) return true;
        next.set(hashes.length);
        return false;
    }

    private synchronized void ended(long index, long hash, CoverageCounts its) {
        hashes[(int) index] = hash;
        counts.add(its);
        if (counts.seeds() % PROGRESS_SEEDS == 0) {
            System.out.printf(
                    "%d of %d seeds, %d failures%n",
                    counts.seeds(), hashes.length, failures.size());
        }
    }

    /** The hashes as one text, for comparison between processes. */
    static String text(List<Long> hashes) {
        var text = new StringBuilder();
        hashes.forEach(hash -> text.append(Long.toHexString(hash)).append('\n'));
        return text.toString();
    }
}
