package io.quorate.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The planted bugs keep up with the source. */
class PatchesTest {

    private static final int MUTANTS_MIN = 60;

    /** A patch that does not apply any more is made anew from the source as it is now. */
    @Test
    void everyPatchApplies() {
        List<String> unfit = new ArrayList<>();
        for (Mutant mutant : Mutant.all()) {
            for (String file : mutant.patch().hunks().keySet()) {
                try {
                    mutant.mutated(file);
                } catch (IllegalArgumentException e) {
                    unfit.add(mutant.name() + ": " + e.getMessage());
                }
            }
        }
        assertEquals(List.of(), unfit);
    }

    @Test
    void thereAreManyAndEachIsDocumented() {
        List<Mutant> all = Mutant.all();
        assertTrue(all.size() >= MUTANTS_MIN, "only " + all.size());
        for (Mutant mutant : all) {
            assertFalse(mutant.bug().isBlank(), mutant.name());
            assertFalse(mutant.source().isBlank(), mutant.name());
            assertFalse(mutant.finders().isEmpty(), mutant.name());
            assertFalse(mutant.patch().hunks().isEmpty(), mutant.name());
        }
    }

    @Test
    void onlyProductionCodeIsMutated() {
        for (Mutant mutant : Mutant.all()) {
            for (String file : mutant.patch().hunks().keySet()) {
                assertTrue(file.contains("/src/main/java/"), mutant.name() + ": " + file);
            }
        }
    }

    /** A new or changed bug must be planted, and its result recorded. */
    @Test
    void eachIsKnownToBeFound() throws IOException {
        var recorded = new ResultsFile(ResultsFile.RECORDED);
        List<String> unknown = new ArrayList<>();
        for (Mutant mutant : Mutant.all()) {
            if (recorded.result(mutant).filter(MutantResult::isFound).isEmpty()) {
                unknown.add(mutant.name());
            }
        }
        assertEquals(List.of(), unknown);
    }

    @Test
    void theDocumentationShowsWhatIsRecorded() throws IOException {
        var recorded = new ResultsFile(ResultsFile.RECORDED);
        assertEquals(ResultsTable.of(Mutant.all(), recorded), ResultsTable.documented());
    }

    static Stream<String> namedTests() {
        return Mutant.all().stream().flatMap(mutant -> mutant.tests().stream()).distinct().sorted();
    }

    @ParameterizedTest
    @MethodSource("namedTests")
    void theTestsThatAreToFindThemExist(String test) throws IOException {
        assertTrue(TestClasses.find(test).name().endsWith(test.replace('/', '.')));
    }

    private static Patch patch() {
        return Patch.parse(
                List.of("--- a/f", "+++ b/f", "@@ -1,3 +1,3 @@", " one", "-two", "+TWO", " three"));
    }

    @Test
    void aHunkIsFoundAtAnyLine() {
        List<String> source = List.of("zero", "one", "two", "three", "four");
        assertEquals(List.of("zero", "one", "TWO", "three", "four"), patch().apply("f", source));
    }

    @Test
    void aHunkWhoseLinesAreGoneOrAmbiguousDoesNotApply() {
        List<String> gone = List.of("one", "2", "three");
        assertThrows(IllegalArgumentException.class, () -> patch().apply("f", gone));
        List<String> twice = List.of("one", "two", "three", "one", "two", "three");
        assertThrows(IllegalArgumentException.class, () -> patch().apply("f", twice));
    }
}
