package io.quorate.cli.move.source;

import static io.quorate.cli.move.source.CsvLayout.columnNames;

import static java.util.Collections.frequency;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;

import io.quorate.cli.move.source.MoveException.Why;
import io.quorate.client.Bytes;

import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads a table with a row for each key, as spreadsheets save it (RFC 4180). */
final class CsvDump {

    static final String DOUBTFUL_HEADER =
            "this may be the header, or data; begin the file with a header that names the columns"
                    + " key and value";

    private static final List<String> KNOWN =
            List.of("key", "key_base64", "value", "value_base64", "ttl_ms");

    /**
     * Matches column names that suggest an expiry, such as "ttl" or "expires". Only the column
     * {@code ttl_ms} is supported. A table with any other such column is refused, because ignoring
     * the column would silently drop the keys' TTLs.
     */
    private static final Pattern EXPIRY =
            Pattern.compile("ttl(?!e)|expir|(?<!re)lease$|time.to.live");

    /**
     * Detects a cell of a tab-separated file that has swallowed the rows after it. The sign is a
     * line break and then a tab within the cell. The cause is a value that happens to begin with a
     * quote character: the parser takes everything up to the next quote as one cell.
     */
    private static final Pattern ROWS_IN_CELL = Pattern.compile("\n[^\t\n]+\t");

    private static final String ONE_BY_ONE = "; import each table by itself";

    private final String name;
    private final CsvLayout layout;
    private final Entry.Sink sink;
    private final List<String> warnings = new ArrayList<>();
    private List<String> columns = List.of("key", "value");
    private boolean isPadded;
    private long line = 1;

    /** Prepares one pass over a table. {@code name} is the file's name in error messages. */
    CsvDump(String name, CsvLayout layout, Entry.Sink sink) {
        this.name = name;
        this.layout = layout;
        this.sink = sink;
    }

    /** Reads the whole table, and sends each key to the sink. Returns warnings for the user. */
    List<String> read(Reader text) throws IOException {
        if (layout.headerLine() == 0) {
            warnings.add("no header names the columns key and value, so line 1 is a pair too");
        }
        try (var table =
                CsvReader.builder()
                        .fieldSeparator(layout.separator())
                        .skipEmptyLines(false)
                        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .trimWhitespacesAroundQuotes(false)
                        .ofCsvRecord(new EmptyLastLine(text))) {
            for (Iterator<CsvRecord> rows = table.iterator(); rows.hasNext(); ) {
                CsvRecord row = rows.next();
                long before = line;
                line = row.getStartingLineNumber();
                if (before < layout.headerLine() && layout.headerLine() < line) {
                    // No row starts on the line that was taken for the header, so that line is
                    // inside a quoted multi-line cell. It might be data rather than a header, so
                    // refuse the file.
                    line = layout.headerLine();
                    throw wrong(DOUBTFUL_HEADER);
                }
                if (row.getFields().stream().allMatch(String::isBlank)) continue;
                if (!rows.hasNext()) throw wrong("a quote is not closed");
                take(row.getFields());
            }
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        } catch (CsvParseException malformed) {
            throw wrong(
                    "the next row has text after a closing quote, a quote that is not closed, or"
                            + " too many characters");
        }
        return warnings;
    }

    private void take(List<String> cells) throws IOException {
        if (line < layout.headerLine()) {
            boolean isSeparatorHint = cells.getFirst().startsWith("sep=");
            if (!isSeparatorHint) warnOnce("the lines above the header are left out");
        } else if (line == layout.headerLine()) {
            header(cells);
        } else if (layout.headerLine() > 0 && CsvLayout.isHeader(columnNames(cells))) {
            if (!columnNames(cells).equals(columns))
                throw wrong("this is another header" + ONE_BY_ONE);
            warnOnce("lines that repeat the header are left out");
        } else if (cells.getFirst().startsWith("\uFEFF")) {
            throw wrong("a byte order mark begins another file" + ONE_BY_ONE);
        } else {
            if (layout.separator() == '\t' && cells.stream().anyMatch(ROWS_IN_CELL.asPredicate())) {
                warnOnce("a cell begins with a quote, and takes in lines that look like rows");
            }
            sink.accept(entry(cells));
        }
    }

