package io.quorate.deploy.disaster;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.simulation.TimeBudget;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Runs seeds side by side, goes on after failures, and sums up. Thread-safe. */
final class DisasterCampaign {

    /** How the line begins that reports a broken condition. The seed follows. */
    static final String VIOLATED = "violated by seed ";

    /** A seed waits for elections and timeouts about half of its time. */
    private static final int PARALLELISM = Integer.getInteger("disaster.parallelism", 3);

    private static final String HOME = "quorate.home";

    private static final String REPEAT = "mvn verify -Dtest=DisasterIT -Ddisaster.list=";

    /** The failed seeds, by the rule that they broke. */
    private final SortedMap<String, List<Long>> failures = new TreeMap<>();

    /** How many seeds have met each situation, and have passed. */
    private final SortedMap<String, Integer> situations = new TreeMap<>();

    private int passed;

    /**
     * Runs the seeds of the arguments. {@link PlantedDisastersIT} starts this with a planted bug.
     */
    public static void main(String[] seeds) {
        new DisasterCampaign().run(Stream.of(seeds).map(Long::valueOf).toList());
    }

    void run(List<Long> seeds) {
        EmbeddedNodes.Switch.turnOn();
        // kvctl finds the kvd that checks a backup by this property, which its launcher would set.
        System.setProperty(HOME, Distribution.home().toString());
        long begunNanos = System.nanoTime();
        Duration cpuBefore = cpu();
        List<Future<?>> runs = new ArrayList<>();
        var budget = TimeBudget.start();
        try (ExecutorService threads = Executors.newFixedThreadPool(PARALLELISM)) {
            for (long seed : seeds)
                runs.add(
                        threads.submit(
                                () -> budget.allowsAnother(seeds.size()) ? run(seed) : null));
        }
        System.clearProperty(HOME);
        runs.forEach(Future::resultNow);
        System.out.printf(
                "%d of %d seeds passed, in %.0f s and %d s of processor time%n"
                        + "failed: %s%nmet: %s%n",
                passed,
                passed + failures.values().stream().mapToInt(List::size).sum(),
                (System.nanoTime() - begunNanos) / 1e9,
                cpu().minus(cpuBefore).toSeconds(),
                failures,
                situations);
    }

    int passed() {
        return passed;
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** Writes the seed's story beside its logs, and prints it too if the seed fails. */
    private Void run(long seed) throws IOException {
        var story = new Story();
        long begunNanos = System.nanoTime();
        Optional<Throwable> failure = Optional.empty();
        try {
            DisasterRun.run(Disaster.of(seed), story);
        } catch (AssertionError | RuntimeException | IOException failed) {
            failure = Optional.of(failed);
            story.add("%s", failed instanceof Violation ? failed.getMessage() : trace(failed));
        }
        Files.writeString(Fleet.directoryOf(seed).resolve("story.log"), story + "\n");
        report(seed, story, failure, (System.nanoTime() - begunNanos) / 1e9);
        return null;
    }

    private static String trace(Throwable failed) {
        var text = new StringWriter();
        failed.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    private synchronized void report(
            long seed, Story story, Optional<Throwable> failure, double seconds) {
        if (failure.isEmpty()) {
            passed++;
            story.situations().forEach(situation -> situations.merge(situation, 1, Integer::sum));
            System.out.printf("seed %d passed in %.0f s%n", seed, seconds);
            return;
        }
        String cause = failure.get() instanceof Violation its ? its.rule.name() : "NO_VERDICT";
        failures.computeIfAbsent(cause, _ -> new ArrayList<>()).add(seed);
        String facts = String.valueOf(failure.get().getMessage()).lines().findFirst().orElse("");
        System.out.printf(
                "%s%d: %s%n%s%nlogs: %s%nrepeat: %s%d%n",
                failure.get() instanceof Violation ? VIOLATED : "no verdict on seed ",
                seed,
                facts,
                story,
                Fleet.directoryOf(seed),
                REPEAT,
                seed);
    }

    synchronized Map<String, List<Long>> failures() {
        return new TreeMap<>(failures);
    }

    /** Those of the situations that no seed that passed has met. */
    synchronized List<String> unmet(List<String> wanted) {
        return wanted.stream().filter(situation -> !situations.containsKey(situation)).toList();
    }
}
