package io.quorate.core.paxos;

import io.quorate.core.engine.Event;
import io.quorate.core.engine.JournalHole;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.RecoveredState;

import java.util.Optional;

/**
 * Repairs an acceptor whose journal lost records to corruption. The acceptor may have lost votes,
 * so it responds to no Prepare. It accepts only ballots above the highest round that it could have
 * promised in the lost records.
 *
 * <p>The leader of such a ballot ran phase 1 without this acceptor, and then proposed a no-op. Any
 * value that a lost vote helped to choose is in a slot before that no-op. So the acceptor is
 * repaired once it has learned all slots up to the no-op. Merely accepting a value in a later slot
 * is not enough, because the earlier slots may still be missing.
 */
final class JournalRepair {

    private final PaxosContext context;
    private final StableStorage storage;
    private final CommitIndexRecorder commitRecorder;
    private Optional<JournalHole> hole;
    private LogId reached;

    /** The sequence number of the journal write that ends the repair; 0 until it is issued. */
    private long ticket;

    JournalRepair(
            PaxosContext context,
            StableStorage storage,
            CommitIndexRecorder commitRecorder,
            RecoveredState recovered) {
        this.context = context;
        this.storage = storage;
        this.commitRecorder = commitRecorder;
        hole = recovered.hole();
        reached = recovered.tail().isEmpty() ? recovered.base() : recovered.tail().getLast().id();
    }

    void start() {
        hole.ifPresent(lost -> context.note(new Event.HoleFound(lost.round(), reached)));
    }

    boolean isUnderWay() {
        return hole.isPresent();
    }

    /**
     * Ends the journal repair. Call it once this node has learned all slots up to {@code opening},
     * the no-op that the leader proposed before its first command.
     */
    void learnedThrough(LogId opening) {
        if (hole.isEmpty() || ticket != 0) return;
        reached = opening;
        commitRecorder.record();
        ticket = storage.record(new JournalRecord.Repaired());
    }

    void persisted() {
        if (hole.isEmpty() || ticket == 0 || !storage.isDurable(ticket)) return;
        hole = Optional.empty();
        context.note(new Event.Repaired(reached));
    }
}
