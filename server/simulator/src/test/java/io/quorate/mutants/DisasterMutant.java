package io.quorate.mutants;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A planted bug that names seeds of the disaster campaign. That campaign is in {@code deploy/it},
 * and runs these bugs with its own class path.
 */
public final class DisasterMutant {

    private static final MutantRun.Budget BUDGET =
            new MutantRun.Budget(0, 0, Duration.ofSeconds(Long.getLong("mutants.seconds", 900)));

    private final Mutant mutant;

    private DisasterMutant(Mutant mutant) {
        this.mutant = mutant;
    }

    /** All of them, or those that {@code -Dmutants.only} chooses. */
    public static List<DisasterMutant> chosen() {
        return Mutants.chosen().stream()
                .filter(mutant -> !mutant.disasterSeeds().isEmpty())
                .map(DisasterMutant::new)
                .toList();
    }

    /**
     * Runs a program with the bug, and gives it the seeds as its arguments.
     *
     * @param program the options of the virtual machine, and the class
     * @return the rest of the program's first line that begins with the marker, if it has one
     */
    public Optional<String> firstLine(String marker, List<String> program)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(program);
        arguments.addAll(mutant.disasterSeeds());
        return new MutantRun(mutant, Mutant.TREE.resolve("server/simulator/target/mutants"), BUDGET)
                .firstLine(marker, arguments);
    }

    @Override
    public String toString() {
        return mutant.name();
    }
}
