package io.quorate.simulation.check;

import static io.quorate.core.InvariantViolation.require;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalHole;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A node under Paxos, with what a crash would leave of its promise, its votes and its learning. */
final class ObservedPaxosNode extends ObservedNode {

    private record Kept(Entry value, long round) {}

    /** The memberships that it was asked for and may still propose, by request. */
    final TreeMap<Long, Members> asked = new TreeMap<>();

    private final ChosenValues choices;
    private final TreeMap<Long, Kept> slots = new TreeMap<>();
    private final ArrayDeque<Effect.Persist> pending = new ArrayDeque<>();

    /** To whom it has given each round. */
    private final TreeMap<Long, NodeId> promises = new TreeMap<>();

    private long promised;
    private Optional<JournalHole> hole = Optional.empty();
    private long base;
    private long learned;
    private long mostLearned;

    ObservedPaxosNode(NodeId id, ChosenValues choices) {
        super(id);
        this.choices = choices;
    }

    boolean isRepairing() {
        return hole.isPresent();
    }

    boolean hasPromised(long round, NodeId to) {
        return to.equals(promises.get(round));
    }

    /** How far it has durably learned. */
    long learned() {
        return learned;
    }

    /** The same, before any damage. */
    long mostLearned() {
        return mostLearned;
    }

    boolean holdsChosen(long slot) {
        return slot <= base
                || (slots.containsKey(slot)
                        && slots.get(slot).value().equals(choices.at(slot).value()));
    }

    void installed(long slot) {
        base = slot;
        learn(Math.max(learned, slot));
    }

    /** A leader's membership may count as soon as it is on its way to the disk. */
    void submitted(Effect.Persist persist) {
        pending.add(persist);
        for (JournalRecord record : persist.records()) {
            if (!(record instanceof JournalRecord.Written(List<Entry> values))) continue;
            Entry last = values.getLast();
            if (last.kind() == Entry.Kind.MEMBERSHIP) choices.proposed(last.term(), last);
        }
    }

    void durable(long ticket) {
        while (!pending.isEmpty() && pending.peek().ticket() <= ticket)
            pending.poll().records().forEach(this::keep);
    }

    private void keep(JournalRecord record) {
        switch (record) {
            case JournalRecord.Promised(HardState promise) -> promise(promise);
            case JournalRecord.Written(List<Entry> values) ->
                    values.forEach(it -> hold(it, it.term()));
            case JournalRecord.Reaccepted(long first, long last, long round) -> {
                for (long slot = first; slot <= last; slot++) hold(slots.get(slot).value(), round);
            }
            case JournalRecord.Learned(long slot) -> learn(Math.max(base, slot));
            case JournalRecord.Superseded(long slot) ->
                    require(slot <= base, "%s drops slots up to %d, above its state", id, slot);
            case JournalRecord.Truncated(long from) -> slots.tailMap(from).clear();
            case JournalRecord.Repaired() -> {
                require(
                        !choices.hasChosenAbove(learned, hole.orElseThrow().round()),
                        "%s is whole, and lacks a slot that may rest on a lost vote",
                        id);
                hole = Optional.empty();
            }
            case JournalRecord.Committed _ ->
                    throw new InvariantViolation("Paxos writes " + record);
            case JournalRecord.Rebased _ ->
                    throw new InvariantViolation(id + " drops all its votes");
        }
    }

    private void promise(HardState promise) {
        require(promise.round() >= promised, "%s goes back from round %d", id, promised);
        promised = promise.round();
        if (promise.node().isEmpty()) return;
        promises.putIfAbsent(promised, promise.node().get());
        require(hasPromised(promised, promise.node().get()), "%s promises %d twice", id, promised);
    }

    private void hold(Entry value, long round) {
        Kept before = slots.put(value.index(), new Kept(value, round));
        require(
                before == null || !before.value().equals(value) || before.round() <= round,
                "%s lowers its vote for %s",
                id,
                value.id());
        if (round == promised) choices.voted(id, round, value);
    }

    private void learn(long slot) {
        for (long each = Math.max(learned, base) + 1; each <= slot; each++)
            require(holdsChosen(each), "%s has learned slot %d, and holds another value", id, each);
        learned = slot;
        mostLearned = Math.max(mostLearned, slot);
    }

    /** Nothing durable may be missing, unless the node knows that it has lost records. */
    void recovered(RecoveredState found) {
        hole = found.hole();
        base = found.base().index();
        long marked = Math.max(base, found.acceptedRounds().learned());
        if (hole.isEmpty()
                || hole.get().round() < promised
                || found.hardState().round() >= promised) promise(found.hardState());
        var before = new TreeMap<>(slots.tailMap(marked, false));
        slots.clear();
        for (Entry value : found.tail()) hold(value, found.acceptedRounds().roundOf(value));
        if (hole.isEmpty()) {
            require(marked >= learned, "%s has forgotten that it learned slot %d", id, learned);
            before.forEach(this::requireDurable);
        }
        learned = base;
        learn(marked);
        pending.clear();
        asked.clear();
    }

    private void requireDurable(long slot, Kept before) {
        Kept now = slots.get(slot);
        if (now != null && now.value().equals(before.value()) && now.round() >= before.round())
            return;
        require(
                pending.stream()
                        .flatMap(it -> it.records().stream())
                        .anyMatch(it -> replaces(it, slot)),
                "%s had %s, and finds %s",
                id,
                before,
                now);
    }

    private static boolean replaces(JournalRecord record, long slot) {
        return switch (record) {
            case JournalRecord.Truncated(long from) -> from <= slot;
            case JournalRecord.Written it ->
                    it.entries().stream().anyMatch(value -> value.index() == slot);
            default -> false;
        };
    }
}
