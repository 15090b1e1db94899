package io.quorate.replica.watch;

import io.quorate.core.state.mvcc.FeedReader;
import io.quorate.core.state.mvcc.KeyValueView;

import java.util.List;

/**
 * A request to read a page of changes from the store. It may block on the disk, so it runs off the
 * event loop.
 *
 * @param watches the ids of the watches that share the page, in the order of the readers
 * @param view a store view that is closed after this page, so that a slow watch does not pin old
 *     data
 */
public record WatchPageTask(
        List<Long> watches,
        KeyValueView view,
        List<FeedReader> readers,
        int bytesMax,
        int rowsMax) {

    /** Reads the page of changes, on any thread. Pass the result to {@code WatchHub}. */
    public WatchSignal read() {
        try (view) {
            return new WatchSignal.PageRead(watches, view.changes(readers, bytesMax, rowsMax));
        } catch (IllegalStateException storeIsClosed) {
            return new WatchSignal.PageLost(watches);
        }
    }
}