    private void header(List<String> cells) {
        columns = columnNames(cells);
        isPadded = cells.stream().skip(1).allMatch(cell -> cell.startsWith(" "));
        for (String column : columns) {
            if (KNOWN.contains(column)) {
                String plain = column.replace("_base64", "");
                int count = frequency(columns, plain) + frequency(columns, plain + "_base64");
                if (count > 1) throw wrong("two columns have the " + plain);
            } else if (EXPIRY.matcher(column).find()) {
                throw wrong(
                        shown(column) + " is unknown; a time to live is ttl_ms, in milliseconds");
            } else if (!column.isEmpty()) {
                warnOnce(shown(column) + " is left out");
            }
        }
    }

    private Entry entry(List<String> cells) {
        for (int i = 0; i < cells.size(); i++) {
            if (cells.get(i).isBlank()) continue;
            if (i >= columns.size() || (i > 0 && columns.get(i).isEmpty())) {
                String advice = "put quotes around a value that has the separator";
                throw wrong("cell " + (i + 1) + " is in no column of the header; " + advice);
            }
        }
        Bytes key = bytes(cells, "key");
        return new Entry(key, Optional.of(bytes(cells, "value")), keyTtl(cells));
    }

    private KeyTtl keyTtl(List<String> cells) {
        int at = columns.indexOf("ttl_ms");
        String millis = at < 0 || at >= cells.size() ? "" : cells.get(at).strip();
        if (millis.isEmpty()) return KeyTtl.ENDLESS;
        // Refuse thousands separators: "30.000" means 30 in one country, and 30000 in another.
        if (!millis.matches("\\d{1,18}(\\.0)?")) {
            throw wrong("ttl_ms is not a whole number of 0 or more, without separators");
        }
        return new KeyTtl.Left(Long.parseLong(millis.replace(".0", "")), "");
    }

    private Bytes bytes(List<String> cells, String column) {
        if (columns.contains(column)) return Bytes.utf8(cell(cells, column));
        try {
            return Bytes.wrap(Base64.getDecoder().decode(cell(cells, column + "_base64").strip()));
        } catch (IllegalArgumentException notBase64) {
            throw wrong(column + "_base64 is not base64");
        }
    }

    private String cell(List<String> cells, String column) {
        int at = columns.indexOf(column);
        if (at >= cells.size()) {
            String advice = "; for another separator, add a header such as key;value";
            throw wrong("the row has no " + column + (layout.headerLine() > 0 ? "" : advice));
        }
        String text = isPadded ? cells.get(at).stripLeading() : cells.get(at);
        if (isPadded && text.startsWith("\"")) throw wrong("remove the space before the quote");
        if (!text.equals(text.strip()) && column.equals("key")) {
            warnOnce("the spaces around keys are stored too");
        }
        return text;
    }

    private void warnOnce(String words) {
        if (warnings.stream().noneMatch(given -> given.endsWith(words))) {
            warnings.add("line " + line + ": " + words);
        }
    }

    private static String shown(String column) {
        return "the column '" + JsonFields.shortened(column) + "'";
    }

    private MoveException wrong(String problem) {
        return new MoveException(Why.NOT_SOUND, name + ", line " + line + ": " + problem);
    }

    /**
     * Appends an empty line to the text, to detect an unclosed quote. Normally the CSV parser
     * returns that empty line as the last row. If the last row is not empty, an unclosed quote has
     * swallowed the line.
     */
    private static final class EmptyLastLine extends FilterReader {

        private final Reader end = new StringReader("\r\n\r\n");

        EmptyLastLine(Reader text) {
            super(text);
        }

        @Override
        public int read(char[] into, int offset, int length) throws IOException {
            int count = in.read(into, offset, length);
            return count >= 0 ? count : end.read(into, offset, length);
        }
    }
}
