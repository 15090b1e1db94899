package io.quorate.simulation.model;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Decision;
import io.quorate.core.command.Keys;
import io.quorate.core.command.OpenTxns;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Query;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.TxnPart;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.txn.PartState;
import io.quorate.core.state.txn.TxnTable;
import io.quorate.simulation.world.Situation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The reference model of two-phase commit in one group. It compares the keys of commands with each
 * other, and has no table of locks. Transactions use no key of the default keyspace.
 */
public final class TxnModel {

    static final Outcome KEY_LOCKED = new Outcome.Refused(new Rejection.KeyLocked());

    /** What a state shows of its transactions: the stage of each part, and each decision. */
    private record Summary(
            Map<TxnId, Class<? extends PartState>> parts,
            Map<TxnId, Optional<Decision>> coordinated) {}

    private record Use(Keys keys, boolean isWrite) {}

    private final StateModel state;
    private final Map<TxnId, Class<? extends PartState>> stages = new TreeMap<>();
    private final Map<TxnId, TxnPart> prepared = new TreeMap<>();
    private final Map<TxnId, Optional<Decision>> coordinated = new TreeMap<>();
    private final Map<GroupId, List<OpenTxns>> releases = new TreeMap<>();
    private final NavigableMap<Long, Summary> summaries =
            new TreeMap<>(Map.of(0L, new Summary(Map.of(), Map.of())));

    /** All groups of a cluster share it. Empty while a backup is replayed. */
    private Optional<TxnLedger> ledger = Optional.of(new TxnLedger());

    /** The number of each transaction that this group has coordinated, by its entry. */
    private final Map<LogId, Long> numbers = new LinkedHashMap<>();

    private boolean isOfFirstGroup = true;
    private long lastNumber;

    TxnModel(StateModel state) {
        this.state = state;
    }

    void follow(TxnModel first) {
        ledger = first.ledger;
        isOfFirstGroup = false;
    }

    /**
     * Replays the commands of a backup, and drops what was open. Transactions keep their numbers,
     * because the replay lacks the changes of members at which numbers were skipped.
     */
    void restore(TxnModel old, Runnable replay) {
        numbers.putAll(old.numbers);
        Optional<TxnLedger> own = ledger;
        ledger = Optional.empty();
        replay.run();
        ledger = own;
        List.of(stages, prepared, coordinated, releases, numbers).forEach(Map::clear);
        summaries.tailMap(0L, false).clear();
        lastNumber = 0;
    }

    void skipNumbers() {
        lastNumber += 1L << 32;
    }

    public TxnLedger ledger() {
        return ledger.orElseThrow();
    }

    private void hit(Situation situation) {
        ledger.ifPresent(its -> its.hit(situation));
    }

    /** Invariant 6: whether no record and no lock is left. */
    public boolean isIdle() {
        return stages.isEmpty() && coordinated.isEmpty();
    }

    /** A node has applied up to an index. */
    public void requireMatches(String node, long index, TxnTable table) {
        var shown = new Summary(new TreeMap<>(), new TreeMap<>());
        table.parts().forEach((id, part) -> shown.parts().put(id, part.getClass()));
        table.coordinated().forEach(txn -> shown.coordinated().put(txn.id(), txn.decision()));
        Summary expected = summaries.floorEntry(index).getValue();
        InvariantViolation.require(
                shown.equals(expected),
                "%s has %s at %d, and not %s",
                node,
                shown,
                index,
                expected);
        InvariantViolation.require(
                !table.hasLocks() || shown.parts().containsValue(PartState.Prepared.class),
                "%s has locks without a prepared part",
                node);
    }

    static boolean isMeant(Command command) {
        return command instanceof Command.TxnStep
                || command instanceof Command.MultiTxn
                || (command instanceof Command.Once once
                        && CommandCodec.decode(once.change()) instanceof Command.MultiTxn);
    }

    void apply(LogId entry, Command command) {
        switch (command) {
            case Command.MultiTxn txn -> begin(entry, txn);
            case Command.Once once -> once(entry, once);
            case Command.Prepare prepare -> prepare(prepare.id(), prepare.part());
            case Command.Decide(TxnId id, Decision decision) -> decide(entry, id, decision);
            case Command.Finish(TxnId id) -> finish(entry, id);
            case Command.Close close -> close(close.id());
            case Command.Release(GroupId coordinator, OpenTxns open) -> release(coordinator, open);
            default -> throw new AssertionError(command);
        }
        summaries.put(
                entry.index(), new Summary(new TreeMap<>(stages), new TreeMap<>(coordinated)));
    }

