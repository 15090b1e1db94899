package io.quorate.core.state.txn;

import io.quorate.core.Bytes;
import io.quorate.core.access.Caller;
import io.quorate.core.command.Command;
import io.quorate.core.command.Decision;
import io.quorate.core.command.OpenTxns;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Termination;
import io.quorate.core.command.TxnCodec;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.Usage;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.row.BatchCost;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.Store;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The cross-group transactions that one group coordinates or participates in. A transaction has one
 * part for each participating group. This group's prepared parts determine its locks and quota
 * reservations. Between batches of log entries, the table shows the applied state.
 */
public final class TxnTable {

    /**
     * How many transaction numbers are skipped after a recovery that may have lost the end of the
     * log: more than the lost entries can have used.
     */
    private static final long NUMBERS_JUMP = 1L << 32;

    /** The results of this group's part of a transaction, and the size of their stored row. */
    public record Results(List<Outcome> outcomes, int bytes) {}

    private final StagedRows rows;
    private final IncrementalDigest digest;
    private final NavigableMap<Long, Transaction> coordinated = new TreeMap<>();
    private final NavigableMap<TxnId, PartState> parts = new TreeMap<>();
    private final Map<GroupId, OpenTxns> open = new TreeMap<>();
    private final SortedMap<GroupId, Long> checksums = new TreeMap<>();
    private final SortedMap<GroupId, Termination> terminations = new TreeMap<>();
    private final LockSet locks = new LockSet();
    private final Map<TxnId, Runnable> unlocks = new TreeMap<>();
    private final Map<Integer, Usage> reserved = new TreeMap<>();
    private final boolean endsWithItsKeyspace;
    private long lastNumber;

    public TxnTable(Store store, IncrementalDigest digest, BatchCost cost) {
        this.endsWithItsKeyspace = InitialState.idBase(store) != 0;
        this.digest = digest;
        this.rows = new StagedRows(store, digest, cost);
        rows.load(TxnRows.LETTER, this::load);
    }

    private void load(Bytes key, Bytes row) {
        var name = new RowReader(key.slice(1, key.size()), "the key of a transaction's row");
        var from = new RowReader(row, "a transaction's row");
        int kind = name.unsignedByte();
        switch (kind) {
            case TxnRows.LAST -> lastNumber = from.varint();
            case TxnRows.TRANSACTION -> {
                TxnId id = TxnCodec.id(name);
                coordinated.put(
                        id.number(),
                        name.isAtEnd()
                                ? TxnRows.transaction(id, row)
                                : coordinated.get(id.number()).with(TxnCodec.decision(from)));
            }
            case TxnRows.PART -> hold(TxnCodec.id(name), TxnRows.part(from));
            case TxnRows.OPEN -> open.put(new GroupId(name.intVarint()), OpenTxns.read(from));
            case TxnRows.CHECKSUM -> checksums.put(new GroupId(name.intVarint()), from.fixedLong());
            case TxnRows.TERMINATION ->
                    terminations.put(new GroupId(name.intVarint()), Termination.read(from));
            default -> throw name.malformed("is of the unknown kind " + kind);
        }
    }

    /** The table's rows, which the state machine writes and commits with each batch. */
    public StateTable rows() {
        return rows;
    }

    /** Whether this group has ever taken part in a transaction across groups. */
    public boolean wasUsed() {
        return !rows.isEmpty();
    }

    /** Whether the group is neither the coordinator nor a participant of any transaction. */
    public boolean isIdle() {
        return parts.isEmpty() && coordinated.isEmpty();
    }

    /** Grows with each batch that changes the table. */
    public long version() {
        return rows.version();
    }

    /**
     * Whether a command must wait. It waits if its keys are locked. It also waits if it would
     * delete this group while other groups may still need this group's vote or decision on a
     * transaction.
     */
    public boolean blocks(Footprint keys) {
        return (keys.deletesKeyspace() && endsWithItsKeyspace && !isIdle())
                || locks.conflictsWith(keys);
    }

    /** Whether a command must wait for a transaction. The check is cheap if none is open. */
    public boolean blocks(Command command) {
        return !isIdle() && blocks(Footprint.of(command));
    }

    /**
     * Whether a registered client repeats a transaction that is open here, and so only joins it.
     */
    public boolean isRepeat(Command command) {
        return command.withoutUser() instanceof Command.Once once
                && coordinated.values().stream()
                        .anyMatch(txn ->
                                txn.client() == once.client() && txn.sequence() == once.sequence());
    }

