package io.quorate.core.engine;

import java.util.Collections;
import java.util.SortedMap;

/**
 * Which journal entries are committed, and in which rounds the others were accepted. Paxos needs
 * this, because it accepts entries in any order and more than once.
 *
 * @param learned the index of the last {@link JournalRecord.Learned}, or without one, of the last
 *     {@link JournalRecord.Committed}. Entries above a Learned record's index are always loaded,
 *     and never among the {@link SkippedEntries}
 * @param rounds by index, the rounds of later entries that were {@link JournalRecord.Reaccepted}
 */
public record AcceptedRounds(long learned, SortedMap<Long, Long> rounds) {

    /** For a journal without Learned, Committed or Reaccepted records. */
    public static final AcceptedRounds NONE = new AcceptedRounds(0, Collections.emptySortedMap());

    /** The round in which an entry was last accepted. */
    public long roundOf(Entry entry) {
        return rounds.getOrDefault(entry.index(), entry.term());
    }
}
