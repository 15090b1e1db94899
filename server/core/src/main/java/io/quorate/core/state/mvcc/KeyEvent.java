package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.command.Version;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.RowSource;

import java.util.Optional;

/**
 * A watch event: what one change did to a key.
 *
 * @param row the key in its stored form, as in the column family LATEST
 * @param version the version that a put made; empty for a delete
 * @param previous the superseded version; empty if the key did not exist, or if the watch does not
 *     want it
 */
public record KeyEvent(
        ChangeId change, Bytes row, Optional<Version> version, Optional<Version> previous) {

    /** The size of an event in memory beside its key and values, in bytes. */
    public static final int OVERHEAD_BYTES = 64;

    /**
     * Copies a change into an event that is safe to keep. The copy is needed because the rows share
     * arrays with the cache and with log messages. {@code after} is empty for a delete.
     */
    public static KeyEvent copyOf(
            ChangeId change,
            Bytes row,
            Optional<VersionRow> before,
            Optional<VersionRow> after,
            RowSource store) {
        return new KeyEvent(
                change,
                Bytes.wrap(row.toArray()),
                after.map(made -> made.version(store).copied()),
                before.map(ended -> ended.version(store).copied()));
    }

    public Bytes key() {
        return RowLayout.key(row);
    }

    public boolean isDelete() {
        return version.isEmpty();
    }

    KeyEvent withoutPrevious() {
        return previous.isEmpty() ? this : new KeyEvent(change, row, version, Optional.empty());
    }

    /** The bytes that this event counts toward the size of a page of events. */
    public int bytes() {
        return OVERHEAD_BYTES + row.size() + valueBytes(version) + valueBytes(previous);
    }

    private static int valueBytes(Optional<Version> version) {
        return version.map(each -> each.value().size()).orElse(0);
    }
}
