package io.quorate.core.engine;

import java.util.Collections;
import java.util.SortedMap;

/**
 * What a journal knows about its entries beyond their ids, for an engine that accepts them in any
 * order and more than once.
 *
 * @param learned the index of the last {@link Durable.Learned}, above which no entry is {@link
 *     Skipped}. Without such a record, that of the last {@link Durable.Committed}
 * @param rounds by index, the rounds of later entries that were {@link Durable.Reaccepted}
 */
public record Acceptances(long learned, SortedMap<Long, Long> rounds) {

    /** Of a journal without such records. */
    public static final Acceptances NONE = new Acceptances(0, Collections.emptySortedMap());

    /** The round in which an entry was last accepted. */
    public long roundOf(Entry entry) {
        return rounds.getOrDefault(entry.index(), entry.term());
    }
}