    private void once(LogId entry, Command.Once once) {
        var txn = (Command.MultiTxn) CommandCodec.decode(once.change());
        switch (state.clients().decide(once, state.time())) {
            case ClientTableModel.Verdict.Do _ -> {
                if (begin(entry, txn)) state.clients().did(once);
            }
            case ClientTableModel.Verdict.Again _ -> hit(Situation.TXN_REPEATED_BY_ITS_CLIENT);
            case ClientTableModel.Verdict.Refuse(Rejection why) ->
                    ledger.ifPresent(its -> its.refusedAtOnce(txn, new Outcome.Refused(why)));
        }
    }

    /** Returns false if it meets a lock. */
    private boolean begin(LogId entry, Command.MultiTxn txn) {
        TxnPart own = txn.parts().getFirst();
        Optional<Outcome> no = whyNot(own);
        if (no.isPresent()) {
            ledger.ifPresent(its -> its.refusedAtOnce(txn, no.get()));
            return !no.get().equals(KEY_LOCKED);
        }
        boolean isAlone = txn.parts().size() == 1;
        long number = isAlone ? -entry.index() : numbers.computeIfAbsent(entry, _ -> ++lastNumber);
        var id = new TxnId(own.group(), number);
        ledger.ifPresent(its -> its.begun(id, txn));
        coordinated.put(id, Optional.empty());
        voteYes(id, own);
        if (isAlone) {
            decide(entry, id, Decision.COMMIT);
            close(id);
        }
        return true;
    }

    private boolean isReleased(TxnId id) {
        return releases.getOrDefault(id.coordinator(), List.of()).stream()
                .anyMatch(open ->
                        id.number() <= open.through() && !open.open().contains(id.number()));
    }

    private void prepare(TxnId id, TxnPart part) {
        if (stages.containsKey(id) || isReleased(id)) {
            hit(
                    isReleased(id)
                            ? Situation.TXN_PREPARE_AFTER_ITS_RELEASE
                            : Situation.TXN_STEP_CAME_TWICE);
            return;
        }
        Optional<Outcome> no = whyNot(part);
        if (no.isEmpty()) {
            voteYes(id, part);
        } else if (!no.get().equals(KEY_LOCKED)) {
            stages.put(id, PartState.Refused.class);
            ledger.ifPresent(its -> its.votedNo(id, no.get()));
        }
    }

    private void voteYes(TxnId id, TxnPart part) {
        stages.put(id, PartState.Prepared.class);
        prepared.put(id, part);
        ledger.ifPresent(its -> its.votedYes(id, part, reads(part)));
    }

    private Optional<Outcome> whyNot(TxnPart part) {
        if (blocks(part.txn())) return Optional.of(KEY_LOCKED);
        int keyspace = uses(part.txn()).findFirst().orElseThrow().keys().keyspace();
        if (!state.keyspaces().isLive(keyspace))
            return Optional.of(new Outcome.Refused(new Rejection.UnknownKeyspace(keyspace)));
        List<Compare> compares = part.txn().compares();
        for (int i = 0; i < compares.size(); i++) {
            // A compare of a range asks for no key, and so ends at the first.
            if (hasEndedLease(compares.get(i).keys(), 1)) return Optional.of(KEY_LOCKED);
            if (!KeyspaceEffect.holds(compares.get(i), keys(keyspace)))
                return Optional.of(new Outcome.Unmet(part.group(), i, state.revision()));
        }
        return uses(part.txn()).anyMatch(use -> hasEndedLease(use.keys(), Long.MAX_VALUE))
                ? Optional.of(KEY_LOCKED)
                : Optional.empty();
    }

    private boolean hasEndedLease(Keys keys, long limit) {
        boolean has =
                KeyspaceEffect.among(keys, keys(keys.keyspace())).values().stream()
                        .limit(limit)
                        .anyMatch(held -> state.leases().isPostponed(held.lease()));
        if (has) hit(Situation.TXN_MET_A_KEY_WHOSE_LEASE_HAD_ENDED);
        return has;
    }

    private Map<Bytes, KeyspacesModel.Held> keys(int keyspace) {
        return state.keyspaces().at(state.revision()).get(keyspace).keys();
    }

