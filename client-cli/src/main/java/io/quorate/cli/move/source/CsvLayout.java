package io.quorate.cli.move.source;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A CSV file's cell separator, and its header's line number (from 1; 0 if there is no header). */
record CsvLayout(char separator, int headerLine) {

    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

    /** Finds the header in a file's first lines. With --format csv or tsv, a header is optional. */
    static Optional<CsvLayout> of(String head, DumpFormat format) {
        List<String> lines = head.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            for (char separator : SEPARATORS) {
                var cells = List.of(lines.get(i).split("[" + separator + "]", -1));
                if (isHeader(columnNames(cells)))
                    return Optional.of(new CsvLayout(separator, i + 1));
            }
        }
        if (format == DumpFormat.TSV) return Optional.of(new CsvLayout('\t', 0));
        return format == DumpFormat.CSV ? Optional.of(new CsvLayout(',', 0)) : Optional.empty();
    }

    /**
     * Whether the detected header might really be a data row in a file without a header. True if a
     * line above the header looks like a key-value pair: it has at least two non-blank cells.
     *
     * <p>Always false if the format is auto-detected, because only {@code --format csv} and {@code
     * --format tsv} allow a file without a header.
     */
    boolean isBelowAPair(String head, DumpFormat format) {
        if (format == DumpFormat.AUTO || headerLine == 0) return false;
        String between = format == DumpFormat.TSV ? "\t" : ",";
        return head.lines()
                .limit(headerLine - 1)
                .map(line -> Arrays.stream(line.split(between)).filter(cell -> !cell.isBlank()))
                .anyMatch(cells -> cells.count() > 1);
    }

    /** Normalizes header cells: lowercase, without quotes, spaces or a byte order mark. */
    static List<String> columnNames(List<String> cells) {
        return cells.stream()
                .map(cell -> cell.replaceAll("^[\"\\h\\uFEFF]+|[\"\\h]+$", ""))
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Whether the {@link #columnNames} of a row are those of a header. */
    static boolean isHeader(List<String> names) {
        return (names.contains("key") || names.contains("key_base64"))
                && (names.contains("value") || names.contains("value_base64"));
    }
}
