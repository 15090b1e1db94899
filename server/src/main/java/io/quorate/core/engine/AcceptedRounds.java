package io.quorate.core.engine;

import java.util.Collections;
import java.util.SortedMap;

/**
 * What a journal knows about its entries beyond their ids, for an engine that accepts them in any
 * order and more than once.
 *
 * @param learned the index of the last {@link JournalRecord.Learned}, above which no entry is
 *     {@link SkippedEntries}. Without such a record, that of the last {@link
 *     JournalRecord.Committed}
 * @param rounds by index, the rounds of later entries that were {@link JournalRecord.Reaccepted}
 */
public record AcceptedRounds(long learned, SortedMap<Long, Long> rounds) {

    /** Of a journal without such records. */
    public static final AcceptedRounds NONE = new AcceptedRounds(0, Collections.emptySortedMap());

    /** The round in which an entry was last accepted. */
    public long roundOf(Entry entry) {
        return rounds.getOrDefault(entry.index(), entry.term());
    }
}
