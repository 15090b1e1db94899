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

    /** The accepted values not yet known to be chosen. The {@link Learner} removes them. */
    final SlotWindow open = new SlotWindow();

    private final StableStorage storage;
    private final LeaderStickiness stickiness;
    private Ballot promised;
    private long promiseTicket;

    Acceptor(StableStorage storage, LeaderStickiness stickiness, RecoveredState recovered) {
        this.storage = storage;
        this.stickiness = stickiness;
        promised = new Ballot(recovered.hardState().round(), recovered.hardState().node());
        // Journal records that corruption destroyed may have held a promise. Assume the worst: a
        // promise to an unknown node, in the highest round that those records could have held.
        long lostRound = recovered.hole().map(JournalHole::round).orElse(-1L);
        if (lostRound >= promised.round()) promised = new Ballot(lostRound, Optional.empty());
        for (Entry value : recovered.tail()) {
            open.put(new StoredValue(value, recovered.acceptedRounds().roundOf(value), 0));
            // Raise the promise to the value's round, because accepting a value implies a promise.
            // The stored promise can be lower in one case: this node copied a chosen value from a
            // peer, and crashed before marking it as chosen. That value now counts as accepted.
            if (value.index() > recovered.acceptedRounds().learned()
                    && value.term() > promised.round())
                promised = new Ballot(value.term(), Optional.empty());
        }
    }

    /**
     * Persists the configured leader lease duration if it has grown, before any longer lease is
     * granted. After a restart, the node must know how long its earlier grants may last.
     */
    void start() {
        if (stickiness.grantsLongerLeases()) recordPromise();
    }

    Ballot promised() {
        return promised;
    }

    boolean isPromiseDurable() {
        return storage.isDurable(promiseTicket);
    }

    /** Promises to take part in no lower ballot, and persists the promise. */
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
     * Accepts the values of consecutive slots in the promised ballot.
     *
     * <p>The journal stores each value with the round that first proposed it. If the value is
     * accepted in a later round, a separate record stores that round. A value that is already in
     * the journal gets only that record, and is never written again. Rewriting the value would
     * reset its accepted round to the first one, until the separate record follows. A crash between
     * the two writes would lose this acceptor's later vote, which may have helped to choose the
     * value.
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
     * Drops values that earlier ballots left at the end of the log, in slots where the current
     * leader's phase 1 found nothing. These values cannot have been chosen. An idle group would
     * never overwrite them, so they would keep the journal from being trimmed.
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
