package io.quorate.cli.kv;

import io.quorate.client.Bytes;
import io.quorate.client.DeleteResult;
import io.quorate.client.Keys;
import io.quorate.client.Kv;
import io.quorate.client.KvException;
import io.quorate.client.RangeQuery;
import io.quorate.client.core.Reason;

import java.util.concurrent.atomic.AtomicLong;

/** Deletes a range that is too large for one atomic delete, in chunks that are each atomic. */
final class ChunkedRangeDelete {

    private static final int KEYS_MAX = 5_000;

    private final Kv store;
    private final Bytes end;
    private Bytes start;
    private int keys = KEYS_MAX;
    private final AtomicLong count = new AtomicLong();

    ChunkedRangeDelete(Kv store, Keys.Range range) {
        this.store = store;
        this.start = range.start();
        this.end = range.end();
    }

    long count() {
        return count.get();
    }

    /** Deletes the whole range. Returns the last chunk's response, with the total delete count. */
    DeleteResult run() {
        while (true) {
            Bytes next = next();
            try {
                DeleteResult part = store.delete(Keys.between(start, next));
                long all = count.addAndGet(part.count());
                if (next.equals(end)) return new DeleteResult(part.header(), all);
                start = next;
            } catch (KvException why) {
                // If the values make a chunk too large, retry with fewer keys.
                if (why.reason() != Reason.TOO_LARGE || keys == 1) throw why;
                keys = Math.max(1, keys / 4);
            }
        }
    }

    /** The first key after the next chunk, or the end of the range. */
    private Bytes next() {
        var query = RangeQuery.between(start, end).keysOnly().limitedTo(keys + 1L);
        var found = store.range(query).kvs();
        return found.size() > keys ? found.getLast().key() : end;
    }
}
