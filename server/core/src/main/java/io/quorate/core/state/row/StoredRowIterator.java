package io.quorate.core.state.row;

import io.quorate.core.Bytes;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;

/**
 * Iterates in ascending order over a key range of a column family, and reads each row on demand. It
 * caches ranges that hold only tombstones, so that later scans can skip them.
 *
 * @param <R> the decoded value of a row
 */
public final class StoredRowIterator<R> implements Iterator<Map.Entry<Bytes, R>>, AutoCloseable {

    private final StoreView view;
    private final EmptyRanges empty;
    private final BatchCost work;
    private final Iterator<EmptyRanges.Span> spans;
    private final Function<Bytes, R> read;
    private Optional<StoreCursor> cursor = Optional.empty();

    /** The bounds of the key range in which the cursor searches for its next row. */
    private Bytes from = Bytes.EMPTY;

    private Bytes to = Bytes.EMPTY;
    private long skipped;
    private boolean isTaken;

    public StoredRowIterator(
            StoreView view,
            EmptyRanges empty,
            Bytes from,
            Bytes to,
            BatchCost work,
            Function<Bytes, R> read) {
        this.view = view;
        this.empty = empty;
        this.work = work;
        this.read = read;
        this.spans = List.copyOf(empty.spansToScan(from, to)).iterator();
    }

    @Override
    public boolean hasNext() {
        if (isTaken) {
            StoreCursor taken = cursor.orElseThrow();
            from = taken.key().successor();
            isTaken = false;
            taken.next();
            recordTombstones(taken);
        }
        while (cursor.filter(StoreCursor::isValid).isEmpty()) {
            if (!spans.hasNext()) return false;
            close();
            EmptyRanges.Span span = spans.next();
            from = span.from();
            to = span.to();
            skipped = 0;
            cursor = Optional.of(view.cursor(empty.family(), from, to));
            recordTombstones(cursor.get());
        }
        return true;
    }

    /** If the cursor skipped many tombstones, counts that work and caches their range as empty. */
    private void recordTombstones(StoreCursor moved) {
        long removed = moved.skipped() - skipped;
        skipped += removed;
        if (removed < EmptyRanges.REMOVED_MIN) return;
        work.countTombstones(removed);
        empty.markEmpty(from, moved.isValid() ? moved.key() : to, removed);
    }

    @Override
    public Map.Entry<Bytes, R> next() {
        if (!hasNext()) throw new NoSuchElementException();
        StoreCursor found = cursor.orElseThrow();
        isTaken = true;
        return Map.entry(found.key(), read.apply(found.value()));
    }

    @Override
    public void close() {
        cursor.ifPresent(StoreCursor::close);
        cursor = Optional.empty();
    }
}
