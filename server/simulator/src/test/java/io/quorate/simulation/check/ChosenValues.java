package io.quorate.simulation.check;

import static io.quorate.core.InvariantViolation.require;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.vote.Quorums;
import io.quorate.core.vote.Quorums.Purpose;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.RequiredQuorums;
import io.quorate.simulation.world.Situation;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The values that Paxos has chosen, counted from the votes on the disks, whether or not a node
 * knows it.
 */
final class ChosenValues {

    /** The members that decide the slots above one; 0 for the first members. */
    record Era(long slot, Members members, Quorums quorums) {
        Era(long slot, Members members) {
            this(slot, members, Quorums.of(members));
        }
    }

    /**
     * @param applied what every replica must apply for the value
     */
    record Choice(Entry value, long round, Entry applied) {}

    private record Proposed(Entry value, Set<NodeId> voters) {}

    private final CoverageCounts counts;

    /** By slot, then by round. */
    private final TreeMap<Long, TreeMap<Long, Proposed>> proposals = new TreeMap<>();

    private final TreeMap<Long, Choice> chosen = new TreeMap<>();
    private final TreeMap<Long, Era> eras = new TreeMap<>();

    /** The last membership that each round has proposed. */
    private final TreeMap<Long, Entry> stopSigns = new TreeMap<>();

    private LogId last = LogId.NONE;

    ChosenValues(Members first, CoverageCounts counts) {
        this.counts = counts;
        eras.put(0L, new Era(0, first));
    }

    /** A restored group begins behind its backup. */
    void beginBehind(LogId base) {
        if (proposals.isEmpty() && base.index() > last.index()) last = base;
    }

    /** Whether a slot is the end of the backup, which no vote of this group has chosen. */
    boolean isBase(long slot) {
        return slot == (chosen.isEmpty() ? last() : chosen.firstKey() - 1);
    }

    /** All slots up to this one are chosen. */
    long last() {
        return last.index();
    }

    Choice at(long slot) {
        require(chosen.containsKey(slot), "slot %d is learned, and is not chosen", slot);
        return chosen.get(slot);
    }

    /** The members that decide a slot. */
    Era eraOf(long slot) {
        return eras.lowerEntry(slot).getValue();
    }

    /** The memberships that may still be chosen. */
    List<Members> openMemberships() {
        return stopSigns.values().stream()
                .filter(sign -> sign.index() > last())
                .map(Members::of)
                .toList();
    }

    /** Whether a round up to this one has chosen a slot above another. */
    boolean hasChosenAbove(long slot, long round) {
        return chosen.tailMap(slot, false).values().stream().anyMatch(it -> it.round() <= round);
    }

    boolean hasVoted(NodeId node, long round, long slot) {
        return proposals.get(slot).get(round).voters().contains(node);
    }

    void proposed(long round, Entry value) {
        long slot = value.index();
        Proposed before =
                proposals
                        .computeIfAbsent(slot, _ -> new TreeMap<>())
                        .putIfAbsent(round, new Proposed(value, new TreeSet<>()));
        if (before != null) {
            require(
                    before.value().equals(value),
                    "round %d has two values in slot %d",
                    round,
                    slot);
            return;
        }
        Entry sign = stopSigns.get(round);
        require(
                sign == null || slot <= sign.index() || sign.index() <= last(),
                "round %d proposes slot %d above a membership that is not chosen",
                round,
                slot);
        if (value.term() != round) counts.hit(Situation.VALUE_PROPOSED_AGAIN);
        if (value.kind() == Entry.Kind.MEMBERSHIP) {
            require(slot <= last() + 1, "round %d proposes a membership above an open slot", round);
            stopSigns.put(round, value);
            if (value.term() != round) counts.hit(Situation.MEMBERSHIP_PROPOSED_AGAIN);
        }
        if (slot <= last()) checkSlot(slot);
    }

    /** A vote is on a disk. */
    void voted(NodeId node, long round, Entry value) {
        proposed(round, value);
        proposals.get(value.index()).get(round).voters().add(node);
        if (value.index() <= last() && round < at(value.index()).round()) checkSlot(value.index());
        while (proposals.containsKey(last() + 1) && checkSlot(last() + 1)) {}
    }

    /**
     * Finds the lowest round that has chosen a slot. All higher ones must propose its value (P2b).
     * Rounds below that which chose the members have asked other voters, and choose nothing.
     */
    private boolean checkSlot(long slot) {
        Era era = eraOf(slot);
        long lowest = era.slot() == 0 ? 0 : at(era.slot()).round();
        Optional<Entry> winner = Optional.empty();
        for (Map.Entry<Long, Proposed> each : proposals.get(slot).tailMap(lowest).entrySet()) {
            Entry value = each.getValue().value();
            if (winner.isPresent()) {
                require(
                        winner.get().equals(value),
                        "round %d proposes %s, and a lower one chose %s",
                        each.getKey(),
                        value.id(),
                        winner.get().id());
            } else if (isChosen(era, each.getValue())) {
                winner = Optional.of(value);
                choose(value, each.getKey());
            }
        }
        return winner.isPresent();
    }

    private static boolean isChosen(Era era, Proposed it) {
        if (!era.quorums().isQuorum(Purpose.COMMIT, it.voters())) return false;
        return it.value().kind() != Entry.Kind.MEMBERSHIP
                || Quorums.of(Members.of(it.value())).isQuorum(Purpose.COMMIT, it.voters());
    }

    private void choose(Entry value, long round) {
        long slot = value.index();
        if (slot <= last()) {
            chosen.put(slot, new Choice(at(slot).value(), round, at(slot).applied()));
            return;
        }
        Entry filler = Entry.noOp(1, slot);
        boolean isOrphan = value.kind() == Entry.Kind.COMMAND && value.term() != last.term();
        chosen.put(slot, new Choice(value, round, isOrphan ? filler : value));
        last = at(slot).applied().id();
        if (value.equals(filler)) counts.hit(Situation.GAP_FILLED);
        if (isOrphan) counts.hit(Situation.ORPHAN_SKIPPED);
        Era era = eraOf(slot);
        if (2 * proposals.get(slot).get(round).voters().size() <= era.members().voters().size())
            counts.hit(Situation.CHOSEN_BY_A_MINORITY);
        if (value.kind() != Entry.Kind.MEMBERSHIP) return;
        counts.hit(RequiredQuorums.change(era.members(), Members.of(value)));
        eras.put(slot, new Era(slot, Members.of(value)));
    }
}