    /** Whether a linearizable read must wait, because a transaction has write-locked a key. */
    public boolean blocksRead(KeySpan keys) {
        return !keys.isEmpty() && locks.blocksRead(keys);
    }

    /** Whether a key, given in its stored form, has a read or write lock. */
    public boolean isLocked(Bytes row) {
        return hasLocks() && locks.blocksWrite(KeySpan.ofRow(row));
    }

    public boolean hasLocks() {
        return !locks.isEmpty();
    }

    /** The keys and bytes that prepared transactions will add to a keyspace if they commit. */
    public Usage reserved(int keyspace) {
        return reserved.getOrDefault(keyspace, Usage.NONE);
    }

    /** The transactions that this group coordinates, the oldest first. */
    public Collection<Transaction> coordinated() {
        return coordinated.values();
    }

    public Optional<Transaction> coordinated(TxnId id) {
        return Optional.ofNullable(coordinated.get(id.number()));
    }

    /** Whether a transaction coordinated here has either aborted, or finished in all groups. */
    public boolean hasClosed(TxnId id) {
        return id.number() <= lastNumber
                && coordinated(id).map(Transaction::isAborted).orElse(true);
    }

    /**
     * The unfinished transactions that this group coordinates and in which {@code participant}
     * takes part. Aborted transactions are left out, since the participant need not remember them.
     */
    public OpenTxns openFor(GroupId participant) {
        var numbers = new TreeSet<Long>();
        for (Transaction txn : coordinated.values()) {
            if (!txn.isAborted() && txn.hasPartIn(participant)) numbers.add(txn.id().number());
        }
        return new OpenTxns(lastNumber, numbers);
    }

    /**
     * Starts coordinating a cross-group transaction. If the client sent it as an exactly-once
     * command, {@code numbered} has the client's id and sequence number.
     */
    public TxnId open(
            Command.MultiTxn txn,
            Caller caller,
            long rightsVersion,
            Optional<Command.Once> numbered) {
        setLastNumber(lastNumber + 1);
        var id = new TxnId(txn.parts().getFirst().group(), lastNumber);
        long client = numbered.map(Command.Once::client).orElse(0L);
        long sequence = numbered.map(Command.Once::sequence).orElse(0L);
        Bytes row = TxnRows.transaction(txn, caller, rightsVersion, client, sequence);
        rows.put(TxnRows.key(TxnRows.TRANSACTION, id), row);
        rows.put(coordinated, id.number(), TxnRows.transaction(id, row));
        return id;
    }

    /**
     * Skips ahead in the transaction numbers after a recovery from a lost majority, because the
     * lost end of the log may have used some. Participants then treat the lost transactions as
     * closed, and no new transaction reuses a number.
     */
    public void skipNumbers() {
        setLastNumber(lastNumber + NUMBERS_JUMP);
    }

    /**
     * Handles a failover to a standby site, where each group may have lost a different part of its
     * log. Undecided transactions are aborted, and committed ones continue.
     *
     * <p>Also resets the {@link #checksums}, and excludes the open transactions from them. Backups
     * use the checksums to detect partly applied transactions. Without the reset, the failover
     * could make later backups look inconsistent.
     */
    public void beginEpoch() {
        for (Transaction txn : List.copyOf(coordinated.values())) {
            if (txn.decision().isPresent()) continue;
            var timedOut = new Rejection.TxnTimedOut(txn.id().coordinator());
            decide(txn, new Decision.Abort(new Outcome.Refused(timedOut)));
            drop(txn.id());
        }
        for (TxnId id : List.copyOf(parts.keySet())) {
            if (parts.get(id) instanceof PartState.Prepared(var part, _, var usage, int bytes))
                vote(id, new PartState.Prepared(part, List.of(), usage, bytes));
        }
        for (GroupId other : List.copyOf(checksums.keySet())) {
            rows.delete(TxnRows.key(TxnRows.CHECKSUM, other));
            rows.remove(checksums, other);
        }
        skipNumbers();
    }

    /** The hash of a transaction id. Finishing a transaction adds it to {@link #checksums}. */
    public long hash(TxnId id) {
        return digest.of(TxnRows.key(TxnRows.PART, id), Bytes.EMPTY).low();
    }

