package io.quorate.replica.history;

import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.PurgeRows.PurgePage;
import io.quorate.core.state.row.ChangeId;

import java.util.Optional;

/**
 * A request to read a page of compacted history rows to delete. It may wait for the disk, so it
 * runs off the event loop.
 *
 * @param view the store view to read, which is closed after the read
 */
public record PurgePageRequest(KeyValueView view, ChangeId from, int rowsMax) {

    /** Reads the page, on any thread. Empty if the store was closed before it could be read. */
    public Optional<PurgePage> read() {
        try (view) {
            return Optional.of(view.purgePage(from, rowsMax));
        } catch (IllegalStateException storeIsClosed) {
            return Optional.empty();
        }
    }
}
