package io.quorate.core.paxos;

import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalHole;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.paxos.slot.SlotRange;
import io.quorate.core.paxos.slot.SlotWindow;
import io.quorate.core.paxos.slot.StoredValue;
import io.quorate.core.paxos.synod.Ballot;
import io.quorate.core.paxos.synod.Synod;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The acceptor: one promise for all slots, and a vote for each slot that this node has not learned
 * yet. Both are on the disk before a message reports them.
 */
final class Acceptor {

    /** The votes. The {@link Learner} takes them out as it learns their slots. */
    final SlotWindow open = new SlotWindow();

    private final StableStorage storage;
    private final LeaderStickiness stickiness;
    private Ballot promised;
    private long promiseTicket;

    Acceptor(StableStorage storage, LeaderStickiness stickiness, RecoveredState recovered) {
        this.storage = storage;
        this.stickiness = stickiness;
        promised = new Ballot(recovered.hardState().round(), recovered.hardState().node());
        // What was lost may have promised any round up to that of the hole, to anybody.
        long lostRound = recovered.hole().map(JournalHole::round).orElse(-1L);
        if (lostRound >= promised.round()) promised = new Ballot(lostRound, Optional.empty());
        for (Entry value : recovered.tail()) {
            open.put(new StoredValue(value, recovered.acceptedRounds().roundOf(value), 0));
            // A learned value whose mark a crash has lost is a vote, and none lies above the
            // promise.
            if (value.index() > recovered.acceptedRounds().learned()
                    && value.term() > promised.round())
                promised = new Ballot(value.term(), Optional.empty());
        }
    }

    /** A longer lease than before must be on the disk before the first is granted. */
    void start() {
        if (stickiness.grantsLongerLeases()) recordPromise();
    }

    Ballot promised() {
        return promised;
    }

    boolean isPromiseDurable() {
        return storage.isDurable(promiseTicket);
    }

    /** Takes part in no lower ballot from now on. */
    void promise(Ballot ballot) {
        if (ballot.equals(promised)) return;
        InvariantViolation.require(
                Synod.mayPromise(promised, ballot),
                "%s breaks the promise of %s",
                ballot,
                promised);
        promised = ballot;
        recordPromise();
    }

    private void recordPromise() {
        var promise =
                new HardState(
                        promised.round(), promised.proposer(), stickiness.longestLeaseNanos());
        promiseTicket = storage.record(new JournalRecord.Promised(promise));
    }

    /**
     * Votes for the values of consecutive slots, in the promised ballot.
     *
     * <p>A written value counts as accepted in its origin, until the record after it names the
     * round. So a held value is never written again: a crash between the two records would lower a
     * vote on which a choice may rest.
     */
    void accept(List<Entry> values) {
        long round = promised.round();
        var fresh = new ArrayList<Entry>(values.size());
        boolean isRoundNew = false;
        for (Entry value : values) {
            Optional<StoredValue> held = open.find(value.id());
            if (held.isEmpty()) fresh.add(value);
            isRoundNew |= round != (held.isEmpty() ? value.term() : held.get().round());
        }
        storage.write(fresh);
        if (isRoundNew) {
            SlotRange slots = SlotRange.of(values);
            storage.record(new JournalRecord.Reaccepted(slots.first(), slots.last(), round));
        }
        for (Entry value : values) open.put(new StoredValue(value, round, storage.ticket()));
    }

    /**
     * Drops the last votes, if they are of earlier ballots and lie where the promised ballot's
     * phase 1 found none. No choice can rest on them. In a quiet group, nothing would ever replace
     * them, and they would keep the whole journal from being trimmed.
     */
    void dropStaleVotes(long opening) {
        long from = 0;
        while (open.last() >= opening
                && open.at(open.last()).orElseThrow().round() < promised.round()) {
            from = open.last();
            open.remove(from);
        }
        if (from > 0) storage.record(new JournalRecord.Truncated(from));
    }
}
