package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Usage;
import io.quorate.core.state.batch.EntryChanges;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * The keyspaces, and how much each holds. Every change updates the counts, in the same batch. Ids
 * are never reused, so a late command for a deleted keyspace never reaches a new one with the same
 * name.
 */
public final class KeyspaceTable implements StateTable {

    /** The key of a keyspace's metadata row is this letter, and then its id in four bytes. */
    private static final char LETTER = 's';

    /** The row with the highest keyspace id ever assigned. */
    private static final Bytes LAST_KEY = RowLayout.prefix(LETTER);

    private final IncrementalDigest digest;
    private final HistoryUsageTable history;
    private final NavigableMap<Integer, Keyspace> keyspaces = new TreeMap<>();
    private final Map<String, Integer> names = new TreeMap<>();
    private final TreeSet<Integer> deleted = new TreeSet<>();

    /**
     * Whether to skip removing a deleted keyspace's rows. False in group 1, which holds many
     * keyspaces. True in every other group: it holds one keyspace, and deleting that keyspace drops
     * the group's whole store.
     */
    private final boolean keepsDeleted;

    private int last = Keyspaces.DEFAULT;

    private final Map<Integer, Optional<Keyspace>> changed = new LinkedHashMap<>();
    private final Map<String, Optional<Integer>> changedNames = new LinkedHashMap<>();

    /** Each keyspace as it was when its quota last refused a write. No outcome depends on this. */
    private final Map<Integer, Keyspace> whenRefused = new TreeMap<>();

    private int pendingLast;

    private List<Integer> lastDeleted = List.of();

    public KeyspaceTable(Store store, IncrementalDigest digest) {
        this.digest = digest;
        this.history = new HistoryUsageTable(store, digest);
        this.keepsDeleted = InitialState.idBase(store) != 0;
        store.forEachMeta(
                key(0),
                RowLayout.prefix(LETTER + 1),
                (key, row) -> set(Keyspace.decode(id(key), row)));
        if (!keyspaces.containsKey(Keyspaces.DEFAULT))
            set(Keyspace.ofDefault(countUsage(store, Keyspaces.DEFAULT)));
        store.meta(LAST_KEY)
                .ifPresent(row -> last = new RowReader(row, "the last keyspace's row").intVarint());
        begin();
    }

    static Bytes key(int id) {
        byte[] to = {LETTER, 0, 0, 0, 0};
        BigEndian.putInt(to, 1, id);
        return Bytes.wrap(to);
    }

    private static int id(Bytes key) {
        return BigEndian.getInt(key.array(), key.arrayOffset() + 1);
    }

    /** Counts a keyspace's keys and bytes by a scan. Used if the store has no saved totals. */
    private static Usage countUsage(Store store, int keyspace) {
        Usage usage = Usage.NONE;
        Bytes from = RowLayout.begin(keyspace, Bytes.EMPTY);
        Bytes to = RowLayout.end(keyspace, Bytes.EMPTY);
        try (StoreView view = store.view();
                StoreCursor rows = view.cursor(ColumnFamily.LATEST, from, to)) {
            for (; rows.isValid(); rows.next()) {
                usage = usage.plus(size(rows.key(), VersionRow.whole(rows.value())));
            }
        }
        return usage;
    }

    private void set(Keyspace keyspace) {
        keyspaces.put(keyspace.id(), keyspace);
        if (keyspace.isLive()) names.put(keyspace.name(), keyspace.id());
        else deleted.add(keyspace.id());
    }

    @Override
    public void begin() {
        changed.clear();
        changedNames.clear();
        history.begin();
        pendingLast = last;
    }

    /** The live keyspaces in the order of their creation. Not to be called during a batch. */
    public List<Keyspace> all() {
        return keyspaces.values().stream().filter(Keyspace::isLive).toList();
    }

    /** The live keyspace with this name. Not to be called during a batch. */
    public Optional<Keyspace> named(String name) {
        return Optional.ofNullable(names.get(name)).map(keyspaces::get);
    }

    /** Skips this many keyspace ids, so that they are never assigned. */
    public void skipNumbers(int count) {
        pendingLast = Math.min(pendingLast, Integer.MAX_VALUE - count) + count;
    }

    public HistoryUsageTable history() {
        return history;
    }

    /** The keyspaces that the last batch deleted. */
    public List<Integer> lastDeleted() {
        return lastDeleted;
    }

    /** The size of the live keys and values of all keyspaces. */
    public long bytes() {
        return keyspaces.values().stream().mapToLong(its -> its.usage().bytes()).sum();
    }

    public boolean isLive(int id) {
        return live(id).isPresent();
    }

    /** Whether a keyspace is deleted but not yet purged. Not to be called during a batch. */
    public boolean isDeleted(int id) {
        return deleted.contains(id);
    }

    public Optional<Keyspace> live(int id) {
        return find(id).filter(Keyspace::isLive);
    }

    private Optional<Keyspace> find(int id) {
        Optional<Keyspace> inBatch = changed.get(id);
        return inBatch == null ? Optional.ofNullable(keyspaces.get(id)) : inBatch;
    }

