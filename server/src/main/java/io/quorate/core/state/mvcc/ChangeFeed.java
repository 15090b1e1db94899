package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.command.Version;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads past changes for watches, in the order in which they were made. A row of CHANGES has the
 * key and the version that the change ended. {@link VersionChain#madeBy} finds the version that the
 * change made.
 */
final class ChangeFeed {

    /** A page ends once it has read so many bytes of changes, wanted or not. */
    private static final int READ_BYTES_MAX = 4 << 20;

    private final StoreView view;
    private final WatchSelector filter;

    ChangeFeed(StoreView view, WatchSelector filter) {
        this.view = view;
        this.filter = filter;
    }

    /**
     * Reads a page.
     *
     * @param from the first change to look at
     * @param through the last revision to look at
     * @param bytesMax the limit on the bytes of the page's events; a page has at least one event
     * @param rowsMax how many changes to look at
     */
    FeedPage page(ChangeId from, long through, int bytesMax, int rowsMax) {
        List<KeyEvent> events = new ArrayList<>();
        long bytes = 0;
        long read = 0;
        int rows = 0;
        ChangeId end = ChangeId.first(through + 1);
        try (StoreCursor changes =
                view.cursor(ColumnFamily.CHANGES, RowLayout.change(from), RowLayout.change(end))) {
            for (; changes.isValid(); changes.next()) {
                ChangeId change = RowLayout.changeId(changes.key());
                if (rows++ == rowsMax || read > READ_BYTES_MAX) return new FeedPage(events, change);
                read += changes.value().size();
                Optional<KeyEvent> event = matchingEvent(change, changes.value());
                if (event.isEmpty()) continue;
                bytes += event.get().bytes();
                if (bytes > bytesMax && !events.isEmpty()) return new FeedPage(events, change);
                events.add(event.get());
            }
        }
        return new FeedPage(events, end);
    }

    private Optional<KeyEvent> matchingEvent(ChangeId change, Bytes value) {
        Bytes row = RowLayout.changedKey(value);
        Bytes superseded = RowLayout.supersededVersion(value);
        boolean isDelete = !superseded.isEmpty() && VersionRow.headOf(superseded).deleted();
        if (!filter.matches(row, isDelete)) return Optional.empty();
        Optional<Version> previous =
                superseded.isEmpty()
                        ? Optional.empty()
                        : Optional.of(VersionRow.decode(superseded));
        Optional<Version> version =
                isDelete ? Optional.empty() : Optional.of(VersionChain.madeBy(view, row, change));
        return Optional.of(filter.project(new KeyEvent(change, row, version, previous)));
    }
}
