package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.Optional;

/**
 * Iterates over the keys of a range that were live at a past revision. It merges LATEST (the
 * current versions) and HISTORY (the index of old versions) in key order. A key that has not
 * changed since that revision is read from LATEST. For any other key, the search for the old
 * version begins at the nearest row of HISTORY ({@link VersionChain}).
 */
final class HistoricalKeys implements RangeCursor.Keys {

    private final StoreView view;
    private final StoreCursor latest;
    private final StoreCursor history;
    private final long revision;

    HistoricalKeys(StoreView view, KeySpan span, long revision) {
        this.view = view;
        this.latest = view.cursor(ColumnFamily.LATEST, span.from(), span.to());
        this.history = view.cursor(ColumnFamily.HISTORY, span.from(), span.to());
        this.revision = revision;
    }

    @Override
    public Optional<RangeCursor.Key> next() {
        while (latest.isValid() || history.isValid()) {
            Bytes key = nextKey();
            Optional<Bytes> row = advanceLatest(key);
            Optional<ChangeId> indexed = advanceHistory(key);
            Optional<VersionRow> version =
                    VersionChain.versionAt(view, row, () -> indexed, revision);
            if (version.isPresent()) {
                return Optional.of(new RangeCursor.Key(key, version.get()));
            }
        }
        return Optional.empty();
    }

    private Bytes nextKey() {
        if (!history.isValid()) return latest.key();
        Bytes past = RowLayout.latestOf(history.key());
        if (!latest.isValid()) return past;
        Bytes live = latest.key();
        return live.compareTo(past) <= 0 ? live : past;
    }

    /** Advances the current-version cursor past a key. Returns the key's row, if any. */
    private Optional<Bytes> advanceLatest(Bytes key) {
        if (!latest.isValid() || !latest.key().equals(key)) return Optional.empty();
        Bytes row = latest.value();
        latest.next();
        return Optional.of(row);
    }

    /**
     * Returns the key's first change after the revision being read, among those listed in HISTORY
     * (the index of old versions). Also moves the HISTORY cursor past this key.
     */
    private Optional<ChangeId> advanceHistory(Bytes key) {
        if (!isInHistory(key)) return Optional.empty();
        if (RowLayout.supersedingRevision(history.key()) <= revision) {
            history.seek(RowLayout.historyKeyOf(key, revision + 1));
            if (!isInHistory(key)) return Optional.empty();
        }
        ChangeId indexed = RowLayout.changeOf(history.key(), history.value());
        history.next();
        if (isInHistory(key)) history.seek(RowLayout.historyKeyOf(key, Long.MAX_VALUE));
        return Optional.of(indexed);
    }

    private boolean isInHistory(Bytes key) {
        return history.isValid() && RowLayout.latestOf(history.key()).equals(key);
    }

    @Override
    public void close() {
        latest.close();
        history.close();
    }
}