    boolean isTaken(String name) {
        Optional<Integer> inBatch = changedNames.get(name);
        return inBatch == null ? names.containsKey(name) : inBatch.isPresent();
    }

    public Outcome create(Command.CreateKeyspace command, LongSupplier nextRevision) {
        String name = command.name();
        if (isTaken(name)) return new Outcome.Refused(new Rejection.KeyspaceExists(name));
        if (count() >= Limits.KEYSPACES_MAX || pendingLast == Integer.MAX_VALUE) {
            return new Outcome.Refused(new Rejection.TooManyKeyspaces(Limits.KEYSPACES_MAX));
        }
        long revision = nextRevision.getAsLong();
        var keyspace =
                new Keyspace(
                        ++pendingLast,
                        name,
                        revision,
                        command.replication(),
                        command.limits(),
                        Usage.NONE,
                        Keyspace.Stage.LIVE);
        changedNames.put(name, Optional.of(keyspace.id()));
        return changed(keyspace, revision);
    }

    /**
     * Lists a keyspace whose creation is lost from the log. An older keyspace with its name must
     * have been deleted by the lost entries, and is deleted again.
     */
    void adopt(Keyspace keyspace, long revision) {
        if (find(keyspace.id()).isPresent()) return;
        changedNames
                .getOrDefault(keyspace.name(), Optional.ofNullable(names.get(keyspace.name())))
                .ifPresent(older -> delete(new Command.DeleteKeyspace(older), () -> revision));
        pendingLast = Math.max(pendingLast, keyspace.id());
        changedNames.put(keyspace.name(), Optional.of(keyspace.id()));
        changed(keyspace, revision);
    }

    /** Counts the keyspaces, including deleted ones that still have rows. */
    private int count() {
        int count = keyspaces.size();
        for (var each : changed.entrySet()) {
            if (!keyspaces.containsKey(each.getKey())) count++;
            if (each.getValue().isEmpty()) count--;
        }
        return count;
    }

    public Outcome alter(Command.AlterKeyspace command, LongSupplier nextRevision) {
        Optional<Keyspace> found = live(command.keyspace());
        if (found.isEmpty()) return unknown(command.keyspace());
        Keyspace keyspace = found.get();
        KeyspaceLimits limits = keyspace.limits().altered(command.limits());
        return changed(keyspace.with(limits), nextRevision.getAsLong());
    }

    /** Deletes a keyspace. Clients can no longer reach its keys; later entries remove them. */
    Outcome delete(Command.DeleteKeyspace command, LongSupplier nextRevision) {
        Optional<Keyspace> found = live(command.keyspace());
        if (found.isEmpty()) return unknown(command.keyspace());
        changedNames.put(found.get().name(), Optional.empty());
        return changed(found.get().deleted(), nextRevision.getAsLong());
    }

    private Outcome changed(Keyspace keyspace, long revision) {
        changed.put(keyspace.id(), Optional.of(keyspace));
        return new Outcome.OfKeyspace(revision, keyspace);
    }

    private static Outcome unknown(int keyspace) {
        return new Outcome.Refused(new Rejection.UnknownKeyspace(keyspace));
    }

    /** Why a value of this size cannot be put; empty if it can. */
    public Optional<Rejection> whyNotPut(int id, int valueBytes) {
        Optional<Keyspace> keyspace = live(id);
        if (keyspace.isEmpty()) return Optional.of(new Rejection.UnknownKeyspace(id));
        KeyspaceLimits limits = keyspace.get().limits();
        return limits.isTooLarge(valueBytes)
                ? Optional.of(new Rejection.ValueTooLarge(limits.valueBytesMax()))
                : Optional.empty();
    }

    /**
     * The rejection if a command's changes would exceed a keyspace's quota; else empty.
     *
     * @param reserved how much prepared transactions will add to a keyspace
     */
    public Optional<Rejection> checkQuota(
            List<EntryChanges.Change> changes, IntFunction<Usage> reserved) {
        Optional<Rejection> full = checkLiveQuota(changes, reserved);
        return full.isPresent() ? full : checkHistoryQuota(changes);
    }

    /** Only a history that is full already refuses a put, so that a compaction lets any put in. */
    private Optional<Rejection> checkHistoryQuota(List<EntryChanges.Change> changes) {
        if (history.bytes() == 0) return Optional.empty();
        for (EntryChanges.Change change : changes) {
            if (change.left().isEmpty()) continue;
            Keyspace keyspace = find(RowLayout.keyspace(change.row())).orElseThrow();
            if (!history.hasReached(keyspace.limits())) continue;
            var reached = new KeyspaceLimits(0, 0, 0, keyspace.limits().historyBytesMax());
            return Optional.of(new Rejection.KeyspaceFull(keyspace.name(), reached));
        }
        return Optional.empty();
    }

