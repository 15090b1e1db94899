package io.quorate.core.state.batch;

import io.quorate.core.Bytes;
import io.quorate.core.command.Version;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.VersionChain;
import io.quorate.core.state.row.BatchCost;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.EmptyRanges;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The changes of one log entry, before they are added to the store's write batch. The entry's later
 * operations see these changes. If the entry is refused, the changes are dropped. They share one
 * revision, and are numbered within that revision by an ordinal.
 */
public final class EntryChanges {

    /** Receives live keys in ascending order. */
    public interface Visitor {
        /** Receives a key in its stored form, and its version. Returns whether to continue. */
        boolean visit(Bytes row, VersionRow live);
    }

    /** Decides how a new version is stored. */
    public interface Layout {
        /** Returns the row that was made for this row key, or a stub of that row. */
        VersionRow of(Bytes row, VersionRow made);
    }

    /** Is notified of each change that is added to the batch. */
    public interface Listener {

        /** Called when a key is put or deleted. */
        void changed(Change change);

        /** Called when a change is also kept in the history. */
        void addedToHistory(Change change);

        /** Called when a row of a deleted keyspace is purged. A purge creates no revision. */
        void dropped(Bytes row, VersionRow live);
    }

    /**
     * What one change does to a key. The rows are decoded once, when the change is created.
     *
     * @param row the stored form of the key in LATEST, the table of current versions
     * @param live the key's version before the change; empty if the key did not exist
     * @param left the key's version after the change; empty for a delete
     * @param head the metadata of the version before the change
     * @param lease the lease of the version after the change; 0 for none
     */
    public record Change(
            Bytes row,
            ChangeId id,
            Optional<VersionRow> live,
            Optional<VersionRow> left,
            Optional<VersionRow.Head> head,
            long lease) {

        /** The version that the change supersedes, in the form that the history keeps. */
        Optional<VersionRow> ended() {
            return left.isPresent() ? live : live.map(VersionRow::deleted);
        }

        /** The lease of the superseded version; 0 for none. */
        public long leaseBefore() {
            return head.map(VersionRow.Head::lease).orElse(0L);
        }
    }

    private final BatchChanges batchChanges;
    private final Layout layout;
    private final Listener listener;
    private final LiveRows liveRows;
    private final BatchCost cost;
    private final List<Change> changes = new ArrayList<>();
    private final Map<Bytes, VersionRow> dropped = new LinkedHashMap<>();
    private final ChangedRows rows = new ChangedRows();

    /** Collects changes on top of those of the batch's earlier entries. */
    public EntryChanges(
            BatchChanges batchChanges, Layout layout, Listener listener, EmptyRanges empty) {
        this.layout = layout;
        this.batchChanges = batchChanges;
        this.listener = listener;
        this.cost = batchChanges.cost();
        this.liveRows = new LiveRows(empty, batchChanges.rows(), rows, cost);
    }

    /** Drops all changes, because another entry begins. */
    public void begin() {
        changes.clear();
        dropped.clear();
        rows.clear();
        liveRows.begin();
    }

    /** The store's revision once this entry's changes are applied. */
    public long revision() {
        return changes.isEmpty() ? batchChanges.revision() : batchChanges.revision() + 1;
    }

    /** A key's current version, including unwritten changes; empty if the key does not exist. */
    public Optional<VersionRow> live(Bytes row) {
        Optional<VersionRow> live = rows.get(row).orElseGet(() -> batchChanges.latest(row));
        cost.countRow(row.size() + live.map(VersionRow::size).orElse(0));
        return live;
    }

    /** A live row's version, with its value. */
    public Version version(VersionRow live) {
        return batchChanges.version(live);
    }

    /** Visits the live keys of a range, as they are after the changes so far. */
    public void scan(KeySpan span, Visitor visitor) {
        try (StoreView view = batchChanges.storeView()) {
            liveRows.visit(view, new EmptyRanges.Span(span.from(), span.to()), visitor);
        }
    }

    /** Puts a value under a row key. {@code live} is the key's current version, if it has one. */
    public void put(Bytes row, Optional<VersionRow> live, Bytes value, long lease) {
        put(next(), row, live, value, lease);
    }

    /** A put under a given id, which must be above that of every stored change. */
    public void put(ChangeId id, Bytes row, Optional<VersionRow> live, Bytes value, long lease) {
        Optional<VersionRow.Head> head = live.map(VersionRow::readHead);
        VersionRow made =
                head.isPresent()
                        ? VersionRow.after(head.get(), id, value, lease)
                        : VersionRow.created(id, value, lease);
        add(new Change(row, id, live, Optional.of(layout.of(row, made)), head, lease));
    }

