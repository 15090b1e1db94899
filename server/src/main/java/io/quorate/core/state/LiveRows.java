package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.state.EmptyStretches.Span;
import io.quorate.core.store.Family;
import io.quorate.core.store.StoreView;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The live rows of LATEST as one entry sees them, with layers of changes above the store. Each row
 * comes from the last layer that changed it.
 */
final class LiveRows {

    private final EmptyStretches empty;
    private final ChangedRows ofBatch;
    private final ChangedRows ofEntry;
    private final BatchWork work;
    private final EmptyStretches passedInStore = new EmptyStretches(Family.LATEST);
    private final EmptyStretches passedInBatch = new EmptyStretches(Family.LATEST);
    private Optional<StoredRows<VersionRow>> stored = Optional.empty();

    /**
     * @param empty where the store has no rows
     * @param ofBatch the changes of the earlier entries in the batch
     * @param ofEntry the changes of this entry
     */
    LiveRows(EmptyStretches empty, ChangedRows ofBatch, ChangedRows ofEntry, BatchWork work) {
        this.empty = empty;
        this.ofBatch = ofBatch;
        this.ofEntry = ofEntry;
        this.work = work;
    }

    /** Begins another entry. A hidden row is sure to stay hidden only within one entry. */
    void begin() {
        passedInStore.clear();
        passedInBatch.clear();
    }

    /** Visits the rows of a range, ascending, until the visitor stops. */
    void visit(StoreView view, Span range, Draft.Visitor visitor) {
        List<ScanLayer> layers = layers(view, range);
        try {
            for (var first = first(layers); first.isPresent(); first = first(layers)) {
                var row = first.get().step();
                if (row.isPresent() && !visitor.visit(row.get().getKey(), row.get().getValue())) {
                    layers.forEach(ScanLayer::stop);
                    return;
                }
            }
        } finally {
            closeStored();
        }
    }

    private List<ScanLayer> layers(StoreView view, Span range) {
        // The entry's own layer still grows, so a scan keeps no notes on it.
        var forgotten = new EmptyStretches(Family.LATEST);
        Predicate<Bytes> isChanged = row -> ofBatch.has(row) || ofEntry.has(row);
        return List.of(
                new ScanLayer(range, ofEntry::live, _ -> false, forgotten, work),
                new ScanLayer(range, ofBatch::live, ofEntry::has, passedInBatch, work),
                new ScanLayer(range, span -> open(view, span), isChanged, passedInStore, work));
    }

    private StoredRows<VersionRow> open(StoreView view, Span span) {
        closeStored();
        var rows = new StoredRows<>(view, empty, span.from(), span.to(), work, VersionRow::whole);
        stored = Optional.of(rows);
        return rows;
    }

    private void closeStored() {
        stored.ifPresent(StoredRows::close);
        stored = Optional.empty();
    }

    /** The layer that may have the lowest row. No two layers have the same row. */
    private static Optional<ScanLayer> first(List<ScanLayer> layers) {
        Optional<ScanLayer> first = Optional.empty();
        for (ScanLayer layer : layers) {
            if (layer.isOver()) continue;
            if (first.isEmpty() || layer.lowest().compareTo(first.get().lowest()) < 0) {
                first = Optional.of(layer);
            }
        }
        return first;
    }
}