    private void setLastNumber(long number) {
        long before = lastNumber;
        rows.onUndo(() -> lastNumber = before);
        lastNumber = number;
        rows.put(TxnRows.LAST_KEY, TxnRows.row(to -> to.varint(number)));
    }

    public void decide(Transaction txn, Decision decision) {
        rows.put(TxnRows.decisionKey(txn.id()), TxnRows.row(to -> TxnCodec.write(to, decision)));
        rows.put(coordinated, txn.id().number(), txn.with(decision));
    }

    /** Removes a transaction that this group coordinates, and this group's own part in it. */
    public void close(TxnId id) {
        rows.delete(TxnRows.key(TxnRows.TRANSACTION, id));
        rows.delete(TxnRows.decisionKey(id));
        rows.remove(coordinated, id.number());
        drop(id);
    }

    /** The state of this group's share of each transaction, by transaction id. */
    public SortedMap<TxnId, PartState> parts() {
        return Collections.unmodifiableSortedMap(parts);
    }

    /** This group's parts of the transactions of one coordinator. */
    public SortedMap<TxnId, PartState> partsOf(GroupId coordinator) {
        return parts().subMap(new TxnId(coordinator, 0), new TxnId(coordinator, Long.MAX_VALUE));
    }

    public Optional<PartState> part(TxnId id) {
        return Optional.ofNullable(parts.get(id));
    }

    /**
     * Whether this group has learned from the coordinator that a transaction is closed: aborted, or
     * finished by every group.
     */
    public boolean hasReleased(TxnId id) {
        return released(id.coordinator()).isClosed(id.number());
    }

    /** What this group has learned from a coordinator about its closed transactions. */
    public OpenTxns released(GroupId coordinator) {
        return open.getOrDefault(coordinator, OpenTxns.UNKNOWN);
    }

    /** Records this group's vote on a transaction. A yes vote locks the keys. */
    public void vote(TxnId id, PartState vote) {
        set(id, vote, List.of());
    }

    /**
     * Records that this group has applied its part of a transaction, and unlocks the keys.
     *
     * @param writers the other groups in which the transaction writes; see {@link
     *     Command.MultiTxn#writersBeside}
     */
    public void finish(TxnId id, List<GroupId> writers, long revision, List<Outcome> results) {
        set(id, new PartState.Finished(revision), results);
        long hash = hash(id);
        for (GroupId other : writers) {
            long sum = checksums.getOrDefault(other, 0L) + hash;
            rows.put(TxnRows.key(TxnRows.CHECKSUM, other), TxnRows.row(to -> to.fixedLong(sum)));
            rows.put(checksums, other, sum);
        }
    }

    /**
     * Reads from the store the results of the operations that this group ran for a finished
     * cross-group transaction. Do not call this while a batch of entries is being applied.
     */
    public Results results(TxnId id) {
        Bytes row = rows.stored(TxnRows.key(TxnRows.PART, id)).orElseThrow();
        return new Results(TxnRows.results(row), row.size());
    }

    /**
     * A checksum for each other group. It sums the hashes of the finished transactions that wrote
     * to both that group and this one. If two groups hold the same checksum for each other, they
     * have applied the same shared transactions.
     */
    public SortedMap<GroupId, Long> checksums() {
        return Collections.unmodifiableSortedMap(checksums);
    }

    /**
     * Compares the groups' {@link #checksums}, and returns the groups that disagree on which
     * cross-group transactions were applied. Also returns each group that shares transactions with
     * a group missing from the map, unless the missing group was deleted.
     *
     * @param hasEnded whether a group was deleted
     */
    public static SortedSet<GroupId> torn(
            Map<GroupId, SortedMap<GroupId, Long>> checksums, Predicate<GroupId> hasEnded) {
        SortedSet<GroupId> torn = new TreeSet<>();
        for (GroupId group : checksums.keySet()) {
            SortedMap<GroupId, Long> own = checksums.get(group);
            for (GroupId other : own.keySet()) {
                if (!checksums.containsKey(other)) {
                    if (!hasEnded.test(other)) torn.add(group);
                } else if (!own.get(other).equals(checksums.get(other).get(group))) {
                    torn.addAll(List.of(group, other));
                }
            }
        }
        return torn;
    }

