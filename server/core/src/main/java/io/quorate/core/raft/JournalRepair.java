package io.quorate.core.raft;

import io.quorate.core.engine.JournalHole;

import java.util.Optional;

/**
 * The repair of a server whose journal lost records to corruption. The server may have voted in any
 * term up to a known term T, and may have acknowledged entries that it has lost. So it enters term
 * T + 1, and neither votes nor leads until its log has an entry of a term above T.
 *
 * <p>This is safe for the following reason. Any leader of a term above T was elected by the other
 * servers alone. So by Leader Completeness, that leader has every entry whose commit relied, or
 * will rely, on this server's lost copy. Once this server has an entry of that leader's term, their
 * logs are equal up to that entry (Log Matching). So this server has the lost entries again.
 *
 * <p>During the repair the server may still acknowledge entries, because an acknowledgement only
 * says that the entries are on its disk.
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
     * The lowest term above all terms in which this node may have voted in lost journal records.
     * Returns 0 if no records were lost.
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
