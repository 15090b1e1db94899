package io.quorate.core.raft;

import io.quorate.core.engine.JournalHole;

import java.util.Optional;

/**
 * The repair of a server whose journal lost records to corruption. The server may have voted in any
 * term up to a known term T, and may have acknowledged entries that it has lost. So it enters term
 * T + 1, and neither votes nor leads until its log has an entry of a term above T.
 *
 * <p>That is enough. A leader of a term above T was elected without this server. By Leader
 * Completeness among the other servers, that leader has every entry that was or will be committed
 * with a lost acknowledgement. Once this server's log ends with an entry of that leader's term, it
 * equals the leader's log up to there (Log Matching), and so has those entries too. Until then the
 * server may still acknowledge entries, since that only says that they are on its disk.
 */
final class JournalRepair {

    private final RaftLog log;
    private Optional<JournalHole> hole;

    JournalRepair(RaftLog log, Optional<JournalHole> hole) {
        this.log = log;
        this.hole = hole;
    }

    boolean isUnderWay() {
        return hole.isPresent();
    }

    /**
     * The first term in which this node has surely not voted, even in the journal records that it
     * lost; 0 if no records were lost.
     */
    static long firstTerm(Optional<JournalHole> hole) {
        return hole.isPresent() ? hole.get().round() + 1 : 0;
    }

    /**
     * Ends the repair once the durable log has an entry of a later term than any lost record.
     * Returns whether the repair has just ended.
     */
    boolean tryComplete() {
        if (hole.isEmpty() || log.durableLast().term() <= hole.get().round()) return false;
        hole = Optional.empty();
        return true;
    }
}
