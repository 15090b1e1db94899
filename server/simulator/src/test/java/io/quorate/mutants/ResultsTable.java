package io.quorate.mutants;

import io.quorate.mutants.MutantResult.Seeds;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The table of planted bugs beside their patches: which test and which seed finds each. */
final class ResultsTable {

    private static final Path PAGE =
            Mutant.TREE.resolve("server/simulator/src/test/mutants/README.md");
    private static final String HEAD =
            "| planted bug | test that fails | first simulator seed that fails |";

    private ResultsTable() {}

    /** The table in Markdown, with one line for each bug. */
    static List<String> of(List<Mutant> mutants, ResultsFile results) {
        List<String> table = new ArrayList<>(List.of(HEAD, "|---|---|---|"));
        for (Mutant mutant : mutants) table.add(row(mutant, results.result(mutant)));
        return table;
    }

    private static String row(Mutant mutant, Optional<MutantResult> result) {
        String test =
                result.flatMap(MutantResult::test).map(name -> "`" + name + "`").orElse("none");
        String seeds = result.map(MutantResult::seeds).map(ResultsTable::words).orElse("not run");
        boolean isMissed = result.isPresent() && !result.get().isFound();
        return "| [`%s`](%s.patch) | %s | %s |"
                .formatted(mutant.name(), mutant.name(), isMissed ? "**not found**" : test, seeds);
    }

    private static String words(Seeds seeds) {
        return switch (seeds) {
            case Seeds.NotTried() -> "not simulated";
            case Seeds.Needed(long needed) -> Long.toString(needed);
            case Seeds.MoreThan(long tried) -> "more than " + tried;
        };
    }

    /** The table as the page has it now. */
    static List<String> documented() throws IOException {
        List<String> page = Files.readAllLines(PAGE);
        return page.subList(page.indexOf(HEAD), end(page));
    }

    /** Replaces the table on the page. */
    static void document(List<String> table) throws IOException {
        List<String> page = new ArrayList<>(Files.readAllLines(PAGE));
        List<String> place = page.subList(page.indexOf(HEAD), end(page));
        place.clear();
        place.addAll(table);
        Files.write(PAGE, page);
    }

    private static int end(List<String> page) {
        int end = page.indexOf(HEAD);
        if (end < 0) throw new IllegalStateException(PAGE + " has no table of planted bugs");
        while (end < page.size() && page.get(end).startsWith("|")) end++;
        return end;
    }
}
