package io.quorate.core.engine;

import java.util.List;

/**
 * A record that an engine writes to the journal (the write-ahead log), so that it survives a crash.
 */
public sealed interface JournalRecord {

    /** The hard state (term and vote, or promised ballot), which replaces the previous one. */
    record Promised(HardState hardState) implements JournalRecord {}

    /**
     * Entries, each of which replaces any earlier entry at its index. They need not be contiguous
     * with the existing entries, nor with each other.
     */
    record Written(List<Entry> entries) implements JournalRecord {}

    /**
     * Removes every entry from an index on. An engine never removes a committed entry.
     *
     * @param from the first index to remove
     */
    record Truncated(long from) implements JournalRecord {}

    /**
     * Restarts the log after a base entry. The state machine durably contains everything up to the
     * base, and all entries above the base are removed.
     *
     * @param base the last entry that the state machine has durably applied
     */
    record Rebased(LogId base) implements JournalRecord {}

    /**
     * The entries between two indexes, both included, were accepted in a later round than that of
     * their ids. This holds for each until it is written again.
     */
    record Reaccepted(long first, long last, long round) implements JournalRecord {}

    /** The entries that were written last at all indexes up to this one are committed. */
    record Learned(long index) implements JournalRecord {}

    /**
     * The same for an engine whose log has no gaps, and which is safe without this record. It only
     * lets a restarted node apply its entries before it hears from a leader.
     */
    record Committed(long index) implements JournalRecord {}

    /**
     * Removes every entry up to an index, which the state machine durably contains. They may differ
     * from the committed ones. Later entries stay.
     */
    record Superseded(long index) implements JournalRecord {}

    /** The node has replaced any records that its journal had lost: see {@link JournalHole}. */
    record Repaired() implements JournalRecord {}
}
