package io.quorate.simulation;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/**
 * Runs seeds as the system properties say, without Maven:
 *
 * <pre>
 *   sim.scenario   the name of a {@link Scenario}; sim.firstSeed then counts its runs from 1
 *   sim.seeds      how many; 1,000 if nothing is said
 *   sim.firstSeed  the first of them; 1 if nothing is said
 *   sim.stride     from one seed to the next; 1 if nothing is said
 *   sim.seed       this one alone, told event by event if it fails
 *   sim.engine     raft or paxos; raft if nothing is said
 *   sim.threads    how many run at once; all processors if nothing is said
 *   sim.log        a file for all events of sim.seed
 *   sim.results    a file to which the counts are added as one line
 *   sim.hashes     a file for the hash of each run
 * </pre>
 *
 * Lines of {@code sim.results} from several campaigns, given as arguments, are added up.
 */
public final class SimulationMain {

    /** A campaign of so many seeds must meet every wanted situation. */
    private static final int SEEDS_FOR_EVERY_SITUATION = 500;

    private SimulationMain() {}

    /** Exits with 1 if a seed failed or a situation was not met. */
    public static void main(String[] files) throws IOException {
        if (files.length > 0) {
            var sum = new CoverageCounts();
            for (String file : files) {
                for (String line : Files.readAllLines(Path.of(file)))
                    sum.add(CoverageCounts.parse(line));
            }
            System.out.print(sum.report());
        } else if (!isGood()) {
            System.exit(1);
        }
    }

    /** Runs what the properties say. Answers whether all was well. */
    static boolean isGood() throws IOException {
        Optional<Scenario> scenario =
                Optional.ofNullable(System.getProperty("sim.scenario")).map(Scenario::named);
        String word =
                System.getProperty(
                        "sim.engine", scenario.orElse(Scenario.RAFT).engines().getFirst().word());
        EngineKind engine =
                EngineKind.named(word)
                        .orElseThrow(() -> new IllegalArgumentException("no engine " + word));
        Long seed = Long.getLong("sim.seed");
        return seed == null ? runMany(engine, scenario) : runOne(engine, seed);
    }

    private static boolean runOne(EngineKind engine, long seed) throws IOException {
        Optional<String> failure =
                SeedReplay.of(
                        engine,
                        seed,
                        Optional.ofNullable(System.getProperty("sim.log")).map(Path::of));
        System.out.println(failure.orElse("seed " + seed + ": nothing is wrong"));
        return failure.isEmpty();
    }

    private static boolean runMany(EngineKind engine, Optional<Scenario> scenario)
            throws IOException {
        long first = scenario.orElse(Scenario.RAFT).seed(Long.getLong("sim.firstSeed", 1));
        int seeds = Integer.getInteger("sim.seeds", 1_000);
        int stride = Integer.getInteger("sim.stride", scenario.orElse(Scenario.RAFT).stride());
        int processors = Runtime.getRuntime().availableProcessors();
        int threads = Integer.getInteger("sim.threads", processors);
        long began = System.nanoTime();
        CampaignRunner.Result result = CampaignRunner.run(engine, first, stride, seeds, threads);
        long seconds = (System.nanoTime() - began) / 1_000_000_000;
        System.out.printf(
                "seeds %d to %d in %d s%n", first, first + (seeds - 1L) * stride, seconds);
        System.out.print(result.counts().report());
        write(result);
        for (SeedFailure failed : result.failures()) {
            System.out.println(failed.getMessage());
            System.out.println("  replay it with: " + SeedReplay.command(engine, failed.seed()));
        }
        if (!result.failures().isEmpty()) {
            long firstFailed = result.failures().getFirst().seed();
            System.out.print(
                    SeedReplay.of(engine, firstFailed, Optional.empty())
                            .orElse("it does not repeat"));
        }
        List<Situation> missed =
                scenario.map(named -> named.missedBy(result.counts()))
                        .orElseGet(() -> result.counts().missed(engine));
        if (!missed.isEmpty()) System.out.println("never met: " + missed);
        // Some situations of a scenario need both engines, or thousands of seeds.
        boolean metAll =
                seeds < SEEDS_FOR_EVERY_SITUATION
                        || stride != 1
                        || scenario.isPresent()
                        || missed.isEmpty();
        return result.failures().isEmpty() && metAll;
    }

    private static void write(CampaignRunner.Result result) throws IOException {
        System.out.println("counts: " + result.counts().line());
        String results = System.getProperty("sim.results");
        if (results != null) {
            Files.writeString(
                    Path.of(results),
                    result.counts().line() + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
        String hashes = System.getProperty("sim.hashes");
        if (hashes != null) {
            Files.writeString(Path.of(hashes), CampaignRunner.text(result.hashes()));
        }
    }
}
