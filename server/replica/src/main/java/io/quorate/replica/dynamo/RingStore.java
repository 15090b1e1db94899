package io.quorate.replica.dynamo;

import static io.quorate.core.store.ColumnFamily.CHANGES;
import static io.quorate.core.store.ColumnFamily.HISTORY;
import static io.quorate.core.store.ColumnFamily.LATEST;
import static io.quorate.core.store.ColumnFamily.META;
import static io.quorate.replica.dynamo.RingStoreLayout.KEYS_END;
import static io.quorate.replica.dynamo.RingStoreLayout.storeKey;
import static io.quorate.replica.dynamo.RingStoreLayout.userKey;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingCodec;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.dynamo.api.Expiry;
import io.quorate.core.dynamo.api.Hint;
import io.quorate.core.dynamo.api.PageBudget;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.core.dynamo.api.RowStore;
import io.quorate.core.dynamo.api.ScanRange;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.row.LatestCache;
import io.quorate.core.store.ColumnFamily;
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
import java.util.function.Function;

/**
 * Reads a quorum keyspace's rows from a store, in the layout of {@link RingStoreLayout}. Single
 * rows are cached, because every replica reads a row before each write to it. Scans bypass the
 * cache, so scrubs (corruption scans) always read the store.
 */
public final class RingStore implements RowStore {

    /** The constant term of all entries: a quorum keyspace's log is local and has no leader. */
    static final long TERM = 1;

    private final Store store;
    private final RingLimits limits;
    private final Optional<LatestCache> cache;
    private long bytesRead;

    /** Creates a reader without a cache, for a store that other code writes to. */
    public RingStore(Store store, RingLimits limits) {
        this(store, limits, Optional.empty());
    }

    /** Wraps a store. If a cache is given, pass every write batch to {@link #written}. */
    RingStore(Store store, RingLimits limits, Optional<LatestCache> cache) {
        this.store = store;
        this.limits = limits;
        this.cache = cache;
    }

    /** The last entry that a ring's store has applied. */
    public static LogId applied(Store store) {
        return entry(store.get(META, RingStoreLayout.APPLIED));
    }

    /** The last applied entry that would survive a crash. May read the disk. */
    public static LogId durable(Store store) {
        return entry(store.durable(META, RingStoreLayout.APPLIED));
    }

    /**
     * Turns a store that was copied from a backup into the initial state of the restored quorum
     * keyspace. Returns false if the store refuses the write for now.
     */
    public static boolean restore(Store store, Ring restored, NodeId self) {
        Optional<RingMetadata> stored = new RingStore(store, RingLimits.defaults()).metadata();
        RingMetadata saved = stored.orElseGet(() -> RingMetadata.initial(restored, self));
        StoreBatch batch = store.batch();
        RedoRecord.set(batch, saved.restored(restored));
        return store.write(batch);
    }

    /** The id of a ring's entry; {@link LogId#NONE} for index 0. */
    public static LogId entry(long index) {
        return index == 0 ? LogId.NONE : new LogId(TERM, index);
    }

    private static LogId entry(Optional<Bytes> stored) {
        if (stored.isEmpty()) return LogId.NONE;
        return new LogId(TERM, reader(RingStoreLayout.APPLIED, stored.get()).fixedLong());
    }

    /** The replica's stored metadata; empty if nothing was applied yet. */
    public Optional<RingMetadata> metadata() {
        Optional<Ring> ring = read(META, RingStoreLayout.RING).map(RingCodec::ring);
        if (ring.isEmpty()) return Optional.empty();
        RowReader from = read(META, RingStoreLayout.METADATA).orElseThrow();
        return Optional.of(RingMetadataCodec.read(from, ring.get()));
    }

    @Override
    public Row row(Bytes key) {
        Bytes storeKey = storeKey(key);
        Optional<Bytes> cached = cache.flatMap(rows -> rows.get(storeKey));
        if (cached.isPresent()) return decode(storeKey, Bytes.wrap(cached.get().toArray()));
        Optional<Bytes> stored =
                store.get(LATEST, storeKey).map(found -> verifiedRow(storeKey, found));
        stored.ifPresent(found -> updateCache(storeKey, stored));
        return stored.map(found -> decode(storeKey, found)).orElse(Row.NONE);
    }

    /** Updates the row cache with a redo record that was written to the store. */
    void written(Bytes redo) {
        RedoRecord.forEachRow(redo, this::updateCache, this::clearCache);
    }

    private void updateCache(Bytes storeKey, Optional<Bytes> row) {
        if (cache.isEmpty()) return;
        if (row.isPresent()) cache.get().put(storeKey, row.get(), Bytes.EMPTY);
        else cache.get().remove(storeKey);
    }

    @Override
    public void clearCache() {
        cache.ifPresent(LatestCache::clear);
    }

    @Override
    public long bytesRead() {
        return bytesRead;
    }