    /** Like {@link #checkQuota}, for changes that leave no history. */
    public Optional<Rejection> checkLiveQuota(
            List<EntryChanges.Change> changes, IntFunction<Usage> reserved) {
        Map<Keyspace, Usage> growth = new LinkedHashMap<>();
        for (EntryChanges.Change change : changes) {
            Keyspace keyspace = find(RowLayout.keyspace(change.row())).orElseThrow();
            if (!keyspace.limits().hasQuota()) continue;
            growth.merge(keyspace, growth(change), Usage::plus);
        }
        for (var each : growth.entrySet()) {
            Keyspace keyspace = each.getKey();
            Usage before = keyspace.usage().plus(reserved.apply(keyspace.id()));
            if (keyspace.limits().isExceeded(before, before.plus(each.getValue()))) {
                whenRefused.put(keyspace.id(), keyspace);
                return Optional.of(new Rejection.KeyspaceFull(keyspace.name(), keyspace.limits()));
            }
        }
        return Optional.empty();
    }

    /**
     * Whether a keyspace's history is at its limit, or its quota has refused a write and its size
     * and limits are still the same.
     */
    public boolean isFull(int id) {
        return live(id).filter(
                        now -> history.hasReached(now.limits()) || now.equals(whenRefused.get(id)))
                .isPresent();
    }

    /** Updates a keyspace's usage for a change. */
    public void changed(EntryChanges.Change change) {
        grow(RowLayout.keyspace(change.row()), growth(change));
    }

    /** Counts a change toward its keyspace's limit on history. */
    public void addedToHistory(EntryChanges.Change change) {
        addedToHistory(
                RowLayout.keyspace(change.row()),
                change.id().revision(),
                new Usage(1, historyBytes(change)));
    }

    /** The size of a change's key, and of the value that it supersedes. */
    public static long historyBytes(EntryChanges.Change change) {
        return (long) RowLayout.keyBytes(change.row())
                + change.live().map(VersionRow::valueBytes).orElse(0);
    }

    /**
     * Counts the changes of a revision, given their number and the bytes of keys and old values.
     */
    public void addedToHistory(int keyspace, long revision, Usage ended) {
        history.add(find(keyspace).orElseThrow().limits(), revision, ended);
    }

    /** Reduces a keyspace's usage by the total usage of a batch of removed keys. */
    public void removed(int keyspace, Usage keys) {
        grow(keyspace, Usage.NONE.minus(keys));
    }

    /** What one live key adds to its keyspace's usage. */
    public static Usage size(Bytes row, VersionRow live) {
        return new Usage(1, RowLayout.keyBytes(row) + live.valueBytes());
    }

    /** How much a put or delete changes its keyspace's usage. */
    public static Usage growth(EntryChanges.Change change) {
        if (change.left().isPresent() && change.live().isPresent()) {
            return new Usage(
                    0, change.left().get().valueBytes() - change.live().get().valueBytes());
        }
        if (change.left().isPresent()) return size(change.row(), change.left().get());
        return Usage.NONE.minus(size(change.row(), change.live().orElseThrow()));
    }

    private void grow(int id, Usage by) {
        Keyspace keyspace = find(id).orElseThrow();
        changed.put(id, Optional.of(keyspace.with(keyspace.usage().plus(by))));
    }

    /** Whether deleted keyspaces have rows to remove. Not to be called during a batch. */
    public boolean hasDeleted() {
        return !keepsDeleted && !deleted.isEmpty();
    }

    /**
     * The lowest id among the deleted keyspaces that still have rows, including the effects of the
     * current batch so far. It is the same on every replica, however the log entries are batched.
     */
    public OptionalInt nextDeleted() {
        if (keepsDeleted || (deleted.isEmpty() && changed.isEmpty())) return OptionalInt.empty();
        IntStream before = deleted.stream().mapToInt(id -> id).filter(id -> find(id).isPresent());
        IntStream inBatch =
                changed.values().stream()
                        .flatMap(Optional::stream)
                        .filter(keyspace -> !keyspace.isLive())
                        .mapToInt(Keyspace::id);
        return IntStream.concat(before.limit(1), inBatch).min();
    }

    /** Removes a deleted keyspace that has no rows any more. */
    public void purge(int id) {
        changed.put(id, Optional.empty());
    }

    @Override
    public void write(StoreBatch batch) {
        history.write(batch);
        changed.forEach(
                (id, keyspace) -> digest.set(batch, key(id), keyspace.map(Keyspace::encode)));
        if (pendingLast != last) digest.put(batch, LAST_KEY, RowLayout.varint(pendingLast));
    }

    @Override
    public void commit() {
        history.commit();
        List<Integer> gone = new ArrayList<>();
        changed.forEach((id, keyspace) -> {
            Keyspace before = keyspaces.remove(id);
            boolean wasLive = before != null && before.isLive();
            deleted.remove(id);
            if (keyspace.isEmpty()) whenRefused.remove(id);
            keyspace.ifPresent(this::set);
            if (wasLive && keyspace.filter(Keyspace::isLive).isEmpty()) gone.add(id);
        });
        changedNames.forEach((name, id) -> {
            if (id.isPresent()) names.put(name, id.get());
            else names.remove(name);
        });
        last = pendingLast;
        lastDeleted = gone;
        begin();
    }
}
