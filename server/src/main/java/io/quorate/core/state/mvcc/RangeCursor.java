package io.quorate.core.state.mvcc;

import io.quorate.core.command.KeyVersion;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A cursor that reads a range of keys page by page. Close it before its view. */
public final class RangeCursor implements AutoCloseable {

    /** A sequence of keys. */
    interface Keys extends AutoCloseable {

        /** Returns the next key and moves past it; empty at the end. */
        Optional<KeyVersion> next();

        /** Whether there were too many keys to sort. */
        default boolean isTooLargeToSort() {
            return false;
        }

        @Override
        void close();
    }

    private final Keys keys;
    private Optional<KeyVersion> lookahead;

    RangeCursor(Keys keys) {
        this.keys = keys;
        this.lookahead = keys.next();
    }

    /**
     * The next page. It is empty only at the end of the range, or for a limit of 0.
     *
     * @param keysMax the limit on the number of keys
     * @param bytesMax the limit on the page's size, counted by {@link KeyVersion#bytes}; a page has
     *     at least one key
     */
    public KeyPage next(long keysMax, int bytesMax) {
        List<KeyVersion> page = new ArrayList<>();
        long bytes = 0;
        while (lookahead.isPresent() && page.size() < keysMax) {
            bytes += lookahead.get().bytes();
            if (bytes > bytesMax && !page.isEmpty()) break;
            page.add(lookahead.get());
            lookahead = keys.next();
        }
        return new KeyPage(page, lookahead.isEmpty());
    }

    /** Moves past a number of keys, or to the end if there are fewer. */
    public void skip(long count) {
        for (long left = count; left > 0 && lookahead.isPresent(); left--) lookahead = keys.next();
    }

    /** Whether the range was too large to sort. The cursor then returns no keys. */
    public boolean isTooLargeToSort() {
        return keys.isTooLargeToSort();
    }

    @Override
    public void close() {
        keys.close();
    }
}
