package io.quorate.api.admin;

/**
 * The state of the node's journal, as one group sees it.
 *
 * @param firstIndex the index of the group's first entry in the journal
 * @param bytes the size of the journal, which all groups share
 * @param syncMicros about how long the journal currently takes to fsync a batch
 */
public record JournalStats(long firstIndex, long bytes, long syncMicros) {}
