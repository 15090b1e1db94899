package io.quorate.simulation.model;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.Decision;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.TxnPart;
import io.quorate.core.engine.GroupId;
import io.quorate.simulation.world.Situation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * What the logs of all groups say about each transaction across groups. It checks the invariants
 * that no single group can see, as each entry is first applied.
 */
public final class TxnLedger {

    /** The keys and values that each read of a part has found. */
    record Reads(List<Map<Bytes, Bytes>> found) {}

    private record Applied(long index, long revision) {}

    private static final class Entry {

        final Command.MultiTxn txn;
        final Map<GroupId, Reads> yes = new TreeMap<>();
        final Map<GroupId, Applied> applied = new TreeMap<>();
        Optional<Decision> decision = Optional.empty();
        boolean hasLateVote;

        Entry(Command.MultiTxn txn) {
            this.txn = txn;
        }

        boolean isCommitted() {
            return decision.equals(Optional.of(Decision.COMMIT));
        }
    }

    private final Map<Command.MultiTxn, Entry> byCommand = new LinkedHashMap<>();
    private final Map<TxnId, Entry> byId = new TreeMap<>();
    private final Map<Command.MultiTxn, Set<Outcome>> refusals = new HashMap<>();
    private final Set<Command.MultiTxn> reportedAsNotDone = new HashSet<>();
    private final Set<Command.MultiTxn> givenUp = new HashSet<>();
    private Consumer<Situation> situations = _ -> {};

    public void countWith(Consumer<Situation> counts) {
        situations = counts;
    }

    void hit(Situation situation) {
        situations.accept(situation);
    }

    /** No two callers ask for equal transactions. A caller may send an aborted one again. */
    void begun(TxnId id, Command.MultiTxn txn) {
        var entry = new Entry(txn);
        Entry earlier = byCommand.put(txn, entry);
        InvariantViolation.require(
                earlier == null || (earlier.decision.isPresent() && !earlier.isCommitted()),
                "%s begins what has begun before",
                id);
        byId.put(id, entry);
    }

    public boolean hasBegun(Command.MultiTxn txn) {
        return byCommand.containsKey(txn);
    }

    /** The caller of a transaction waits no more, and may write its keys. */
    public void givenUp(Command.MultiTxn txn) {
        givenUp.add(txn);
    }

    void refusedAtOnce(Command.MultiTxn txn, Outcome why) {
        refusals.computeIfAbsent(txn, _ -> new HashSet<>()).add(why);
    }

    void votedYes(TxnId id, TxnPart part, Reads reads) {
        Entry entry = of(id);
        int position = entry.txn.parts().indexOf(part);
        InvariantViolation.require(position >= 0, "%s has no part %s", id, part);
        InvariantViolation.require(
                position == 0 || entry.yes.containsKey(entry.txn.parts().get(position - 1).group()),
                "%s locks in %s before it has locked in the lower groups",
                id,
                part.group());
        InvariantViolation.require(
                entry.yes.put(part.group(), reads) == null,
                "%s votes twice on %s",
                part.group(),
                id);
        // A transaction in one group is an ordinary write, which the network may delay.
        entry.hasLateVote |= position > 0 && givenUp.contains(entry.txn);
        if (entry.decision.isPresent()) hit(Situation.TXN_VOTE_AFTER_ITS_ABORT);
    }

    void votedNo(TxnId id, Outcome why) {
        refusedAtOnce(of(id).txn, why);
    }

    /** Invariants 1 and 2: one decision, and a commit only after a timely yes of every group. */
    void decided(TxnId id, Decision decision) {
        Entry entry = of(id);
        InvariantViolation.require(entry.decision.isEmpty(), "%s is decided twice", id);
        entry.decision = Optional.of(decision);
        if (decision instanceof Decision.Abort(Outcome why)) {
            boolean isOfCoordinator =
                    why instanceof Outcome.Refused(Rejection.TxnTimedOut _)
                            || why instanceof Outcome.Refused(Rejection.UnknownKeyspace _);
            InvariantViolation.require(
                    isOfCoordinator || refusals.getOrDefault(entry.txn, Set.of()).contains(why),
                    "%s is aborted for %s, which no group has said",
                    id,
                    why);
            refusedAtOnce(entry.txn, why);
            hit(
                    why instanceof Outcome.Refused(Rejection.TxnTimedOut _)
                            ? Situation.TXN_TIMED_OUT
                            : Situation.TXN_ABORTED_BY_A_VOTE);
            return;
        }
        InvariantViolation.require(
                entry.yes.size() == entry.txn.parts().size(),
                "%s commits with a yes of only %s",
                id,
                entry.yes.keySet());
        InvariantViolation.require(
                !entry.hasLateVote, "%s commits with a vote from after its caller gave up", id);
        InvariantViolation.require(
                !reportedAsNotDone.contains(entry.txn),
                "%s commits, and its caller was told that it is not done",
                id);
        hit(
                entry.yes.size() > 2
                        ? Situation.TXN_COMMITTED_IN_MANY_GROUPS
                        : Situation.TXN_COMMITTED);
    }

