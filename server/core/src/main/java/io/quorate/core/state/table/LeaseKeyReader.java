package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.BatchCost;
import io.quorate.core.state.row.EmptyRanges;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.StoredRowIterator;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads from the store which keys are attached to leases, for a log entry that ends many leases.
 * All leases that have only one key are looked up with one shared cursor.
 */
public final class LeaseKeyReader implements AutoCloseable {

    private final Supplier<StoreView> views;
    private Optional<StoreView> view = Optional.empty();
    private Optional<StoreCursor> ttlCursor = Optional.empty();

    /** The key at which {@code ttlCursor} was opened. That cursor cannot seek to a lower key. */
    private Bytes first = Bytes.EMPTY;

    public LeaseKeyReader(Supplier<StoreView> views) {
        this.views = views;
    }

    /** Opens the store view lazily, since most entries find their keys in the cache. */
    private StoreView view() {
        if (view.isEmpty()) view = Optional.of(views.get());
        return view.get();
    }

    /**
     * Iterates over the rows that attach keys to a lease. The caller closes the iterator. {@code
     * empty} lists the ranges that are known to hold only tombstones.
     */
    StoredRowIterator<Bytes> of(long lease, EmptyRanges empty, BatchCost cost) {
        Bytes from = LeaseRows.attachedBegin(lease);
        Bytes to = LeaseRows.attachedEnd(lease);
        return new StoredRowIterator<>(view(), empty, from, to, cost, value -> value);
    }

    /**
     * Finds the row that attaches a single-key lease to its key; empty only if the state is
     * corrupt. The cursor stays on that row, because advancing could mean skipping many tombstones.
     */
    Optional<Bytes> singleKey(long lease) {
        Bytes from = LeaseRows.attachedBegin(lease);
        if (ttlCursor.isPresent() && from.compareTo(first) >= 0) {
            ttlCursor.get().seek(from);
        } else {
            ttlCursor.ifPresent(StoreCursor::close);
            Bytes end = RowLayout.prefix(LeaseRows.LEASE);
            ttlCursor = Optional.of(view().cursor(ColumnFamily.META, from, end));
            first = from;
        }
        StoreCursor found = ttlCursor.get();
        return found.isValid() && found.key().compareTo(LeaseRows.attachedEnd(lease)) < 0
                ? Optional.of(found.key())
                : Optional.empty();
    }

    @Override
    public void close() {
        ttlCursor.ifPresent(StoreCursor::close);
        view.ifPresent(StoreView::close);
    }
}
