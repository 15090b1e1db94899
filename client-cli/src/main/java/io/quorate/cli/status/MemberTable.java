package io.quorate.cli.status;

import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.cli.status.MemberStatuses.Row;
import io.quorate.client.MemberStatus;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The table of members in {@code kvctl status} and {@code kvctl top}. Its first columns are id,
 * role and term, and its last is the version. The row of a member that is down shows the member's
 * address, followed by the error.
 */
final class MemberTable {

    private static final String ADDRESS = "ADDRESS";

    private final MemberStatuses cluster;
    private final Map<String, BiFunction<Row, MemberStatus, Object>> columns =
            new LinkedHashMap<>();

    MemberTable(MemberStatuses cluster) {
        this.cluster = cluster;
        column("ID", (row, _) -> id(row));
        column("ROLE", (_, status) -> Text.lowerCase(status.role()));
        column(cluster.termLabel().toUpperCase(Locale.ROOT), (_, status) -> status.header().term());
    }

    /** Adds a column. The function gives the cell of each member that answered. */
    MemberTable column(String title, BiFunction<Row, MemberStatus, Object> cell) {
        columns.put(title, cell);
        return this;
    }

    /** Adds the commit index, the applied index and the lag. */
    MemberTable progress() {
        return column("COMMIT", (_, status) -> status.commitIndex())
                .column("APPLIED", (_, status) -> status.appliedIndex())
                .column("LAG", (_, status) -> cluster.lag(status));
    }

    /**
     * Adds the address column. Always call this before {@link #build}, which uses the column's
     * position to lay out the rows of members that are down.
     */
    MemberTable address() {
        return column(ADDRESS, (row, _) -> row.address());
    }

    Table build() {
        column("VERSION", (_, status) -> status.version());
        var table = new Table(columns.keySet().toArray(String[]::new));
        for (Row row : cluster.rows()) {
            Optional<MemberStatus> status = row.status();
            if (status.isPresent()) table.row(tone(status.get()), cells(row, status.get()));
            else table.row(Table.Tone.BAD, cellsIfDown(row));
        }
        return table;
    }

    private String[] cells(Row row, MemberStatus status) {
        return columns.values().stream()
                .map(cell -> cell.apply(row, status).toString())
                .toArray(String[]::new);
    }

    private String[] cellsIfDown(Row row) {
        var cells = new ArrayList<>(List.of(id(row), "down"));
        int address = List.copyOf(columns.keySet()).indexOf(ADDRESS);
        while (cells.size() < address) cells.add("");
        cells.add(row.address());
        cells.add(row.problem());
        return cells.toArray(String[]::new);
    }

    private String id(Row row) {
        return cluster.nameOf(row).orElse("?");
    }

    private static Table.Tone tone(MemberStatus status) {
        return switch (status.role()) {
            case LEADER -> Table.Tone.GOOD;
            case MENDING -> Table.Tone.BAD;
            case FOLLOWER, CANDIDATE, LEARNER, OUTSIDER, OTHER -> Table.Tone.PLAIN;
        };
    }
}
