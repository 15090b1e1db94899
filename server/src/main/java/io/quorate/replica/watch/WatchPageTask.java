package io.quorate.replica.watch;

import io.quorate.core.state.mvcc.FeedReader;
import io.quorate.core.state.mvcc.KeyValueView;

import java.util.List;

/**
 * A request to read a page of changes from the store. It may wait for the disk, so it runs off the
 * loop.
 *
 * @param watches those that share it, in the order of the readers
 * @param view a view that is taken for this page and closed after it, so that a slow watch does not
 *     keep old data from being reclaimed
 */
public record WatchPageTask(
        List<Long> watches,
        KeyValueView view,
        List<FeedReader> readers,
        int bytesMax,
        int rowsMax) {

    /** Reads the page, on any thread. The caller passes the result to the hub. */
    public WatchSignal read() {
        try (view) {
            return new WatchSignal.PageRead(watches, view.changes(readers, bytesMax, rowsMax));
        } catch (IllegalStateException storeIsClosed) {
            return new WatchSignal.PageLost(watches);
        }
    }
}
