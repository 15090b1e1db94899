package io.quorate.core.state.mvcc;

import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Selection;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * The keys of a range in an order other than ascending by key. All keys are read before the first
 * is returned. Memory is bounded by the request's limit and by a maximum size.
 */
final class SortedKeys implements RangeCursor.Keys {

    /** After this many keys, the sort checks whether its caller still waits. */
    private static final int KEYS_PER_CANCEL_CHECK = 4_096;

    /** The memory that a kept key takes beside its bytes and those of its value. */
    private static final int KEY_OVERHEAD_BYTES = 160;

    private final RangeCursor.Keys source;
    private final Iterator<KeyVersion> sorted;
    private final boolean isTooLargeToSort;

    private SortedKeys(RangeCursor.Keys source, List<KeyVersion> sorted, boolean isTooLargeToSort) {
        this.source = source;
        this.sorted = sorted.iterator();
        this.isTooLargeToSort = isTooLargeToSort;
    }

    /** Reads and sorts the keys. Keeps one more than the limit, to know whether there are more. */
    static SortedKeys of(RangeCursor.Keys source, Selection selection) {
        long keysMax = Math.max(selection.limit(), selection.limit() + 1);
        var comparator = selection.order().comparator();
        var best = new PriorityQueue<>(comparator.reversed());
        long bytes = 0;
        long seen = 0;
        for (var next = source.next(); next.isPresent(); next = source.next()) {
            if (++seen % KEYS_PER_CANCEL_CHECK == 0 && !selection.isWanted().getAsBoolean()) break;
            KeyVersion retained = retained(next.get(), selection);
            best.add(retained);
            bytes += retainedBytes(retained);
            if (best.size() > keysMax) bytes -= retainedBytes(best.poll());
            if (bytes > Limits.SORTED_BYTES_MAX) return new SortedKeys(source, List.of(), true);
        }
        List<KeyVersion> sorted = new ArrayList<>(best);
        sorted.sort(comparator);
        return new SortedKeys(source, sorted, false);
    }

    private static KeyVersion retained(KeyVersion found, Selection selection) {
        boolean isWhole =
                selection.retained() == Selection.Retained.WHOLE
                        || selection.order().by() == Selection.SortBy.VALUE;
        return isWhole ? found : new KeyVersion(found.key(), found.version().withoutValue());
    }

    private static long retainedBytes(KeyVersion retained) {
        return KEY_OVERHEAD_BYTES + retained.bytes();
    }

    /** Whether there was too much to sort. No keys are returned then. */
    @Override
    public boolean isTooLargeToSort() {
        return isTooLargeToSort;
    }

    @Override
    public Optional<KeyVersion> next() {
        return sorted.hasNext() ? Optional.of(sorted.next()) : Optional.empty();
    }

    @Override
    public void close() {
        source.close();
    }
}
