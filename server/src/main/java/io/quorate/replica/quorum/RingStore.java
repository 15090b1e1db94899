package io.quorate.replica.quorum;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingCodec;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.dynamo.Allowance;
import io.quorate.core.dynamo.Hint;
import io.quorate.core.dynamo.Ledger;
import io.quorate.core.dynamo.Page;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.core.dynamo.Rows;
import io.quorate.core.dynamo.Span;
import io.quorate.core.engine.LogId;
import io.quorate.core.store.Family;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Reads a ring's rows from a store, as {@link Layout} places them. */
public final class RingStore implements Rows {

    /** The term of every entry. A ring's log is local, and has no leaders. */
    static final long TERM = 1;

    private final Store store;
    private final RingLimits limits;
    private long bytesRead;

    RingStore(Store store, RingLimits limits) {
        this.store = store;
        this.limits = limits;
    }

    /** The last entry that a ring's store has applied. */
    public static LogId applied(Store store) {
        return entry(store.get(Family.META, Layout.APPLIED));
    }

    /** The last entry that it would have after a crash. May read the disk. */
    public static LogId durable(Store store) {
        return entry(store.durable(Family.META, Layout.APPLIED));
    }

    /**
     * Marks a store from a backup as the beginning of a restored ring.
     *
     * @return false if the store cannot take that now
     */
    public static boolean restore(Store store, Ring restored, NodeId self) {
        Ledger saved =
                new RingStore(store, RingLimits.defaults())
                        .ledger()
                        .orElseGet(() -> Ledger.first(restored, self));
        StoreBatch batch = store.batch();
        Redo.set(batch, saved.restored(restored));
        return store.write(batch);
    }

    private static LogId entry(Optional<Bytes> stored) {
        return stored.map(index -> new LogId(TERM, reader(Layout.APPLIED, index).fixedLong()))
                .orElse(LogId.NONE);
    }

    /** Empty if nothing was applied yet. */
    Optional<Ledger> ledger() {
        return read(Family.META, Layout.RING)
                .map(RingCodec::ring)
                .map(
                        ring ->
                                LedgerCodec.read(
                                        read(Family.META, Layout.LEDGER).orElseThrow(), ring));
    }

    @Override
    public Row row(Bytes key) {
        Bytes place = Layout.place(key);
        return store.get(Family.LATEST, place).map(stored -> rowAt(place, stored)).orElse(Row.NONE);
    }

    @Override
    public long bytesRead() {
        return bytesRead;
    }

    @Override
    public boolean hasRoomForDeletes() {
        return store.freeBytes() >= Store.DELETES_FREE_BYTES_MIN;
    }

    private Row rowAt(Bytes place, Bytes stored) {
        bytesRead += place.size() + stored.size();
        return Layout.checked(place, stored)
                .map(value -> RowCodec.row(new RowReader(value, "a row of a ring")))
                .orElseThrow(() -> new Rotten(Layout.keyAt(place)));
    }

    @Override
    public Page page(Span span, Dots seen) {
        SortedMap<Bytes, Row> rows = new TreeMap<>();
        if (span.isOneKey()) {
            rows.put(span.from(), row(span.from()));
            return new Page(rows, Optional.empty(), seen);
        }
        var allowance = new Allowance(limits, span.rowsMax());
        Optional<Bytes> next =
                scan(
                        Family.LATEST,
                        Layout.place(span.from()),
                        span.to().isEmpty() ? Layout.KEYS_END : Layout.place(span.to()),
                        allowance,
                        (place, stored) -> {
                            Row row = rowAt(place, stored);
                            rows.put(Layout.keyAt(place), row);
                            if (row.values().isEmpty()) allowance.wantAnother();
                        });
        return new Page(rows, next.map(Layout::keyAt), seen);
    }

    @Override
    public SortedMap<Dot, Bytes> changes(Dots listed) {
        SortedMap<Dot, Bytes> changes = new TreeMap<>();
        var allowance = new Allowance(limits);
        for (Dots.Run run : listed.runs()) {
            for (long number = run.from(); number < run.to(); number++) {
                Bytes key = read(Family.CHANGES, Layout.number(number)).orElseThrow().rest();
                if (!allowance.takes(key.size())) return changes;
                changes.put(new Dot(number), key);
            }
        }
        return changes;
    }

    @Override
    public List<Bytes> remains(Bytes from) {
        List<Bytes> keys = new ArrayList<>();
        scan(
                Family.META,
                Layout.place(from),
                Layout.KEYS_END,
                new Allowance(limits),
                (place, _) -> keys.add(Layout.keyAt(place)));
        return keys;
    }

    @Override
    public Optional<Hint> hint(Hint.Id id) {
        return read(Family.HISTORY, Layout.place(id)).map(from -> new MessageReader(from).hint());
    }

    @Override
    public List<Hint> hints(int seat, int countMax) {
        List<Hint> hints = new ArrayList<>();
        scan(
                Family.HISTORY,
                Layout.hintsOf(seat),
                Layout.hintsOf(seat + 1),
                new Allowance(limits, countMax),
                (place, stored) -> hints.add(new MessageReader(reader(place, stored)).hint()));
        return hints;
    }

    /** Returns the store key of the first row that the budget did not take. */
    private Optional<Bytes> scan(
            Family family,
            Bytes from,
            Bytes to,
            Allowance allowance,
            BiConsumer<Bytes, Bytes> each) {
        if (from.compareTo(to) >= 0) return Optional.empty();
        try (StoreView view = store.view();
                StoreCursor cursor = view.cursor(family, from, to)) {
            for (; cursor.isValid(); cursor.next()) {
                Bytes place = cursor.key();
                Bytes stored = cursor.value();
                if (!allowance.takes(place.size() + stored.size())) return Optional.of(place);
                each.accept(place, stored);
            }
        }
        return Optional.empty();
    }

    private Optional<RowReader> read(Family family, Bytes place) {
        return store.get(family, place).map(stored -> reader(place, stored));
    }

    /** For the rows that no other replica can repair. */
    private static RowReader reader(Bytes place, Bytes stored) {
        Optional<Bytes> value = Layout.checked(place, stored);
        InvariantViolation.require(value.isPresent(), "a ring's row %s fails its checksum", place);
        return new RowReader(value.orElseThrow(), "a ring's own row");
    }
}
