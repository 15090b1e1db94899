package io.quorate.mutants;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The results of mutants, one line each, so that an interrupted run can resume. The result of a
 * patch that has changed since is ignored.
 */
final class ResultsFile {

    /** The results of the last full run. */
    static final Path RECORDED =
            Mutant.TREE.resolve("server/simulator/src/test/mutants/results.tsv");

    private final Path file;
    private final Map<String, String> lines = new TreeMap<>();

    ResultsFile(Path file) throws IOException {
        this.file = file;
        if (!Files.exists(file)) return;
        for (String line : Files.readAllLines(file)) lines.put(line.split("\t", 2)[0], line);
    }

    /** Covers the changed lines, but neither their context nor the names of their files. */
    private static String checksum(Mutant mutant) {
        var crc = new CRC32C();
        mutant.text()
                .lines()
                .filter(line -> line.startsWith("+") || line.startsWith("-"))
                .filter(line -> !line.startsWith("+++ b/") && !line.startsWith("--- a/"))
                .forEach(line -> crc.update(line.getBytes(StandardCharsets.UTF_8)));
        return Long.toHexString(crc.getValue());
    }

    /** The result of this version of the mutant; empty if it was not run. */
    Optional<MutantResult> result(Mutant mutant) {
        String start = mutant.name() + "\t" + checksum(mutant) + "\t";
        return Optional.ofNullable(lines.get(mutant.name()))
                .filter(line -> line.startsWith(start))
                .map(line -> MutantResult.parse(line.substring(start.length())));
    }

    void add(Mutant mutant, MutantResult result) throws IOException {
        String line = mutant.name() + "\t" + checksum(mutant) + "\t" + result.line();
        lines.put(mutant.name(), line);
        write();
    }

    /** Keeps only the results of the current versions of these mutants. */
    void retainOnly(List<Mutant> mutants) throws IOException {
        var kept = new TreeMap<String, String>();
        for (Mutant mutant : mutants) {
            if (result(mutant).isPresent()) kept.put(mutant.name(), lines.get(mutant.name()));
        }
        lines.clear();
        lines.putAll(kept);
        write();
    }

    private void write() throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(file, lines.values());
    }
}
