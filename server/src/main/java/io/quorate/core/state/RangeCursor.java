package io.quorate.core.state;

import io.quorate.core.command.KeyVersion;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A position in a range, which it reads page by page. Close it before its view. */
public final class RangeCursor implements AutoCloseable {

    /** A sequence of keys. */
    interface Keys extends AutoCloseable {

        /** Returns the next key and moves past it; empty at the end. */
        Optional<KeyVersion> next();

        /** Whether there were too many keys to sort. */
        default boolean isTooMuch() {
            return false;
        }

        @Override
        void close();
    }

    private final Keys keys;
    private Optional<KeyVersion> ahead;

    RangeCursor(Keys keys) {
        this.keys = keys;
        this.ahead = keys.next();
    }

    /**
     * The next page. It is empty only at the end of the range, or for a limit of 0.
     *
     * @param keysMax the limit on the number of keys
     * @param bytesMax the limit on the page's size, counted by {@link KeyVersion#bytes}; a page has
     *     at least one key
     */
    public Page next(long keysMax, int bytesMax) {
        List<KeyVersion> page = new ArrayList<>();
        long bytes = 0;
        while (ahead.isPresent() && page.size() < keysMax) {
            bytes += ahead.get().bytes();
            if (bytes > bytesMax && !page.isEmpty()) break;
            page.add(ahead.get());
            ahead = keys.next();
        }
        return new Page(page, ahead.isEmpty());
    }

    /** Moves past a number of keys, or to the end if there are fewer. */
    public void skip(long count) {
        for (long left = count; left > 0 && ahead.isPresent(); left--) ahead = keys.next();
    }

    /** Whether the range was too large to sort. It then returns no keys. */
    public boolean isTooMuch() {
        return keys.isTooMuch();
    }

    @Override
    public void close() {
        keys.close();
    }
}
