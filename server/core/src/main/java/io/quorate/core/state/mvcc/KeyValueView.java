package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Digest;
import io.quorate.core.command.Selection;
import io.quorate.core.command.Version;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.digest.DigestScan;
import io.quorate.core.state.mvcc.PurgeRows.PurgePage;
import io.quorate.core.state.mvcc.RangeCursor.LatestKeys;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreView;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A read-only MVCC snapshot: the key-value state at the moment when the view was taken, with all
 * earlier revisions. Any thread may use it, but only one at a time.
 *
 * @param applied the last log entry that the view shows
 * @param compactedRevision the first revision that can be read or watched; 0 if history was never
 *     compacted
 * @param digest the incrementally maintained state hash. A scan of the rows gives the same, unless
 *     they are corrupt
 */
public record KeyValueView(
        StoreView store,
        LogId applied,
        long revision,
        long compactedRevision,
        Digest digest,
        RangeCounts counts)
        implements AutoCloseable {

    /** A scan that recomputes the digest from the rows. Closing the scan closes this view. */
    public DigestScan scan() {
        return new DigestScan(store);
    }

    /**
     * This view, reaching back to a revision whose rows are held, even if it is compacted. Closing
     * either view closes both.
     */
    public KeyValueView backTo(long held) {
        return new KeyValueView(
                store, applied, revision, Math.min(held, compactedRevision), digest, counts);
    }

    /** The live version of a key. */
    public Optional<Version> get(int keyspace, Bytes key) {
        return store.get(ColumnFamily.LATEST, RowLayout.latest(keyspace, key))
                .map(row -> VersionRow.whole(row).version(store));
    }

    /** A key's version as of revision {@code at}, which must not exceed {@link #revision()}. */
    public Optional<Version> getAt(int keyspace, Bytes key, long at) {
        requireReadable(at);
        Bytes row = RowLayout.latest(keyspace, key);
        Optional<Bytes> latest = store.get(ColumnFamily.LATEST, row);
        return VersionChain.versionAt(
                        store, latest, () -> VersionChain.nextIndexedChange(store, row, at), at)
                .map(found -> found.version(store));
    }

    /**
     * The live keys from {@code start} to the exclusive end, ascending. An empty bound means that
     * the range is open on that side.
     */
    public RangeCursor range(int keyspace, Bytes start, Bytes endOrEmpty) {
        return rangeAt(keyspace, start, endOrEmpty, revision, Selection.ALL);
    }

    /** The keys of a range that were live at a revision, filtered and sorted as selected. */
    public RangeCursor rangeAt(
            int keyspace, Bytes start, Bytes endOrEmpty, long at, Selection selection) {
        requireReadable(at);
        KeySpan span = KeySpan.ofRange(keyspace, start, endOrEmpty);
        RangeCursor.Keys keys =
                at == revision
                        ? new LatestKeys(store.cursor(ColumnFamily.LATEST, span.from(), span.to()))
                        : new HistoricalKeys(store, span, at);
        return new RangeCursor(store, keys, selection);
    }

    /**
     * How many keys of a span were live at a revision.
     *
     * @param isWanted false cancels the count, whose result is then meaningless
     */
    public long countAt(KeySpan span, long at, BooleanSupplier isWanted) {
        requireReadable(at);
        return new KeyCounter(store, revision, compactedRevision, counts, isWanted).count(span, at);
    }

    /**
     * Reads a page of changes for each of several watches, in one scan up to the view's revision.
     *
     * @param readers the watches; none may begin before {@link #compactedRevision}
     * @param bytesMax the limit on each page's size, counted by {@link KeyEvent#bytes}; the first
     *     event may exceed it
     * @param rowsMax how many changes to scan, including those that no watch selects
     */
    public List<FeedPage> changes(List<FeedReader> readers, int bytesMax, int rowsMax) {
        return new ChangeFeed(store, readers, bytesMax).pages(revision, rowsMax);
    }

    /**
     * A page of the changes that can be removed because they precede {@link #compactedRevision}.
     *
     * @param from where the last page ended
     * @param rowsMax the limit on the number of changes
     */
    public PurgePage purgePage(ChangeId from, int rowsMax) {
        return PurgeScan.page(store, from, compactedRevision, rowsMax);
    }

    private void requireReadable(long at) {
        InvariantViolation.require(
                at >= compactedRevision && at <= revision,
                "revision %d is asked of a view of %d to %d",
                at,
                compactedRevision,
                revision);
    }

    @Override
    public void close() {
        store.close();
    }
}
