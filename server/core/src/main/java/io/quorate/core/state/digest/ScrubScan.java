package io.quorate.core.state.digest;

import io.quorate.core.Bytes;
import io.quorate.core.command.Digest;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

/**
 * Reads all rows of a store, step by step, to find bit rot. It first computes the digest of the
 * live rows, in one view. If that matches, it reads the history, which only the store's checksums
 * protect. Each step of the history has a view of its own, so that it keeps no space. Any thread
 * may use the scan, but only one at a time.
 */
public final class ScrubScan implements AutoCloseable {

    private final Store store;
    private final DigestScan live;
    private final Digest expected;

    /** The first change that is newer than the scan. A scan must end, also under heavy writes. */
    private final Bytes changesEnd;

    private ColumnFamily family = ColumnFamily.LATEST;
    private Bytes next = Bytes.EMPTY;
    private long historyBytes;

    /** Begins a scan of a store, whose state has this revision and digest now. */
    public ScrubScan(Store store, long revision, Digest expected) {
        this.store = store;
        this.live = new DigestScan(store.view());
        this.expected = expected;
        this.changesEnd = RowLayout.change(ChangeId.first(revision + 1));
    }

    /** Reads about {@code bytesMax} more bytes of rows, and returns whether the scan goes on. */
    public boolean readMore(long bytesMax) {
        if (family == ColumnFamily.LATEST) {
            if (live.readMore(bytesMax)) return true;
            live.close();
            family = ColumnFamily.HISTORY;
            if (!matchesDigest()) return false;
        }
        if (family == ColumnFamily.HISTORY) {
            if (readHistory(DigestCoverage.AFTER_ALL, bytesMax)) return true;
            family = ColumnFamily.CHANGES;
            next = Bytes.EMPTY;
        }
        return readHistory(changesEnd, bytesMax);
    }

    /** Returns whether the current family has more rows before {@code end}. */
    private boolean readHistory(Bytes end, long bytesMax) {
        long began = historyBytes;
        try (StoreView view = store.view();
                StoreCursor rows = view.cursor(family, next, end)) {
            for (; rows.isValid(); rows.next()) {
                next = rows.key();
                if (historyBytes - began >= bytesMax) return true;
                historyBytes += next.size() + rows.value().size();
                if (family == ColumnFamily.CHANGES) readSupersededValue(view, rows.value());
            }
            return false;
        }
    }

    /** A purge removes a large value before its change, so the value may be missing. */
    private void readSupersededValue(StoreView view, Bytes change) {
        Bytes superseded = RowLayout.supersededVersion(change);
        if (!VersionRow.isStub(superseded)) return;
        Bytes key = VersionRow.whole(superseded).valueKey();
        historyBytes += view.get(ColumnFamily.VALUES, key).map(Bytes::size).orElse(0);
    }

    /** Whether the live rows have the digest that the store keeps. Ask when the scan has ended. */
    public boolean matchesDigest() {
        return live.digest().equals(expected);
    }

    public long bytes() {
        return live.bytes() + historyBytes;
    }

    @Override
    public void close() {
        if (family == ColumnFamily.LATEST) live.close();
    }
}