    @Override
    public boolean hasSpaceForDeletes() {
        return store.freeBytes() >= Store.DELETES_FREE_BYTES_MIN;
    }

    @Override
    public boolean hasSpaceForAlterations() {
        return store.freeBytes() >= 2 * Store.DELETES_FREE_BYTES_MIN;
    }

    private static Bytes verifiedRow(Bytes storeKey, Bytes stored) {
        return RingStoreLayout.verified(storeKey, stored)
                .orElseThrow(() -> new CorruptRowException(userKey(storeKey)));
    }

    private Row decode(Bytes storeKey, Bytes row) {
        bytesRead += storeKey.size() + row.size() + RingStoreLayout.CHECKSUM_BYTES;
        return RowCodec.row(new RowReader(row, "a row of a ring"));
    }

    @Override
    public RowPage page(ScanRange span, DotSet seen) {
        SortedMap<Bytes, Row> rows = new TreeMap<>();
        if (span.isOneKey()) {
            rows.put(span.from(), row(span.from()));
            return new RowPage(rows, Optional.empty(), seen);
        }
        var budget = new PageBudget(limits, span.rowsMax());
        BiConsumer<Bytes, Bytes> add =
                (storeKey, stored) -> {
                    Row row = decode(storeKey, verifiedRow(storeKey, stored));
                    rows.put(userKey(storeKey), row);
                    if (row.values().isEmpty()) budget.skipLastRow();
                };
        Bytes end = span.to().isEmpty() ? KEYS_END : storeKey(span.to());
        Optional<Bytes> next = scan(LATEST, storeKey(span.from()), end, budget, add);
        return new RowPage(rows, next.map(RingStoreLayout::userKey), seen);
    }

    @Override
    public SortedMap<Dot, Bytes> changes(DotSet listed) {
        SortedMap<Dot, Bytes> changes = new TreeMap<>();
        var budget = new PageBudget(limits);
        for (DotSet.Run run : listed.runs()) {
            for (long number = run.from(); number < run.to(); number++) {
                Bytes key = read(CHANGES, RingStoreLayout.number(number)).orElseThrow().rest();
                if (!budget.tryAdd(key.size())) return changes;
                changes.put(new Dot(number), key);
            }
        }
        return changes;
    }

    @Override
    public List<Bytes> tombstones(Bytes from) {
        return metaKeys(storeKey(from), KEYS_END, RingStoreLayout::userKey);
    }

    @Override
    public List<Expiry> expiries(Expiry from) {
        return metaKeys(storeKey(from), RingStoreLayout.EXPIRIES_END, RingStoreLayout::expiry);
    }

    /** One page of the keys in a range of the META column family, decoded. */
    private <T> List<T> metaKeys(Bytes from, Bytes to, Function<Bytes, T> decode) {
        List<T> keys = new ArrayList<>();
        scan(META, from, to, new PageBudget(limits), (key, _) -> keys.add(decode.apply(key)));
        return keys;
    }

    @Override
    public Optional<Hint> hint(Hint.Id id) {
        return read(HISTORY, storeKey(id)).map(from -> new RingMessageReader(from).hint());
    }

    @Override
    public List<Hint> hints(int seat, int countMax) {
        List<Hint> hints = new ArrayList<>();
        BiConsumer<Bytes, Bytes> add =
                (storeKey, stored) ->
                        hints.add(new RingMessageReader(reader(storeKey, stored)).hint());
        Bytes end = RingStoreLayout.hintPrefix(seat + 1);
        scan(HISTORY, RingStoreLayout.hintPrefix(seat), end, new PageBudget(limits, countMax), add);
        return hints;
    }

    /** Scans a range within a page budget. Returns the key of the first row that did not fit. */
    private Optional<Bytes> scan(
            ColumnFamily family,
            Bytes from,
            Bytes to,
            PageBudget budget,
            BiConsumer<Bytes, Bytes> each) {
        if (from.compareTo(to) >= 0) return Optional.empty();
        try (StoreView view = store.view();
                StoreCursor cursor = view.cursor(family, from, to)) {
            for (; cursor.isValid(); cursor.next()) {
                Bytes storeKey = cursor.key();
                Bytes stored = cursor.value();
                if (!budget.tryAdd(storeKey.size() + stored.size())) return Optional.of(storeKey);
                each.accept(storeKey, stored);
            }
        }
        return Optional.empty();
    }

    private Optional<RowReader> read(ColumnFamily family, Bytes storeKey) {
        return store.get(family, storeKey).map(stored -> reader(storeKey, stored));
    }

    /** Reads a node-local row. A bad checksum is fatal, because no other replica can repair it. */
    private static RowReader reader(Bytes storeKey, Bytes stored) {
        Optional<Bytes> value = RingStoreLayout.verified(storeKey, stored);
        InvariantViolation.require(
                value.isPresent(), "a ring's row %s fails its checksum", storeKey);
        return new RowReader(value.orElseThrow(), "a ring's own row");
    }
}
