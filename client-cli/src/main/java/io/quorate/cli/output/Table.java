package io.quorate.cli.output;

import java.util.ArrayList;
import java.util.List;

/** A table of text, as wide as its cells need. It is coloured only on a terminal. */
public final class Table {

    public enum Tone {
        PLAIN(""),
        GOOD("\u001b[32m"),
        BAD("\u001b[31m");

        private final String colour;

        Tone(String colour) {
            this.colour = colour;
        }
    }

    private record Row(Tone tone, List<String> cells) {}

    private static final String RESET_COLOUR = "\u001b[0m";

    private final List<Row> rows = new ArrayList<>();

    public Table(String... titles) {
        row(Tone.PLAIN, titles);
    }

    /** Adds a row without colour. */
    public void row(String... cells) {
        row(Tone.PLAIN, cells);
    }

    /** Adds a row. If it has fewer cells than columns, the last cell spans the rest. */
    public void row(Tone tone, String... cells) {
        rows.add(new Row(tone, new ArrayList<>(List.of(cells))));
    }

    /**
     * Appends a column, with one cell for each row. Do not call this method if the table has a cell
     * that spans several columns.
     */
    public void addColumn(String title, List<String> cells) {
        rows.getFirst().cells().add(title);
        for (int i = 0; i < cells.size(); i++) rows.get(i + 1).cells().add(cells.get(i));
    }

    public void print(Streams streams) throws Streams.BrokenStream {
        int columns = rows.getFirst().cells().size();
        int[] widths = new int[columns];
        for (Row row : rows) {
            for (int i = 0; i < row.cells().size(); i++) {
                boolean spans = i == row.cells().size() - 1 && i < columns - 1;
                if (!spans) widths[i] = Math.max(widths[i], row.cells().get(i).length());
            }
        }
        for (Row row : rows) {
            String line = line(row, widths);
            boolean coloured = streams.colours() && row.tone() != Tone.PLAIN;
            streams.line(coloured ? row.tone().colour + line + RESET_COLOUR : line);
        }
    }

    private static String line(Row row, int[] widths) {
        var line = new StringBuilder();
        for (int i = 0; i < row.cells().size(); i++) {
            String cell = row.cells().get(i);
            line.append(cell);
            if (i < row.cells().size() - 1) line.repeat(' ', widths[i] - cell.length() + 2);
        }
        return line.toString().stripTrailing();
    }
}
