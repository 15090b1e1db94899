package io.quorate.core.engine;

import java.util.List;

/**
 * A range of the log that the journal holds, but that is too large to load at once. The engine
 * reads its entries back when it needs them.
 *
 * @param lastOfTerms the last entry of each term in it, ascending; none if nothing is skipped. The
 *     last one is the last of the range
 * @param memberships the membership entries in the range
 */
public record SkippedEntries(List<LogId> lastOfTerms, List<Entry> memberships) {

    /** Nothing was skipped: all entries that the journal holds were loaded. */
    public static final SkippedEntries NOTHING = new SkippedEntries(List.of(), List.of());
}
