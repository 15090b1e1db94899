package io.quorate.cli.move.source;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Detects a truncated or edited export. Each export has a "begin" line, and an "end" line with the
 * number of keys. A dump file may hold several exports.
 */
public final class ExportMarkers {

    public static final int FORMAT = 1;

    /**
     * The JSON field that links the export lines of a key with several values. The field is true if
     * the next line holds another value of the same key.
     */
    public static final String MORE_VALUES = "more_values";

    /**
     * The JSON field that holds the keyspace's number of partitions. It appears in an export's
     * first ("begin") line. If only one partition was exported, the field {@link #PARTITION} holds
     * that partition's index.
     */
    public static final String PARTITIONS = "partitions";

    public static final String PARTITION = "partition";

    private static final String ON_PURPOSE =
            "; to import it as it is, remove the lines that have the field 'export'";

    /**
     * Identifies a partitioned keyspace. Used to track which of the keyspace's partitions are in
     * the dump, when the partitions were exported one by one.
     */
    private record Partitioned(String cluster, String name, long id, long partitions) {}

    private final Map<Partitioned, SortedSet<Long>> partitionsHeld = new LinkedHashMap<>();
    private long exports;
    private long keys;
    private boolean isOpen;

    /** Handles the "begin" or "end" line of an export. */
    void mark(JsonParser json, JsonFields line) throws JsonParseException {
        switch (line.text("export")) {
            case "begin" -> {
                checkEnded(json);
                if (line.count("format") != FORMAT) {
                    throw line.error("this export needs a newer kvctl");
                }
                if (line.has(PARTITION)) notePartition(line);
                exports++;
                isOpen = true;
            }
            case "end" -> {
                long written = line.count("keys");
                if (written != keys) {
                    String counts = "the export had " + written + " keys, and now has " + keys;
                    throw line.error(counts + ON_PURPOSE);
                }
                isOpen = false;
            }
            default -> throw line.error("the field 'export' is neither 'begin' nor 'end'");
        }
        keys = 0;
    }

    private void notePartition(JsonFields line) throws JsonParseException {
        var keyspace =
                new Partitioned(
                        line.text("cluster_id"),
                        line.text("keyspace"),
                        line.count("keyspace_id"),
                        line.count(PARTITIONS));
        partitionsHeld.computeIfAbsent(keyspace, _ -> new TreeSet<>()).add(line.count(PARTITION));
    }

    /** A warning for each partitioned keyspace that has partitions missing from the dump. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        partitionsHeld.forEach((keyspace, held) -> {
            if (held.size() < keyspace.partitions)
                warnings.add(
                        ("the dump has only the partitions %s of the %s of the"
                                        + " keyspace %s: import the others too")
                                .formatted(
                                        held,
                                        keyspace.partitions,
                                        keyspace.name.replaceAll("\\p{Cc}", "?")));
        });
        return warnings;
    }

    void countKey() {
        keys++;
    }

    /**
     * Returns a lease name that is unique within the dump file. The name combines the number of the
     * current export with the lease's id, because two exports in one file can use the same id for
     * different leases.
     */
    String leaseName(String id) {
        return id.isEmpty() ? id : exports + "/" + id;
    }

    void checkEnded(JsonParser json) throws JsonParseException {
        if (!isOpen) return;
        throw new JsonParseException(
                json, "the export is cut off before its last line" + ON_PURPOSE);
    }
}
