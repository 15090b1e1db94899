package io.quorate.client;

import java.util.List;

/**
 * The next update of a watch: all matching changes of one revision in order, or a mark. A mark is a
 * progress notification without changes. After handling an update, a caller can start a new watch
 * at the following revision, and misses and repeats nothing.
 *
 * @param node the id of the member that sent the update
 * @param revision with this update, all changes up to this revision have been delivered
 * @param changes empty in a mark
 */
public record WatchUpdate(String node, long revision, List<KeyChange> changes) {

    private static final int OVERHEAD_BYTES = 64;

    /** Whether this update is only a progress notification, without changes. */
    public boolean isMark() {
        return changes.isEmpty();
    }

    /** The approximate memory that this update takes while it is buffered, in bytes. */
    long bytes() {
        long bytes = OVERHEAD_BYTES;
        for (KeyChange change : changes) bytes += OVERHEAD_BYTES + bytes(change);
        return bytes;
    }

    private static long bytes(KeyChange change) {
        long made = change instanceof KeyChange.Put put ? put.kv().value().size() : 0;
        return change.key().size()
                + made
                + change.previous().map(kv -> kv.value().size()).orElse(0);
    }
}
