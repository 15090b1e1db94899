package io.quorate.replica.history;

import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.row.ChangeId;

import java.util.Optional;

/**
 * A request to read a page of compacted history rows to delete. It may wait for the disk, so it
 * runs off the event loop.
 *
 * @param installs the number of snapshots installed so far, to detect a page from a replaced state
 * @param view the store view to read, which is closed after the read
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