    /**
     * Records which cross-group transactions the group {@code coordinator} has finished, and
     * removes this group's part of each of them. A coordinator that was lost and has begun again
     * knows nothing of its earlier generations, so their parts stay.
     */
    public void release(GroupId coordinator, OpenTxns news) {
        OpenTxns known = released(coordinator).merge(news);
        rows.put(TxnRows.key(TxnRows.OPEN, coordinator), TxnRows.row(known::write));
        rows.put(open, coordinator, known);
        for (TxnId id : List.copyOf(partsOf(coordinator).keySet())) {
            boolean isKnown =
                    news.equals(OpenTxns.NONE)
                            || id.generation() == TxnId.generationOf(news.through());
            if (isKnown && known.isClosed(id.number())) drop(id);
        }
    }

    /** The {@linkplain TxnId#generation generation} of the transactions that this group begins. */
    public int generation() {
        return TxnId.generationOf(lastNumber);
    }

    /** What this group knows of the transactions of each group that was lost. */
    public SortedMap<GroupId, Termination> terminations() {
        return Collections.unmodifiableSortedMap(terminations);
    }

    public Termination termination(GroupId coordinator) {
        return terminations.getOrDefault(coordinator, Termination.NONE);
    }

    /** Whether this group has recorded that a transaction's coordinator is lost. */
    public boolean isOrphan(TxnId id) {
        return termination(id.coordinator()).isOrphan(id);
    }

    /**
     * Records the loss of a coordinator, and which of its transactions this group has applied.
     * Removes the parts of those that need nothing more.
     */
    public void terminate(Command.Terminate step) {
        GroupId lost = step.coordinator();
        if (step.known().losses() > termination(lost).losses()) resetChecksum(lost);
        Termination known = termination(lost).merge(step.known());
        var committed = new TreeSet<>(known.committed());
        for (TxnId id : List.copyOf(partsOf(lost).keySet())) {
            if (!known.isOrphan(id)) continue;
            if (parts.get(id) instanceof PartState.Finished) committed.add(id.number());
            boolean isAborted =
                    step.isFinal() && step.known().isOrphan(id) && !known.isCommitted(id);
            if (isAborted || !(parts.get(id) instanceof PartState.Prepared)) drop(id);
        }
        var next = new Termination(known.losses(), committed);
        rows.put(TxnRows.key(TxnRows.TERMINATION, lost), TxnRows.row(next::write));
        rows.put(terminations, lost, next);
    }

    /** A lost group begins again without checksums, and later backups must not look torn. */
    private void resetChecksum(GroupId lost) {
        rows.delete(TxnRows.key(TxnRows.CHECKSUM, lost));
        rows.remove(checksums, lost);
        for (TxnId id : List.copyOf(parts.keySet())) {
            if (parts.get(id)
                            instanceof
                            PartState.Prepared(var part, var writers, var usage, int bytes)
                    && writers.contains(lost)) {
                List<GroupId> others = writers.stream().filter(its -> !its.equals(lost)).toList();
                vote(id, new PartState.Prepared(part, others, usage, bytes));
            }
        }
    }

    /** Removes this group's part of a cross-group transaction, and releases its locks. */
    public void drop(TxnId id) {
        rows.delete(TxnRows.key(TxnRows.PART, id));
        PartState part = parts.get(id);
        if (part == null) return;
        forget(id);
        rows.onUndo(() -> hold(id, part));
    }

    /**
     * Stores this group's share of a transaction. The in-memory copy is decoded from the new row,
     * so that it does not keep the log's buffer alive.
     */
    private void set(TxnId id, PartState part, List<Outcome> results) {
        drop(id);
        Bytes row = TxnRows.part(part, results);
        rows.put(TxnRows.key(TxnRows.PART, id), row);
        hold(id, TxnRows.part(new RowReader(row, "a part")));
        rows.onUndo(() -> forget(id));
    }

    private void hold(TxnId id, PartState part) {
        parts.put(id, part);
        if (!(part instanceof PartState.Prepared prepared)) return;
        unlocks.put(id, locks.add(Footprint.of(prepared.part().txn())));
        prepared.reserved().forEach(this::reserve);
    }

    private void forget(TxnId id) {
        if (!(parts.remove(id) instanceof PartState.Prepared prepared)) return;
        unlocks.remove(id).run();
        prepared.reserved()
                .forEach((keyspace, usage) -> reserve(keyspace, Usage.NONE.minus(usage)));
    }

    private void reserve(int keyspace, Usage more) {
        reserved.merge(keyspace, more, Usage::plus);
        reserved.remove(keyspace, Usage.NONE);
    }
}
