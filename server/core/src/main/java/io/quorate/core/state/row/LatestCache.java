package io.quorate.core.state.row;

import io.quorate.core.Bytes;

import java.util.Optional;

/**
 * Caches recently written or read rows of LATEST (the column family of current versions), so that a
 * write need not read the version that it supersedes from the store. The cache is write-through, so
 * it always agrees with the store.
 *
 * <p>The caches of a node share their memory, and new rows evict the oldest of any group. One event
 * loop owns them all, but any thread may call {@link #newSharedCache}.
 */
public final class LatestCache {

    /** The default size for all groups together. */
    public static final int BYTES_DEFAULT = 48 << 20;

    private final RowRingBuffer rows;

    /** This cache's id in the shared buffer. Assigned at first use, on the event loop. */
    private int owner;

    /** Creates a cache with its own buffer of about this many bytes. */
    public LatestCache(int bytes) {
        this(new RowRingBuffer(bytes));
    }

    private LatestCache(RowRingBuffer rows) {
        this.rows = rows;
    }

    /** Creates an empty cache that shares this one's memory. */
    public LatestCache newSharedCache() {
        return new LatestCache(rows);
    }

    /** A key's cached row. The row points into the cache's memory: copy it before the next put. */
    public Optional<Bytes> get(Bytes key) {
        return rows.get(owner(), key);
    }

    /** Caches a key's row, given in two pieces that the cache concatenates. */
    public void put(Bytes key, Bytes rowHead, Bytes rowTail) {
        rows.put(owner(), key, rowHead, rowTail);
    }

    public void remove(Bytes key) {
        rows.remove(owner(), key);
    }

    /** Drops all rows. They stay in the shared memory, unreachable, until they are evicted. */
    public void clear() {
        owner = 0;
    }

    /** For tests: the total rows in this cache and all others that share its memory. */
    int size() {
        return rows.size();
    }

    private int owner() {
        if (owner == 0) owner = rows.newOwner();
        return owner;
    }
}
