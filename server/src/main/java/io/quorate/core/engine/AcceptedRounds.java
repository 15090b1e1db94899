package io.quorate.core.engine;

import java.util.Collections;
import java.util.SortedMap;

/**
 * Which entries of the write-ahead log are committed, and in which ballot rounds the others were
 * accepted. Paxos needs this, because it accepts entries in any order and more than once.
 *
 * @param learned the last commit index that Paxos recorded in the log or, if there is none, that
 *     Raft recorded. Entries above the commit index of Paxos are always loaded at startup
 * @param rounds maps the index of each uncommitted entry that was accepted again to the later round
 *     in which that happened
 */
public record AcceptedRounds(long learned, SortedMap<Long, Long> rounds) {

    /** The value for a journal with no commit index, and no entry re-accepted in a later round. */
    public static final AcceptedRounds NONE = new AcceptedRounds(0, Collections.emptySortedMap());

    /** The round in which an entry was last accepted. */
    public long roundOf(Entry entry) {
        return rounds.getOrDefault(entry.index(), entry.term());
    }
}
