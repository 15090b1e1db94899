package io.quorate.core.state.mvcc;

import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Selection;

import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The keys of a range whose revisions are within bounds. */
final class FilteredKeys implements RangeCursor.Keys {

    /** After skipping this many keys, the scan checks whether its caller still waits. */
    private static final int KEYS_PER_CANCEL_CHECK = 4_096;

    private final RangeCursor.Keys all;
    private final Selection.Filter filter;
    private final BooleanSupplier isWanted;

    FilteredKeys(RangeCursor.Keys all, Selection.Filter filter, BooleanSupplier isWanted) {
        this.all = all;
        this.filter = filter;
        this.isWanted = isWanted;
    }

    @Override
    public Optional<KeyVersion> next() {
        for (long seen = 1; ; seen++) {
            Optional<KeyVersion> next = all.next();
            if (next.isEmpty() || filter.holds(next.get().version())) return next;
            if (seen % KEYS_PER_CANCEL_CHECK == 0 && !isWanted.getAsBoolean())
                return Optional.empty();
        }
    }

    @Override
    public void close() {
        all.close();
    }
}
