package io.quorate.core.raft;

import io.quorate.core.engine.JournalHole;

import java.util.Optional;

/**
 * The repair of a server whose journal lost records to corruption. The server may have voted in any
 * term up to a known one (that of the "hole"), and may have acknowledged entries that it has lost.
 * So it enters the next term, in which it has promised nothing. It neither votes nor leads until
 * its log has an entry of such a term.
 *
 * <p>That is enough. A leader of a term after the hole was elected without this server. By Leader
 * Completeness, which holds among the other servers, it has every entry that was or will be
 * committed with a lost acknowledgement. When this server's log ends with an entry of that leader's
 * term, it equals the leader's log up to there (Log Matching), and so it has these entries too. An
 * acknowledgement before that point only claims that the entries are on this disk, like any other.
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

    /** The first term in which a server with lost journal records cannot have voted. */
    static long firstTerm(Optional<JournalHole> hole) {
        return hole.isPresent() ? hole.get().round() + 1 : 0;
    }

    /**
     * Ends the repair once the durable log has an entry of a later term than any lost record.
     *
     * @return whether the repair has just ended
     */
    boolean tryComplete() {
        if (hole.isEmpty() || log.durableLast().term() <= hole.get().round()) return false;
        hole = Optional.empty();
        return true;
    }
}
