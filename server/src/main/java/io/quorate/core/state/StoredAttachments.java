package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.store.Family;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads the stored rows that attach keys to leases, for an entry that ends many leases. A single cursor
 * finds the keys of all leases that have only one key.
 */
final class StoredAttachments implements AutoCloseable {

    private final Supplier<StoreView> views;
    private Optional<StoreView> view = Optional.empty();
    private Optional<StoreCursor> ofOneKey = Optional.empty();

    /** Where that cursor began. It cannot go back before this. */
    private Bytes first = Bytes.EMPTY;

    StoredAttachments(Supplier<StoreView> views) {
        this.views = views;
    }

    /** Most entries find their keys in the cache, and need no view. */
    private StoreView view() {
        if (view.isEmpty()) view = Optional.of(views.get());
        return view.get();
    }

    /**
     * The rows of one lease; to be closed.
     *
     * @param empty where rows of leases were removed
     */
    StoredRows<Bytes> of(long lease, EmptyStretches empty, BatchWork work) {
        Bytes from = LeaseRows.attachedBegin(lease);
        Bytes to = LeaseRows.attachedEnd(lease);
        return new StoredRows<>(view(), empty, from, to, work, value -> value);
    }

    /**
     * The row of a lease with a single key; empty if a corrupt state has lost it, which other
     * members will replace. The cursor stops there, because it would otherwise have to skip the tombstones of leases
     * that have ended.
     */
    Optional<Bytes> only(long lease) {
        Bytes from = LeaseRows.attachedBegin(lease);
        if (ofOneKey.isPresent() && from.compareTo(first) >= 0) {
            ofOneKey.get().seek(from);
        } else {
            ofOneKey.ifPresent(StoreCursor::close);
            ofOneKey = Optional.of(view().cursor(Family.META, from, LeaseRows.begin()));
            first = from;
        }
        StoreCursor found = ofOneKey.get();
        return found.isValid() && found.key().compareTo(LeaseRows.attachedEnd(lease)) < 0
                ? Optional.of(found.key())
                : Optional.empty();
    }

    @Override
    public void close() {
        ofOneKey.ifPresent(StoreCursor::close);
        view.ifPresent(StoreView::close);
    }
}
