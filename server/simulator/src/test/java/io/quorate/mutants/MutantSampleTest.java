package io.quorate.mutants;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeoutException;

/**
 * A few planted bugs in every build, drawn by {@code quorate.seed}. Taken from those that a test
 * found without waiting for its timeout, or few seeds, when all were planted last.
 */
@Tag("slow")
class MutantSampleTest {

    private static final int SAMPLE = 4;

    /** A bug that took more seeds then is left to the campaign. */
    private static final long SEEDS_MAX_THEN = 5;

    private static final MutantRun.Budget EFFORT =
            new MutantRun.Budget(0, 200, Duration.ofMinutes(5));

    @TempDir Path directory;

    @Test
    void someOfThePlantedBugsAreFound() throws Exception {
        List<Mutant> quick = quicklyFound();
        Collections.shuffle(quick, new Random(Long.getLong("quorate.seed", 1)));
        for (Mutant mutant : quick.subList(0, Math.min(SAMPLE, quick.size()))) {
            MutantResult verdict = new MutantRun(mutant, directory, EFFORT).run();
            System.out.println("planted " + mutant.name() + ": " + verdict);
            assertTrue(verdict.isFound(), mutant.name() + " is not found any more");
        }
    }

    private static List<Mutant> quicklyFound() throws IOException {
        var results = new ResultsFile(ResultsFile.RECORDED);
        List<Mutant> quick = new ArrayList<>();
        for (Mutant mutant : Mutant.all()) {
            if (results.result(mutant).filter(MutantSampleTest::isQuick).isPresent()) {
                quick.add(mutant);
            }
        }
        return quick;
    }

    private static boolean isQuick(MutantResult verdict) {
        if (verdict.failure().contains(TimeoutException.class.getName())) return false;
        return verdict.test().isPresent()
                || (verdict.seeds() instanceof MutantResult.Seeds.Needed(long seeds)
                        && seeds <= SEEDS_MAX_THEN);
    }
}
