package io.quorate.core.engine;

import java.util.Collections;
import java.util.SortedMap;

/**
 * What Paxos needs from the write-ahead log besides the entries: the commit index, and the ballot
 * round in which each uncommitted entry was last accepted. Paxos needs both because it accepts
 * entries in any order, and may accept an entry more than once.
 *
 * @param learned the last commit index that Paxos recorded; all later entries are loaded at
 *     startup. If Paxos recorded none, this is Raft's last commit index
 * @param rounds by log index, the last round of each uncommitted entry that was accepted again in a
 *     later round. For any other entry, the round is its term
 */
public record AcceptedRounds(long learned, SortedMap<Long, Long> rounds) {

    /** No commit index is recorded, and no entry was accepted again in a later ballot round. */
    public static final AcceptedRounds NONE = new AcceptedRounds(0, Collections.emptySortedMap());

    /** The round in which an entry was last accepted. */
    public long roundOf(Entry entry) {
        return rounds.getOrDefault(entry.index(), entry.term());
    }
}
