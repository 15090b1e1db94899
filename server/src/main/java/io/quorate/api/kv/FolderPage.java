package io.quorate.api.kv;

import io.quorate.call.FolderWalk;
import io.quorate.core.Bytes;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.v1.KeyValue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads one page of a range query that has a delimiter, like an S3 listing. Keys that share a
 * prefix up to the delimiter are returned as one entry, called a folder: with the delimiter "/",
 * the keys "a/1" and "a/2" become the folder "a/". To skip a folder's keys, this class opens a new
 * cursor after the folder.
 */
final class FolderPage {

    /**
     * The most entries on a page. An entry is a key or a folder (a common key prefix). Each folder
     * costs one seek in the store, so this also limits the seeks per page.
     */
    private static final int NAMES_MAX = 4_096;

    private final FolderWalk walk;
    private final Function<KeyVersion, KeyValue> toWire;
    private final long namesMax;
    private final int bytesMax;
    private final List<KeyValue> kvs = new ArrayList<>();
    private long bytes;
    private boolean hasMore;

    FolderPage(FolderWalk walk, Function<KeyVersion, KeyValue> toWire, long limit, int bytesMax) {
        this.walk = walk;
        this.toWire = toWire;
        this.namesMax = Math.min(limit, NAMES_MAX);
        this.bytesMax = bytesMax;
    }

    /**
     * Reads the page's keys and folders (common key prefixes).
     *
     * @param start the key at which the page begins
     * @param open opens a cursor at a given key
     */
    List<KeyValue> read(Bytes start, Function<Bytes, RangeCursor> open) {
        for (var from = walk.resumeAt(start); from.isPresent(); ) {
            try (RangeCursor cursor = open.apply(from.get())) {
                from = readThroughFolder(cursor);
            }
        }
        return kvs;
    }

    /** Whether the range goes on after this page. */
    boolean hasMore() {
        return hasMore;
    }

    /**
     * Adds keys to the page, up to and including the next folder. A folder is one entry that stands
     * for all keys with a common prefix, as in an S3 listing. Returns the key at which to continue,
     * or empty if the page is full or the range has ended.
     */
    private Optional<Bytes> readThroughFolder(RangeCursor cursor) {
        while (true) {
            List<KeyVersion> next = cursor.next(1, bytesMax).versions();
            if (next.isEmpty()) return Optional.empty();
            KeyVersion live = next.getFirst();
            Optional<KeyValue> folder = walk.folderOf(live.key());
            KeyValue kv = folder.orElseGet(() -> toWire.apply(live));
            bytes += kv.getSerializedSize();
            hasMore = kvs.size() == namesMax || (bytes > bytesMax && !kvs.isEmpty());
            if (hasMore) return Optional.empty();
            kvs.add(kv);
            if (folder.isPresent()) return walk.resumeAt(live.key().successor());
        }
    }
}
