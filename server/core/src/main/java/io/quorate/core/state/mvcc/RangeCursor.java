package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Selection;
import io.quorate.core.command.Version;
import io.quorate.core.state.digest.StubValues;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Reads a range of keys page by page, filtered and sorted as a {@link Selection} asks. Close the
 * cursor before its view.
 */
public final class RangeCursor implements AutoCloseable {

    /** A key as column family LATEST encodes it, and the row of its version. */
    record Key(Bytes encoded, VersionRow row) {}

    /** The keys of a range, ascending. */
    interface Keys extends AutoCloseable {

        /** Returns the next key and moves past it; empty at the end. */
        Optional<Key> next();

        @Override
        void close();
    }

    /** A page of a range's keys in the requested order, and whether it is the last page. */
    public record Page(List<KeyVersion> versions, boolean last) {}

    /** The live keys of a range, from a scan of LATEST (the table of current versions). */
    record LatestKeys(StoreCursor latest) implements Keys {

        @Override
        public Optional<Key> next() {
            if (!latest.isValid()) return Optional.empty();
            var found = new Key(latest.key(), VersionRow.whole(latest.value()));
            latest.next();
            return Optional.of(found);
        }

        @Override
        public void close() {
            latest.close();
        }
    }

    /** After this many keys, a filter or a sort checks whether its caller still waits. */
    private static final int KEYS_PER_CANCEL_CHECK = 4_096;

    /** The memory that a sort needs for a key, beside its bytes and those of its value. */
    private static final int KEY_OVERHEAD_BYTES = 160;

    private final StubValues values;
    private final Keys keys;
    private final Selection selection;

    /** The sorted keys that have not been returned yet; absent if the read needs no sorting. */
    private final Optional<Queue<KeyVersion>> sorted;

    private boolean isTooLargeToSort;
    private Optional<KeyVersion> lookahead;

    /** The size of the last key's value if it was not read. Pages must not depend on stubs. */
    private int unreadBytes;

    RangeCursor(StoreView store, Keys keys, Selection selection) {
        this.values = new StubValues(store);
        this.keys = keys;
        this.selection = selection;
        this.sorted =
                selection.order().isSorted()
                        ? Optional.of(new ArrayDeque<>(sort()))
                        : Optional.empty();
        this.lookahead = nextInOrder();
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
        while (lookahead.isPresent() && page.size() < keysMax) {
            bytes += lookahead.get().bytes() + unreadBytes;
            if (bytes > bytesMax && !page.isEmpty()) break;
            page.add(lookahead.get());
            lookahead = nextInOrder();
        }
        return new Page(page, lookahead.isEmpty());
    }

    /** Moves past a number of keys, or to the end if there are fewer. */
    public void skip(long count) {
        for (long left = count; left > 0 && lookahead.isPresent(); left--)
            lookahead = nextInOrder();
    }

    /** Whether the range was too large to sort. The cursor then returns no keys. */
    public boolean isTooLargeToSort() {
        return isTooLargeToSort;
    }

    private Optional<KeyVersion> nextInOrder() {
        return sorted.isPresent() ? sorted.map(Queue::poll) : nextMatching();
    }

    private Optional<KeyVersion> nextMatching() {
        unreadBytes = 0;
        for (long seen = 1; ; seen++) {
            Optional<Key> next = keys.next();
            if (next.isEmpty()) return Optional.empty();
            Bytes encoded = next.get().encoded();
            VersionRow row = next.get().row();
            Version version = row.versionInMemory();
            if (selection.filter().holds(version)) {
                if (row.isStub() && needsValues()) version = values.version(encoded, row);
                else if (row.isStub()) unreadBytes = row.valueBytes();
                return Optional.of(new KeyVersion(RowLayout.key(encoded), version));
            }
            if (isCanceled(seen)) return Optional.empty();
        }
    }

    /** Reads and sorts all keys. Keeps one more than the limit, to know whether there are more. */
    private List<KeyVersion> sort() {
        long keysMax = Math.max(selection.limit(), selection.limit() + 1);
        var comparator = selection.order().comparator();
        var best = new PriorityQueue<>(comparator.reversed());
        long bytes = 0;
        long seen = 0;
        for (var next = nextMatching(); next.isPresent(); next = nextMatching()) {
            if (isCanceled(++seen)) break;
            KeyVersion retained = needsValues() ? next.get() : next.get().withoutValue();
            best.add(retained);
            bytes += KEY_OVERHEAD_BYTES + retained.bytes();
            if (best.size() > keysMax) bytes -= KEY_OVERHEAD_BYTES + best.poll().bytes();
            isTooLargeToSort = bytes > Limits.SORTED_BYTES_MAX;
            if (isTooLargeToSort) return List.of();
        }
        return best.stream().sorted(comparator).toList();
    }

    private boolean needsValues() {
        return selection.retained() == Selection.Retained.WHOLE
                || selection.order().by() == Selection.SortBy.VALUE;
    }

    private boolean isCanceled(long seen) {
        return seen % KEYS_PER_CANCEL_CHECK == 0 && !selection.isWanted().getAsBoolean();
    }

    @Override
    public void close() {
        keys.close();
    }
}
