package io.quorate.replica.journal;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.SkippedEntries;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of the log with which an engine restarts: the newest entries, and a summary (terms and
 * memberships) of earlier ones. So a log of any length fits into memory.
 */
record RecoveredTail(SkippedEntries skipped, List<Entry> entries) {

    /** The size limit for the recovered entries of all groups. A single entry may exceed it. */
    static final long BYTES_MAX = 32L << 20;

    private static final int READ_BYTES = 4 << 20;

    /**
     * Reads a log from an index on. The newest entries are kept whole, up to the size limit. Of
     * older ones, only the terms and memberships are kept.
     */
    static RecoveredTail read(
            EntryReader reader, GroupId group, GroupIndex log, long from, long bytesMax)
            throws IOException, JournalCorruptException {
        var newest = new ArrayDeque<Entry>();
        var lastOfTerms = new ArrayList<LogId>();
        var memberships = new ArrayList<Entry>();
        // To stay within bytesMax, the oldest entries are replaced by a summary. Entries above the
        // Paxos commit index are always kept, because that part of the log may have gaps.
        long skippable = log.learned().orElse(Long.MAX_VALUE);
        long bytes = 0;
        long next = from;
        for (Extent extent = log.at(next); extent != null; extent = log.at(next)) {
            long first = Math.max(extent.first, next);
            List<Entry> read = reader.read(group, log, first, Long.MAX_VALUE, READ_BYTES);
            next = read.getLast().index() + 1;
            for (Entry entry : read) {
                newest.add(entry);
                bytes += entry.bytes();
                while (bytes > bytesMax
                        && newest.size() > 1
                        && newest.peek().index() <= skippable) {
                    Entry skipped = newest.remove();
                    bytes -= skipped.bytes();
                    skip(skipped, lastOfTerms, memberships);
                }
            }
        }
        return new RecoveredTail(new SkippedEntries(lastOfTerms, memberships), List.copyOf(newest));
    }

    private static void skip(Entry entry, List<LogId> lastOfTerms, List<Entry> memberships) {
        boolean isSameTerm = !lastOfTerms.isEmpty() && lastOfTerms.getLast().term() == entry.term();
        if (isSameTerm) lastOfTerms.removeLast();
        lastOfTerms.add(entry.id());
        if (entry.kind() == Entry.Kind.MEMBERSHIP) memberships.add(entry);
    }
}
