package io.quorate.mutants;

import io.quorate.simulation.Slice;
import io.quorate.simulation.TimeBudget;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;

/**
 * Plants every bug, one at a time, and checks whether it is found. System properties:
 *
 * <pre>
 *   mutants.only        only those whose name this expression is found in
 *   mutants.sample      so many of them, drawn by mutants.draw
 *   slice               a {@link Slice} of them
 *   quorate.minutes     a {@link TimeBudget}: as many as fit, in an order drawn by quorate.seed
 *   mutants.seeds       the most seeds for a bug that a test finds; 100 by default
 *   mutants.seedsAlone  the most seeds for one that no test finds; 20,000 by default
 *   mutants.seconds     the most seconds for each finder; 300 by default
 *   mutants.results     the file that a run goes on from; target/mutants/results.tsv
 *   mutants.record      true: writes the results to the tree, and the table to its page
 * </pre>
 */
public final class Mutants {

    private Mutants() {}

    /** Ends with 1 if one was not found. */
    public static void main(String[] args) throws Exception {
        if (!areAllFound()) System.exit(1);
    }

    /** Runs what the properties say, prints the table, and returns whether all were found. */
    static boolean areAllFound() throws IOException, InterruptedException {
        Path directory = Mutant.TREE.resolve("server/simulator/target/mutants");
        String file = System.getProperty("mutants.results");
        var results =
                new ResultsFile(file == null ? directory.resolve("results.tsv") : Path.of(file));
        var effort =
                new MutantRun.Budget(
                        Long.getLong("mutants.seeds", 100),
                        Long.getLong("mutants.seedsAlone", 20_000),
                        Duration.ofSeconds(Long.getLong("mutants.seconds", 300)));
        List<Mutant> all = chosen();
        Slice slice = Slice.chosen();
        List<Mutant> wanted =
                new ArrayList<>(all.subList(slice.start(all.size()), slice.end(all.size())));
        var budget = TimeBudget.start();
        if (budget.isSet())
            Collections.shuffle(wanted, new Random(Long.getLong("quorate.seed", 1)));
        List<Mutant> mutants = new ArrayList<>();
        boolean areAllFound = true;
        for (Mutant mutant : wanted) {
            if (!budget.allowsAnother(wanted.size())) break;
            mutants.add(mutant);
            Optional<MutantResult> known = results.result(mutant).filter(MutantResult::isFound);
            MutantResult verdict =
                    known.isPresent()
                            ? known.get()
                            : new MutantRun(mutant, directory, effort).run();
            if (known.isEmpty()) results.add(mutant, verdict);
            areAllFound &= verdict.isFound();
            System.out.println(mutant.name() + ": " + verdict);
        }
        ResultsTable.of(mutants, results).forEach(System.out::println);
        if (Boolean.getBoolean("mutants.record")) record(mutants, results);
        return areAllFound;
    }

    private static void record(List<Mutant> mutants, ResultsFile results) throws IOException {
        var recorded = new ResultsFile(ResultsFile.RECORDED);
        for (Mutant mutant : mutants) {
            Optional<MutantResult> verdict = results.result(mutant);
            if (verdict.isPresent()) recorded.add(mutant, verdict.get());
        }
        recorded.retainOnly(Mutant.all());
        ResultsTable.document(ResultsTable.of(Mutant.all(), recorded));
    }

    static List<Mutant> chosen() {
        Pattern only = Pattern.compile(System.getProperty("mutants.only", ""));
        List<Mutant> chosen = new ArrayList<>(Mutant.all());
        chosen.removeIf(mutant -> !only.matcher(mutant.name()).find());
        Integer sample = Integer.getInteger("mutants.sample");
        if (sample == null || sample >= chosen.size()) return chosen;
        Collections.shuffle(chosen, new Random(Long.getLong("mutants.draw", 0)));
        return chosen.subList(0, sample);
    }
}
