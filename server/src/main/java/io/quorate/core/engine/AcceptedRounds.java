package io.quorate.core.engine;

import java.util.Collections;
import java.util.SortedMap;

/**
 * Which entries of the write-ahead log are committed, and in which ballot rounds the others were
 * accepted. Paxos needs this, because it accepts entries in any order and more than once.
 *
 * @param learned the last commit index that Paxos recorded in the log; if Paxos recorded none,
 *     Raft's last commit index. Entries above a Paxos commit index are always loaded at startup
 * @param rounds maps an entry's index to the round in which the entry was last accepted. Holds only
 *     uncommitted entries that were accepted again in a later round
 */
public record AcceptedRounds(long learned, SortedMap<Long, Long> rounds) {

    /** No commit index is recorded, and no entry was accepted again in a later ballot round. */
    public static final AcceptedRounds NONE = new AcceptedRounds(0, Collections.emptySortedMap());

    /** The round in which an entry was last accepted. */
    public long roundOf(Entry entry) {
        return rounds.getOrDefault(entry.index(), entry.term());
    }
}
