package io.quorate.replica.history;

import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.row.ChangeId;

import java.util.Optional;

/**
 * A request to read a page of rows to remove. It may wait for the disk, so it runs off the loop.
 *
 * @param installs how many snapshots had been installed at the time of the request
 * @param view a view for this page, closed with it
 */
public record PurgePageRequest(long installs, KeyValueView view, ChangeId from, int rowsMax) {

    /** Reads the page, on any thread. */
    public PurgePageResult read() {
        try (view) {
            return new PurgePageResult(installs, Optional.of(view.purgePage(from, rowsMax)));
        } catch (IllegalStateException storeIsClosed) {
            return new PurgePageResult(installs, Optional.empty());
        }
    }
}
