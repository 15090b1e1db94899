package io.quorate.core.engine;

import java.util.List;

/** A record that an engine writes to the journal (the write-ahead log) to survive a crash. */
public sealed interface JournalRecord {

    /** The hard state (term and vote, or promised ballot), which replaces the previous one. */
    record Promised(HardState hardState) implements JournalRecord {}

    /** Log entries, each of which replaces any earlier entry at its index. There may be gaps. */
    record Written(List<Entry> entries) implements JournalRecord {}

    /** Removes the entries from this index on, inclusive. Never removes a committed entry. */
    record Truncated(long from) implements JournalRecord {}

    /**
     * Restarts the log after {@code base}, the last entry that the state machine has durably
     * applied. All entries above the base are removed.
     */
    record Rebased(LogId base) implements JournalRecord {}

    /**
     * Records that the entries from {@code first} to {@code last} were accepted again in the Paxos
     * round {@code round}. They were first proposed in an earlier round. The record does not apply
     * to entries that are written to the journal after it.
     */
    record Reaccepted(long first, long last, long round) implements JournalRecord {}

    /**
     * The commit index of Paxos. The journal may hold several entries for one log index. For each
     * index up to the commit index, the entry written last is the committed one.
     */
    record Learned(long index) implements JournalRecord {}

    /**
     * Raft's commit index. Safety does not depend on this record: it only lets a restarted node
     * apply its entries before it hears from a leader.
     */
    record Committed(long index) implements JournalRecord {}

    /**
     * Removes all log entries up to this index, because they may differ from what was committed.
     * The state machine on disk has already reached this index. Later entries stay.
     */
    record Superseded(long index) implements JournalRecord {}

    /** The node has replaced any records that its journal had lost: see {@link JournalHole}. */
    record Repaired() implements JournalRecord {}
}
