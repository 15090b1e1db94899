package io.quorate.cli.move.source;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;

/**
 * Detects a truncated or edited export by its "begin" line and its "end" line, which has the number
 * of keys. A dump may hold several exports.
 */
public final class ExportMarkers {

    public static final int FORMAT = 1;

    /** The JSON field that marks an export line whose key has a further value on the next line. */
    public static final String MORE_VALUES = "more_values";

    private static final String ON_PURPOSE =
            "; to import it as it is, remove the lines that have the field 'export'";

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

    void countKey() {
        keys++;
    }

    /**
     * A name for a lease that is unique in the dump: the number of the current export, and the
     * lease's id. Two exports in one dump may use the same id for different leases.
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