    /** Deletes the key stored at the row key {@code row}. {@code live} is its current version. */
    public void delete(Bytes row, VersionRow live) {
        delete(next(), row, live);
    }

    /** A delete under a given id, which must be above that of every stored change. */
    public void delete(ChangeId id, Bytes row, VersionRow live) {
        add(deletion(row, id, live));
    }

    /**
     * Sets a key to a version as it is, for {@link #commitWithoutHistory}. It never becomes a stub,
     * because it has no id of its own to store the value under.
     */
    public void replace(Bytes row, Optional<VersionRow> live, Version by) {
        var left = Optional.of(VersionRow.of(by));
        add(new Change(row, next(), live, left, live.map(VersionRow::readHead), by.lease()));
    }

    private static Change deletion(Bytes row, ChangeId id, VersionRow live) {
        var head = Optional.of(live.deleted().readHead());
        return new Change(row, id, Optional.of(live), Optional.empty(), head, 0);
    }

    /** Writes only the history rows of a delete, without removing the key's current row. */
    public static void writeHistoryOfDelete(
            StoreBatch batch, Bytes row, ChangeId id, VersionRow live) {
        supersede(batch, deletion(row, id, live), live.deleted(), new LinkedHashSet<>());
    }

    /** Removes a row of a deleted keyspace, which no client can see any more. */
    public void drop(Bytes row, VersionRow live) {
        dropped.put(row, live);
    }

    /** The entry's changes so far, in order. */
    public List<Change> changes() {
        return changes;
    }

    private ChangeId next() {
        return new ChangeId(batchChanges.revision() + 1, changes.size());
    }

    private void add(Change change) {
        changes.add(change);
        rows.set(change.row(), change.left());
    }

    /** Adds to the batch the removal of each row that was passed to {@link #drop}. */
    public void commitDropped(StoreBatch batch) {
        dropped.forEach((row, live) -> {
            batchChanges.set(row, Optional.empty());
            if (live.isStub()) batch.delete(ColumnFamily.VALUES, live.valueKey());
            listener.dropped(row, live);
        });
    }

    /** Adds the changes to the batch, and keeps nothing of the versions that they supersede. */
    public void commitWithoutHistory(StoreBatch batch) {
        for (Change change : changes) {
            change.live()
                    .filter(VersionRow::isStub)
                    .ifPresent(stub -> batch.delete(ColumnFamily.VALUES, stub.valueKey()));
            batchChanges.set(change.row(), change.left());
            listener.changed(change);
        }
    }

    /** Adds the changes to the batch. */
    public void commit(StoreBatch batch) {
        if (changes.isEmpty()) return;
        batchChanges.advance();
        commitWithoutRevision(batch);
    }

    /** Adds changes with given ids to the batch, and leaves the state's revision as it is. */
    public void commitWithoutRevision(StoreBatch batch) {
        Set<Bytes> indexed = new LinkedHashSet<>();
        for (Change change : changes) {
            if (change.ended().isPresent()) {
                supersede(batch, change, change.ended().get(), indexed);
            } else {
                batch.put(ColumnFamily.CHANGES, RowLayout.change(change.id()), change.row());
            }
            change.left().filter(VersionRow::isStub).ifPresent(stub -> writeValue(batch, stub));
            batchChanges.set(change.row(), change.left());
            listener.changed(change);
            listener.addedToHistory(change);
        }
    }

    private static void writeValue(StoreBatch batch, VersionRow stub) {
        batch.put(ColumnFamily.VALUES, stub.valueKey(), stub.tail());
    }

    /**
     * Stores a version that was overwritten or deleted. Tombstones and every 16th version of a key
     * also get a row in HISTORY, the sparse index of old versions. If one log entry replaces
     * several such versions of a key, only the first gets a row. All earlier versions of the key
     * can be reached from that row.
     */
    private static void supersede(
            StoreBatch batch, Change change, VersionRow ended, Set<Bytes> indexed) {
        Bytes row = change.row();
        ChangeId id = change.id();
        VersionRow stored = ended.stored();
        batch.put(ColumnFamily.CHANGES, RowLayout.change(id), row, stored.head(), stored.tail());
        if (!VersionChain.isIndexed(change.head().orElseThrow()) || !indexed.add(row)) return;
        Bytes indexValue = RowLayout.ordinal(id.ordinal());
        batch.put(ColumnFamily.HISTORY, RowLayout.historyKeyOf(row, id.revision()), indexValue);
    }
}