    /**
     * Invariants 1, 3 and 4: a part is applied once, after a commit, and finds what its vote found.
     */
    void applied(TxnId id, GroupId group, Reads reads, long index, long revision) {
        Entry entry = of(id);
        InvariantViolation.require(
                entry.isCommitted(), "%s applies %s, which is not committed", group, id);
        InvariantViolation.require(
                reads.equals(entry.yes.get(group)),
                "rows have changed under the locks of %s in %s",
                id,
                group);
        InvariantViolation.require(
                entry.applied.put(group, new Applied(index, revision)) == null,
                "%s applies %s twice",
                group,
                id);
    }

    /** A group gives up a part that it has voted for. */
    void dropped(TxnId id) {
        InvariantViolation.require(
                of(id).decision.isPresent() && !of(id).isCommitted(),
                "a group unlocks %s, which is not aborted",
                id);
    }

    void closed(TxnId id) {
        Entry entry = of(id);
        InvariantViolation.require(
                entry.decision.isPresent() && (!entry.isCommitted() || isApplied(entry)),
                "%s is closed, and only %s have finished it",
                id,
                entry.applied.keySet());
    }

    private static boolean isApplied(Entry entry) {
        return entry.applied.size() == entry.txn.parts().size();
    }

    private Entry of(TxnId id) {
        InvariantViolation.require(byId.containsKey(id), "nobody has begun %s", id);
        return byId.get(id);
    }

    /** Invariant 5: a caller is told "done" only when all parts are applied. */
    public void requireDone(Command.MultiTxn txn) {
        InvariantViolation.require(
                byCommand.containsKey(txn) && isApplied(byCommand.get(txn)),
                "a caller is told that %s is done",
                txn);
    }

    /** Invariant 5: what a caller is told is not done, never is. */
    public void requireNeverDone(Command.MultiTxn txn) {
        InvariantViolation.require(
                !byCommand.containsKey(txn) || !byCommand.get(txn).isCommitted(),
                "a caller is told that the committed %s is not done",
                txn);
        reportedAsNotDone.add(txn);
    }

    /** A node responds with an outcome. */
    public void requireMatches(Command.MultiTxn txn, Outcome outcome) {
        switch (outcome) {
            case Outcome.Committed committed -> requireResults(txn, committed);
            case Outcome.Refused(Rejection.ResponseNotCached _) -> requireDone(txn);
            case Outcome _ ->
                    InvariantViolation.require(
                            refusals.getOrDefault(txn, Set.of()).contains(outcome),
                            "%s is answered with %s, and came to %s",
                            txn,
                            outcome,
                            refusals.get(txn));
        }
    }

    private void requireResults(Command.MultiTxn txn, Outcome.Committed committed) {
        requireDone(txn);
        Entry entry = byCommand.get(txn);
        List<Long> revisions = entry.applied.values().stream().map(Applied::revision).toList();
        List<Map<Bytes, Bytes>> reads =
                entry.yes.values().stream().flatMap(its -> its.found().stream()).toList();
        InvariantViolation.require(
                committed.revisions().equals(revisions)
                        && found(committed).equals(reads)
                        && committed.results().size()
                                == txn.parts().stream()
                                        .mapToInt(part -> part.txn().success().size())
                                        .sum(),
                "%s is answered with %s, and found %s at %s",
                txn,
                committed,
                reads,
                revisions);
    }

    /** What the reads of a transaction have found, in their order. */
    public static List<Map<Bytes, Bytes>> found(Outcome.Committed committed) {
        List<Map<Bytes, Bytes>> all = new ArrayList<>();
        for (Outcome result : committed.results()) {
            if (!(result instanceof Outcome.Read read)) continue;
            all.add(
                    read.found().stream()
                            .collect(
                                    Collectors.toMap(
                                            KeyVersion::key, its -> its.version().value())));
        }
        return all;
    }

    /**
     * Invariant 7: whether states that have applied up to these indexes have all writes of each
     * transaction or none.
     *
     * @param last the highest group that the saved group 1 knows. Those up to it without a state
     *     have ended
     */
    public boolean isWhole(Map<GroupId, Long> indexes, GroupId last) {
        for (Entry entry : byCommand.values()) {
            long kinds =
                    entry.txn.parts().stream()
                            .filter(TxnPart::writes)
                            .map(TxnPart::group)
                            .filter(group ->
                                    indexes.containsKey(group) || group.compareTo(last) > 0)
                            .map(group ->
                                    entry.applied.containsKey(group)
                                            && entry.applied.get(group).index()
                                                    <= indexes.getOrDefault(group, 0L))
                            .distinct()
                            .count();
            if (kinds > 1) return false;
        }
        return true;
    }
}
