package io.quorate.core.engine;

import java.util.List;

/**
 * A range of log entries that the journal holds, but that is too large to load at once. The engine
 * reads these entries from the journal when it needs them.
 *
 * @param lastOfTerms the last entry of each term in the range, ascending; empty if nothing is
 *     skipped. The list ends with the range's last entry
 * @param memberships the membership entries in the range
 */
public record SkippedEntries(List<LogId> lastOfTerms, List<Entry> memberships) {

    /** Nothing was skipped: all entries that the journal holds were loaded. */
    public static final SkippedEntries NOTHING = new SkippedEntries(List.of(), List.of());
}
