package io.quorate.core.state;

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
 * Iterates over the stored rows of a range of a column family, ascending. Each row is read only when it is needed. The
 * iterator remembers empty ranges that it finds on the way.
 *
 * @param <R> the decoded value of a row
 */
final class StoredRows<R> implements Iterator<Map.Entry<Bytes, R>>, AutoCloseable {

    private final StoreView view;
    private final EmptyStretches empty;
    private final BatchWork work;
    private final Iterator<EmptyStretches.Span> spans;
    private final Function<Bytes, R> read;
    private Optional<StoreCursor> cursor = Optional.empty();

    /** Where the cursor last started, and where it ends. */
    private Bytes from = Bytes.EMPTY;

    private Bytes to = Bytes.EMPTY;
    private long passed;
    private boolean isTaken;

    StoredRows(
            StoreView view,
            EmptyStretches empty,
            Bytes from,
            Bytes to,
            BatchWork work,
            Function<Bytes, R> read) {
        this.view = view;
        this.empty = empty;
        this.work = work;
        this.read = read;
        this.spans = List.copyOf(empty.around(from, to)).iterator();
    }

    @Override
    public boolean hasNext() {
        if (isTaken) {
            StoreCursor taken = cursor.orElseThrow();
            from = EmptyStretches.behind(taken.key());
            isTaken = false;
            taken.next();
            learn(taken);
        }
        while (cursor.filter(StoreCursor::isValid).isEmpty()) {
            if (!spans.hasNext()) return false;
            close();
            EmptyStretches.Span span = spans.next();
            from = span.from();
            to = span.to();
            passed = 0;
            cursor = Optional.of(view.cursor(empty.family(), from, to));
            learn(cursor.get());
        }
        return true;
    }

    /** Checks how many tombstones the cursor had to skip. */
    private void learn(StoreCursor moved) {
        long removed = moved.passed() - passed;
        passed += removed;
        if (removed < EmptyStretches.REMOVED_MIN) return;
        work.pass(removed);
        empty.found(from, moved.isValid() ? moved.key() : to, removed);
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
