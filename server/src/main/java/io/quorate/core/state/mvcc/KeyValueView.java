package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Digest;
import io.quorate.core.command.Selection;
import io.quorate.core.command.Version;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.digest.DigestScan;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A read-only MVCC snapshot: the key-value state at the moment when the view was taken, with all
 * earlier revisions. Any thread may use it, but only one at a time.
 */
public final class KeyValueView implements AutoCloseable {

    private final StoreView view;
    private final LogId applied;
    private final long revision;
    private final long compacted;
    private final Digest digest;
    private final RangeCounts counts;

    public KeyValueView(
            StoreView view,
            LogId applied,
            long revision,
            long compacted,
            Digest digest,
            RangeCounts counts) {
        this.counts = counts;
        this.digest = digest;
        this.view = view;
        this.applied = applied;
        this.revision = revision;
        this.compacted = compacted;
    }

    /** The last entry that the view shows. */
    public LogId applied() {
        return applied;
    }

    /** The revision that the view shows. */
    public long revision() {
        return revision;
    }

    /**
     * The incrementally maintained state hash. A scan of the rows gives the same, unless they are
     * corrupt.
     */
    public Digest digest() {
        return digest;
    }

    /** Computes the digest again from the rows. The scan closes the view. */
    public DigestScan scan() {
        return new DigestScan(view);
    }

    /** A cursor over a range of metadata rows, such as those of leases. The caller closes it. */
    public StoreCursor metaRows(Bytes from, Bytes to) {
        return view.cursor(ColumnFamily.META, from, to);
    }

    /** The live version of a key. */
    public Optional<Version> get(int keyspace, Bytes key) {
        return view.get(ColumnFamily.LATEST, RowLayout.latest(keyspace, key))
                .map(VersionRow::decode);
    }

    /**
     * The version of a key that was live at a revision.
     *
     * @param at at most {@link #revision()}
     */
    public Optional<Version> getAt(int keyspace, Bytes key, long at) {
        requireReadable(at);
        Bytes row = RowLayout.latest(keyspace, key);
        Optional<Bytes> latest = view.get(ColumnFamily.LATEST, row);
        Optional<ChangeId> last = latest.map(live -> VersionRow.headOf(live).change());
        if (last.isPresent() && last.get().revision() <= at) return latest.map(VersionRow::decode);
        Optional<ChangeId> later = VersionChain.nextIndexedChange(view, row, at).or(() -> last);
        return later.flatMap(change -> VersionChain.versionAt(view, change, at));
    }

    /**
     * The live keys of a range, ascending.
     *
     * @param start the first key; empty for the keyspace's first
     * @param endOrEmpty the key after the range; empty for none
     */
    public RangeCursor range(int keyspace, Bytes start, Bytes endOrEmpty) {
        Bytes from = RowLayout.begin(keyspace, start);
        Bytes to = RowLayout.end(keyspace, endOrEmpty);
        return new RangeCursor(new LatestKeys(view.cursor(ColumnFamily.LATEST, from, to)));
    }

    /**
     * The keys of a range that were live at a revision, ascending.
     *
     * @param start the first key; empty for the keyspace's first
     * @param endOrEmpty the key after the range; empty for none
     * @param at at most {@link #revision()}
     */
    public RangeCursor rangeAt(int keyspace, Bytes start, Bytes endOrEmpty, long at) {
        return new RangeCursor(keysAt(keyspace, start, endOrEmpty, at));
    }

    /** The keys of a range that were live at a revision, filtered and sorted as selected. */
    public RangeCursor rangeAt(
            int keyspace, Bytes start, Bytes endOrEmpty, long at, Selection selection) {
        RangeCursor.Keys keys = keysAt(keyspace, start, endOrEmpty, at);
        if (!selection.filter().equals(Selection.Filter.ALL)) {
            keys = new FilteredKeys(keys, selection.filter(), selection.isWanted());
        }
        if (selection.order().isSorted()) keys = SortedKeys.of(keys, selection);
        return new RangeCursor(keys);
    }

    private RangeCursor.Keys keysAt(int keyspace, Bytes start, Bytes endOrEmpty, long at) {
        requireReadable(at);
        KeySpan span = KeySpan.ofRange(keyspace, start, endOrEmpty);
        return at == revision
                ? new LatestKeys(view.cursor(ColumnFamily.LATEST, span.from(), span.to()))
                : new HistoricalKeys(view, span, at);
    }

    /**
     * How many keys of a span were live at a revision.
     *
     * @param isWanted false cancels the count, whose result is then meaningless
     */
    public long countAt(KeySpan span, long at, BooleanSupplier isWanted) {
        requireReadable(at);
        return new KeyCounter(view, revision, compacted, counts, isWanted).count(span, at);
    }

    /**
     * The first revision that can be read, and the first whose changes can be served. 0 if history
     * was never compacted.
     */
    public long compactedRevision() {
        return compacted;
    }

    /**
     * A page of the changes up to the view's revision.
     *
     * @param from the first change to look at, not before {@link #compactedRevision}
     * @param bytesMax the limit on the page's size, counted by {@link KeyEvent#bytes}; a page has
     *     at least one event
     * @param rowsMax how many changes to look at, wanted or not
     */
    public FeedPage changes(WatchSelector filter, ChangeId from, int bytesMax, int rowsMax) {
        return changes(List.of(new FeedReader(filter, from)), bytesMax, rowsMax).getFirst();
    }

    /** Reads a page of changes for each of several watches in one scan, starting at the oldest. */
    public List<FeedPage> changes(List<FeedReader> readers, int bytesMax, int rowsMax) {
        return new ChangeFeed(view, readers, bytesMax).pages(revision, rowsMax);
    }

    /**
     * A page of changes before {@link #compactedRevision}, which can be removed.
     *
     * @param from where the last page ended
     * @param rowsMax the limit on the number of changes
     */
    public PurgePage purgePage(ChangeId from, int rowsMax) {
        return PurgeScan.page(view, from, compacted, rowsMax);
    }

    private void requireReadable(long at) {
        InvariantViolation.require(
                at >= compacted && at <= revision,
                "revision %d is asked of a view of %d to %d",
                at,
                compacted,
                revision);
    }

    @Override
    public void close() {
        view.close();
    }
}
