package io.quorate.mutants;

import io.quorate.mutants.MutantResult.Seeds;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/**
 * One mutant's run: its files are written to a scratch directory with the bug in them, compiled on
 * top of the classes of this build, and put before these on the class path of a process that runs
 * the finder.
 */
final class MutantRun {

    /**
     * How long to search.
     *
     * @param seeds at most so many if a test has found the bug already; 0 leaves the simulator out
     * @param seedsAlone at most so many if none has
     * @param timeout the timeout of each finder
     */
    record Budget(long seeds, long seedsAlone, Duration timeout) {}

    private static final String CLASS_PATH = TestClasses.classPath();
    private static final String SIMULATION_CLASS = "io.quorate.simulation.SimulationMain";
    private static final Pattern SEED_FAILED = Pattern.compile("(\\d+) .*");
    private static final int LINE_MAX = 160;

    /** Whether each seed passes without a mutant. */
    private static final Map<Long, Boolean> PASSES_WITHOUT_MUTANT = new TreeMap<>();

    private final Mutant mutant;
    private final Path scratch;
    private final Budget budget;
    private String failure = "nothing";

    MutantRun(Mutant mutant, Path directory, Budget budget) {
        this.mutant = mutant;
        this.scratch = directory.resolve(mutant.name());
        this.budget = budget;
    }

    /** The tests that are named for it come first, since they are the cheapest. */
    MutantResult run() throws IOException, InterruptedException {
        compile();
        Optional<String> test = tests();
        long seeds = test.isPresent() ? budget.seeds() : budget.seedsAlone();
        boolean isSimulated = mutant.finders().contains(Mutant.SIMULATION) && seeds > 0;
        Seeds needed = isSimulated ? simulation(seeds) : new Seeds.NotTried();
        return new MutantResult(
                test,
                needed,
                failure.length() > LINE_MAX ? failure.substring(0, LINE_MAX) : failure);
    }

    /** Runs a program with the bug, and returns the rest of its first line with this marker. */
    Optional<String> firstLine(String marker, List<String> arguments)
            throws IOException, InterruptedException {
        compile();
        return FinderProcess.firstLine(
                marker,
                budget.timeout(),
                Path.of("").toAbsolutePath(),
                mutatedClassPath(),
                arguments);
    }

    private String mutatedClassPath() {
        return classes() + File.pathSeparator + CLASS_PATH;
    }

    private Path classes() {
        return scratch.resolve("classes");
    }

    private void compile() throws IOException {
        // An earlier form of the patch may have left classes of other files.
        try (Stream<Path> stale = Files.walk(Files.createDirectories(classes()))) {
            for (Path file : stale.filter(Files::isRegularFile).toList()) Files.delete(file);
        }
        List<String> arguments = new ArrayList<>();
        arguments.addAll(List.of("-nowarn", "-proc:none", "-d", classes().toString()));
        arguments.addAll(List.of("-cp", CLASS_PATH));
        for (String file : mutant.patch().hunks().keySet()) {
            Path copy = scratch.resolve(file);
            Files.createDirectories(copy.getParent());
            Files.writeString(copy, mutant.mutated(file));
            arguments.add(copy.toString());
        }
        int result =
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, arguments.toArray(String[]::new));
        if (result != 0) throw new IllegalStateException(mutant.name() + " does not compile");
    }

    /** The first test that fails. */
    private Optional<String> tests() throws IOException, InterruptedException {
        for (String name : mutant.tests()) {
            TestClasses.TestClass test = TestClasses.find(name);
            Optional<String> line =
                    FinderProcess.firstLine(
                            TestRunner.FOUND,
                            budget.timeout(),
                            test.module(),
                            mutatedClassPath(),
                            List.of(TestRunner.class.getName(), test.name()));
            if (line.isEmpty()) continue;
            String[] testAndWhy = line.get().split(": ", 2);
            failure = testAndWhy[1];
            return Optional.of(testAndWhy[0]);
        }
        return Optional.empty();
    }

    /** A seed that fails without the mutant too proves nothing. */
    private Seeds simulation(long seeds) throws IOException, InterruptedException {
        long first = 1;
        while (first <= seeds) {
            Optional<String> failed = simulation(first, seeds - first + 1, mutatedClassPath());
            if (failed.isEmpty()) break;
            long seed = seedOf(failed.get());
            if (passesWithoutMutant(seed)) {
                if (failure.equals("nothing")) failure = "seed " + failed.get();
                return new Seeds.Needed(seed);
            }
            System.out.println("seed " + seed + " fails without " + mutant.name() + " too");
            first = seed + 1;
        }
        return new Seeds.MoreThan(seeds);
    }

    private static long seedOf(String line) {
        Matcher matcher = SEED_FAILED.matcher(line);
        if (!matcher.matches()) throw new IllegalStateException("no seed in: " + line);
        return Long.parseLong(matcher.group(1));
    }

    private boolean passesWithoutMutant(long seed) throws IOException, InterruptedException {
        Boolean known = PASSES_WITHOUT_MUTANT.get(seed);
        if (known != null) return known;
        boolean passes = simulation(seed, 1, CLASS_PATH).isEmpty();
        PASSES_WITHOUT_MUTANT.put(seed, passes);
        return passes;
    }

    private Optional<String> simulation(long first, long count, String classPath)
            throws IOException, InterruptedException {
        List<String> arguments =
                List.of(
                        "-Dsim.seeds=" + count,
                        "-Dsim.firstSeed=" + first,
                        "-Dsim.threads=1",
                        SIMULATION_CLASS);
        return FinderProcess.firstLine(
                "seed ", budget.timeout(), Mutant.TREE, classPath, arguments);
    }
}
