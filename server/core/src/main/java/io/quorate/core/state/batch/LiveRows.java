package io.quorate.core.state.batch;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.BatchCost;
import io.quorate.core.state.row.EmptyRanges;
import io.quorate.core.state.row.EmptyRanges.Span;
import io.quorate.core.state.row.StoredRowIterator;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreView;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The live rows as one entry sees them: the store, overlaid by the changes of the batch and then of
 * the entry. Each row comes from the last layer that changed it.
 */
final class LiveRows {

    private final EmptyRanges empty;
    private final ChangedRows ofBatch;
    private final ChangedRows ofEntry;
    private final BatchCost cost;
    private final EmptyRanges skippedInStore = new EmptyRanges(ColumnFamily.LATEST);
    private final EmptyRanges skippedInBatch = new EmptyRanges(ColumnFamily.LATEST);
    private Optional<StoredRowIterator<VersionRow>> stored = Optional.empty();

    /**
     * @param empty the ranges in which the store is known to have no rows
     * @param ofBatch the changes of the earlier entries in the batch
     * @param ofEntry the changes of this entry
     */
    LiveRows(EmptyRanges empty, ChangedRows ofBatch, ChangedRows ofEntry, BatchCost cost) {
        this.empty = empty;
        this.ofBatch = ofBatch;
        this.ofEntry = ofEntry;
        this.cost = cost;
    }

    /** Before each log entry, forgets which key ranges the previous entry's scans found empty. */
    void begin() {
        skippedInStore.clear();
        skippedInBatch.clear();
    }

    /** Visits the rows of a range, ascending, until the visitor stops. */
    void visit(StoreView view, Span range, EntryChanges.Visitor visitor) {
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
        // Scans cache the key ranges that they find empty. The scan of the current log entry's
        // changes gets a throwaway cache, because the entry may still write into those ranges.
        var discarded = new EmptyRanges(ColumnFamily.LATEST);
        Predicate<Bytes> isChanged = row -> ofBatch.has(row) || ofEntry.has(row);
        return List.of(
                new ScanLayer(range, ofEntry::live, _ -> false, discarded, cost),
                new ScanLayer(range, ofBatch::live, ofEntry::has, skippedInBatch, cost),
                new ScanLayer(range, span -> open(view, span), isChanged, skippedInStore, cost));
    }

    private StoredRowIterator<VersionRow> open(StoreView view, Span span) {
        closeStored();
        var rows =
                new StoredRowIterator<>(
                        view, empty, span.from(), span.to(), cost, VersionRow::whole);
        stored = Optional.of(rows);
        return rows;
    }

    private void closeStored() {
        stored.ifPresent(StoredRowIterator::close);
        stored = Optional.empty();
    }

    /**
     * Picks the layer to scan next: the store, the batch's changes or the current entry's changes.
     * Each layer has a distinct lower bound on its unread keys, and the smallest bound is picked.
     */
    private static Optional<ScanLayer> first(List<ScanLayer> layers) {
        Optional<ScanLayer> first = Optional.empty();
        for (ScanLayer layer : layers) {
            if (layer.isExhausted()) continue;
            if (first.isEmpty() || layer.lowest().compareTo(first.get().lowest()) < 0) {
                first = Optional.of(layer);
            }
        }
        return first;
    }
}
