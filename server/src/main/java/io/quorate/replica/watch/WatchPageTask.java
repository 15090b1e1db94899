package io.quorate.replica.watch;

import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.core.state.row.ChangeId;

/**
 * A request to read a page of changes from the store. It may wait for the disk, so it runs off the
 * loop.
 *
 * @param view a view that is taken for this page and closed after it, so that a slow watch does not
 *     keep old data from being reclaimed
 */
public record WatchPageTask(
        long watch,
        KeyValueView view,
        WatchSelector filter,
        ChangeId from,
        int bytesMax,
        int rowsMax) {

    /** Reads the page, on any thread. The caller passes the result to the hub. */
    public WatchSignal read() {
        try (view) {
            return new WatchSignal.PageRead(watch, view.changes(filter, from, bytesMax, rowsMax));
        } catch (IllegalStateException storeIsClosed) {
            return new WatchSignal.PageLost(watch);
        }
    }
}