    /** A part has its reads before its writes. */
    private TxnLedger.Reads reads(TxnPart part) {
        List<Map<Bytes, Bytes>> found = new ArrayList<>();
        for (Operation operation : part.txn().success()) {
            if (!(operation instanceof Query query)) continue;
            Map<Bytes, Bytes> values = new TreeMap<>();
            KeyspaceEffect.among(query.keys(), keys(query.keys().keyspace()))
                    .forEach((key, held) -> values.put(key, held.value()));
            found.add(values);
        }
        return new TxnLedger.Reads(found);
    }

    private void decide(LogId entry, TxnId id, Decision decision) {
        if (!Optional.empty().equals(coordinated.get(id))) {
            hit(Situation.TXN_STEP_CAME_TWICE);
            return;
        }
        coordinated.put(id, Optional.of(decision));
        ledger.ifPresent(its -> its.decided(id, decision));
        if (decision.equals(Decision.COMMIT)) finish(entry, id);
        else remove(id);
    }

    private void finish(LogId entry, TxnId id) {
        TxnPart part = prepared.remove(id);
        if (part == null) {
            InvariantViolation.require(
                    stages.get(id) == PartState.Finished.class || isReleased(id),
                    "%s is finished without a yes",
                    id);
            hit(Situation.TXN_STEP_CAME_TWICE);
            return;
        }
        TxnLedger.Reads reads = reads(part);
        List<Operation> changes =
                part.txn().success().stream().filter(Command.Change.class::isInstance).toList();
        if (!changes.isEmpty())
            state.applyVoted(entry, new Command.Txn(part.txn().compares(), changes, List.of()));
        stages.put(id, PartState.Finished.class);
        ledger.ifPresent(
                its -> its.applied(id, part.group(), reads, entry.index(), state.revision()));
    }

    private void close(TxnId id) {
        if (coordinated.remove(id) == null) return;
        ledger.ifPresent(its -> its.closed(id));
        remove(id);
    }

    private void release(GroupId coordinator, OpenTxns open) {
        releases.computeIfAbsent(coordinator, _ -> new ArrayList<>()).addFirst(open);

        for (TxnId id : List.copyOf(stages.keySet())) {
            if (id.coordinator().equals(coordinator) && isReleased(id)) remove(id);
        }
    }

    private void remove(TxnId id) {
        stages.remove(id);
        if (prepared.remove(id) != null) ledger.ifPresent(its -> its.dropped(id));
    }

    /** Whether a command in another keyspace than the default one is refused for a lock. */
    boolean blocks(Command command) {
        boolean isBlocked =
                switch (command) {
                    case Command.Write write when !(write instanceof Command.MultiTxn) ->
                            uses(CommandParts.change(write)).anyMatch(this::isLocked);
                    case Command.DeleteKeyspace(int keyspace) ->
                            isOfFirstGroup
                                    ? isLocked(
                                            new Use(
                                                    new Keys.Range(
                                                            keyspace, Bytes.EMPTY, Bytes.EMPTY),
                                                    true))
                                    : !isIdle();
                    default -> false;
                };
        if (isBlocked) hit(Situation.LOCK_MET_IN_APPLY);
        return isBlocked;
    }

    /** Whether a key has to outlive its lease. */
    boolean keeps(Keys.One key) {
        boolean isLocked = isLocked(new Use(key, true));
        if (isLocked) hit(Situation.LOCK_KEPT_A_KEY_BEYOND_ITS_LEASE);
        return isLocked;
    }

    private boolean isLocked(Use use) {
        return prepared.values().stream()
                .flatMap(part -> uses(part.txn()))
                .anyMatch(held ->
                        (held.isWrite() || use.isWrite()) && overlap(held.keys(), use.keys()));
    }

    private static Stream<Use> uses(Operation operation) {
        return switch (operation) {
            case Command.Put put ->
                    Stream.of(new Use(new Keys.One(put.keyspace(), put.key()), true));
            case Command.Delete delete -> Stream.of(new Use(delete.keys(), true));
            case Query query -> Stream.of(new Use(query.keys(), false));
            case Command.Txn txn ->
                    Stream.concat(
                            txn.compares().stream().map(its -> new Use(its.keys(), false)),
                            txn.success().stream().flatMap(TxnModel::uses));
        };
    }

    /** Of two ranges that overlap, one has the other's first key. */
    private static boolean overlap(Keys one, Keys other) {
        return one.keyspace() == other.keyspace()
                && (KeyspaceEffect.contains(one, first(other))
                        || KeyspaceEffect.contains(other, first(one)));
    }

    private static Bytes first(Keys keys) {
        return switch (keys) {
            case Keys.One one -> one.key();
            case Keys.Range range -> range.start();
        };
    }
}
