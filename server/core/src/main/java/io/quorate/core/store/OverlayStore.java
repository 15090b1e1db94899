package io.quorate.core.store;

import io.quorate.core.Bytes;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A store that reads another store and keeps its own writes in memory, so that entries can be
 * applied on trial. The other store is never written. One thread uses it, also its views.
 */
public final class OverlayStore implements Store {

    private record Range(Bytes from, Bytes to) {}

    /** The written and deleted rows of one family, and the ranges deleted before those writes. */
    private record Changes(TreeMap<Bytes, Optional<Bytes>> rows, List<Range> deleted) {

        Optional<Range> deletedAround(Bytes key) {
            return deleted.stream()
                    .filter(it -> it.from.compareTo(key) <= 0 && key.compareTo(it.to) < 0)
                    .findAny();
        }

        Optional<Bytes> get(RowSource base, ColumnFamily family, Bytes key) {
            if (rows.containsKey(key)) return rows.get(key);
            return deletedAround(key).isPresent() ? Optional.empty() : base.get(family, key);
        }
    }

    private final Store base;
    private Map<ColumnFamily, Changes> families = new EnumMap<>(ColumnFamily.class);
    private final Runnable onClose;
    private int openViews;

    /** An overlay whose {@link #close} leaves the other store open. */
    public OverlayStore(Store base) {
        this(base, () -> {});
    }

    public OverlayStore(Store base, Runnable onClose) {
        this.base = base;
        this.onClose = onClose;
        for (ColumnFamily family : ColumnFamily.values())
            families.put(family, new Changes(new TreeMap<>(), new ArrayList<>()));
    }

    @Override
    public Optional<Bytes> get(ColumnFamily family, Bytes key) {
        return families.get(family).get(base, family, key);
    }

    @Override
    public boolean separates(int valueBytes) {
        return false;
    }

    @Override
    public StoreBatch batch() {
        return new Batch();
    }

    @Override
    public boolean write(StoreBatch batch) {
        if (openViews > 0) {
            families = new EnumMap<>(families);
            families.replaceAll(
                    (_, its) -> new Changes(new TreeMap<>(its.rows), new ArrayList<>(its.deleted)));
        }
        ((Batch) batch).steps.forEach(step -> step.accept(families));
        return true;
    }

    @Override
    public StoreView view() {
        openViews++;
        return new View(base.view(), families);
    }

    /** Nothing of an overlay becomes durable. */
    @Override
    public boolean flush() {
        return false;
    }

    @Override
    public Optional<Bytes> durable(ColumnFamily family, Bytes key) {
        return base.durable(family, key);
    }

    @Override
    public long bytes() {
        return base.bytes();
    }

    @Override
    public void close() {
        onClose.run();
    }

    private static final class Batch implements StoreBatch {

        private final List<Consumer<Map<ColumnFamily, Changes>>> steps = new ArrayList<>();

        @Override
        public void put(ColumnFamily family, Bytes key, Bytes first, Bytes second, Bytes third) {
            var value = new RowWriter(first.size() + second.size() + third.size());
            change(family, key, Optional.of(value.raw(first).raw(second).raw(third).done()));
        }

        @Override
        public void delete(ColumnFamily family, Bytes key) {
            change(family, key, Optional.empty());
        }

        private void change(ColumnFamily family, Bytes key, Optional<Bytes> value) {
            Bytes copy = Bytes.wrap(key.toArray());
            steps.add(families -> families.get(family).rows.put(copy, value));
        }

        @Override
        public void deleteRange(ColumnFamily family, Bytes from, Bytes to) {
            if (from.compareTo(to) >= 0) return;
            var range = new Range(Bytes.wrap(from.toArray()), Bytes.wrap(to.toArray()));
            steps.add(families -> {
                families.get(family).rows.subMap(range.from, range.to).clear();
                families.get(family).deleted.add(range);
            });
        }

        @Override
        public void clear() {
            steps.clear();
        }
    }

    private final class View implements StoreView {

        private final StoreView below;
        private final Map<ColumnFamily, Changes> shown;

        View(StoreView below, Map<ColumnFamily, Changes> shown) {
            this.below = below;
            this.shown = shown;
        }

        @Override
        public Optional<Bytes> get(ColumnFamily family, Bytes key) {
            return shown.get(family).get(below, family, key);
        }

        @Override
        public StoreCursor cursor(ColumnFamily family, Bytes from, Bytes to) {
            return new Cursor(below.cursor(family, from, to), shown.get(family), from, to);
        }

        @Override
        public void close() {
            openViews--;
            below.close();
        }
    }

    /** Merges the written rows with the rows of the other store that no change hides. */
    private static final class Cursor implements StoreCursor {

        private final StoreCursor below;
        private final Changes changes;
        private final Bytes to;

        /** The next written row; null if there is none. */
        private Map.Entry<Bytes, Optional<Bytes>> written;

        Cursor(StoreCursor below, Changes changes, Bytes from, Bytes to) {
            this.below = below;
            this.changes = changes;
            this.to = to;
            written = changes.rows.ceilingEntry(from);
            skipHidden();
        }

        private void skipHidden() {
            while (written != null && written.getValue().isEmpty() && isInRange(written.getKey()))
                written = changes.rows.higherEntry(written.getKey());
            if (written != null && !isInRange(written.getKey())) written = null;
            while (below.isValid()) {
                Optional<Range> deleted = changes.deletedAround(below.key());
                if (deleted.isPresent()) below.seek(deleted.get().to);
                else if (changes.rows.containsKey(below.key())) below.next();
                else return;
            }
        }

        private boolean isInRange(Bytes key) {
            return key.compareTo(to) < 0;
        }

        private boolean isAtWritten() {
            return written != null
                    && (!below.isValid() || written.getKey().compareTo(below.key()) < 0);
        }

        @Override
        public boolean isValid() {
            return written != null || below.isValid();
        }

        @Override
        public Bytes key() {
            return isAtWritten() ? written.getKey() : below.key();
        }

        @Override
        public Bytes value() {
            return isAtWritten() ? written.getValue().orElseThrow() : below.value();
        }

        @Override
        public void next() {
            if (isAtWritten()) written = changes.rows.higherEntry(written.getKey());
            else below.next();
            skipHidden();
        }

        @Override
        public void seek(Bytes key) {
            below.seek(key);
            written = changes.rows.ceilingEntry(key);
            skipHidden();
        }

        @Override
        public void close() {
            below.close();
        }
    }
}
