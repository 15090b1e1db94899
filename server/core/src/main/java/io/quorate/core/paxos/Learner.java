package io.quorate.core.paxos;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.paxos.slot.Configuration;
import io.quorate.core.paxos.slot.SlotWindow;
import io.quorate.core.paxos.slot.StoredValue;
import io.quorate.core.vote.Quorums;

import java.util.List;
import java.util.Optional;

/**
 * The learner: it knows the chosen values of a prefix of the log, and so the membership that
 * decides the next slot. The newest values are in memory, and older ones in the journal.
 */
final class Learner {

    /** How long after a slot is chosen the leader sends the new commit index to idle members. */
    private static final long NOTICE_NANOS = 5_000_000;

    /** The newest chosen values, without a gap. */
    final SlotWindow chosen = new SlotWindow();

    private final PaxosContext context;
    private final StableStorage storage;
    private final SlotWindow open;
    private Configuration configuration;
    private long learned;
    private long noticeNanos;
    private long highestOrigin;
    private long written;
    private long superseded;
    private long durableOnAll;

    Learner(
            PaxosContext context,
            StableStorage storage,
            SlotWindow open,
            RecoveredState recovered) {
        this.context = context;
        this.storage = storage;
        this.open = open;
        long base = recovered.base().index();
        highestOrigin = recovered.base().term();
        for (LogId skipped : recovered.skipped().lastOfTerms())
            highestOrigin = Math.max(highestOrigin, skipped.term());
        learned = Math.max(base, recovered.acceptedRounds().learned());
        written = learned;
        configuration = new Configuration(base, recovered.members());
        for (Entry value : recovered.skipped().memberships())
            configuration = Configuration.of(value);
        while (open.first() <= learned) move(open.at(open.first()).orElseThrow());
        // The state machine is ahead of the journal, perhaps because a snapshot was installed. The
        // journal's entries up to base may then differ from the chosen ones, so discard them.
        if (recovered.acceptedRounds().learned() < base) supersede(base);
    }

    /** The commit index: this node knows the chosen values of all slots up to it. */
    long learned() {
        return learned;
    }

    /**
     * The time at which to send the commit index to idle members. The send is delayed, because a
     * client often writes again soon, and the index is then piggybacked on that write.
     */
    long noticeNanos() {
        return noticeNanos;
    }

    void announce() {
        noticeNanos = context.nowNanos();
    }

    /**
     * The commit index as a Raft-style log id. Its "term" is the highest ballot round in which any
     * chosen value was first proposed.
     */
    LogId last() {
        return new LogId(highestOrigin, learned);
    }

    /** Up to this slot, the chosen values are durable. */
    long written() {
        while (written < learned
                && storage.isDurable(chosen.at(written + 1).orElseThrow().ticket())) written++;
        return written;
    }

    /**
     * The last slot that the latest installed snapshot covers. Up to that slot, the values in the
     * journal may be stale.
     */
    long superseded() {
        return superseded;
    }

    Configuration configuration() {
        return configuration;
    }

    Members members() {
        return configuration.members();
    }

    Quorums quorums() {
        return configuration.quorums();
    }

    /**
     * Marks the next slots up to {@code last} as chosen. Stops at the first slot for which this
     * node has not accepted a value in the given round.
     */
    void learnAccepted(long round, long last) {
        while (learned < last) {
            Optional<StoredValue> next = open.at(learned + 1);
            if (next.isEmpty() || next.get().round() != round) return;
            learn(next.get());
        }
    }

    /** Learns the chosen values of the next slots, even if this node accepted other values. */
    void learnValues(List<Entry> values) {
        storage.write(values.stream().filter(value -> open.find(value.id()).isEmpty()).toList());
        for (Entry value : values) learn(new StoredValue(value, value.term(), storage.ticket()));
    }

    private void learn(StoredValue next) {
        learned++;
        noticeNanos = context.nowNanos() + NOTICE_NANOS;
        move(next);
        if (configuration.slot() == learned)
            context.note(new Event.MembersChanged(learned, members()));
    }

    private void move(StoredValue stored) {
        open.removeThrough(stored.value().index());
        chosen.put(stored);
        highestOrigin = Math.max(highestOrigin, stored.value().term());
        if (stored.value().kind() == Entry.Kind.MEMBERSHIP)
            configuration = Configuration.of(stored.value());
    }

    /**
     * Marks all slots up to the end of a snapshot as learned. Votes for later slots are kept,
     * because they may have helped to choose a value. {@code members} is empty if the group still
     * has its initial membership.
     */
    void learnSnapshot(LogId end, Members members) {
        long base = end.index();
        highestOrigin = Math.max(highestOrigin, end.term());
        learned = base;
        written = base;
        open.removeThrough(base);
        chosen.removeThrough(base);
        supersede(base);
        if (members.isEmpty()) return;
        if (!members.equals(members())) context.note(new Event.MembersChanged(base, members));
        // Record that this membership is in effect from the snapshot's last slot. Do so even if the
        // members are the same, since they may have changed and changed back. If phase 1 is
        // running, it sees a new membership and restarts.
        configuration = new Configuration(base, members);
    }

    private void supersede(long base) {
        superseded = base;
        storage.record(new JournalRecord.Superseded(base));
    }

    /** Every member has durably learned all slots up to this one, so the journal may drop them. */
    long durableOnAll() {
        return durableOnAll;
    }

    void durableOnAll(long slot) {
        if (Math.min(slot, learned) <= durableOnAll) return;
        durableOnAll = Math.min(slot, learned);
        context.emit(new Effect.Released(durableOnAll));
    }

    /**
     * Evicts chosen values that nobody needs, then more if the cache is too large. Evicted values
     * can still be read from the journal.
     */
    void trim(long delivered) {
        long last = written();
        chosen.removeThrough(Math.min(last, Math.min(delivered, durableOnAll)));
        context.memory.cached().hold(chosen.bytes());
        long bytesMax =
                Math.min(context.bounds.cacheBytesMax(), context.memory.cached().retainLimit());
        while (chosen.bytes() > bytesMax && chosen.first() <= last) chosen.remove(chosen.first());
        context.memory.cached().hold(chosen.bytes());
    }
}
