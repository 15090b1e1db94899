package io.quorate.replica.dynamo;

import static io.quorate.core.store.ColumnFamily.CHANGES;
import static io.quorate.core.store.ColumnFamily.HISTORY;
import static io.quorate.core.store.ColumnFamily.LATEST;
import static io.quorate.core.store.ColumnFamily.META;
import static io.quorate.replica.dynamo.RingStoreLayout.hint;
import static io.quorate.replica.dynamo.RingStoreLayout.number;
import static io.quorate.replica.dynamo.RingStoreLayout.storeKey;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingCodec;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.dynamo.api.Expiry;
import io.quorate.core.dynamo.api.Hint;
import io.quorate.core.dynamo.api.RingEffect;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.StoreEdit;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.StoreBatch;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The redo record that a quorum keyspace's replica writes to the journal: the store's write batch
 * itself. Applying it, at once or after a crash, needs no reads and no decisions.
 */
public final class RedoRecord {

    private static final int END = 0;
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int DELETE_RANGE = 3;
    private static final int USUAL_BYTES = 512;

    /** The least number of consecutive hints that are removed with one range delete. */
    private static final int RANGE_HINTS_MIN = 16;

    /** An empty redo record, which changes no row. */
    static final Bytes NOTHING = Bytes.wrap(new byte[] {END});

    private final RowWriter to;
    private final RowWriter scratch = new RowWriter(USUAL_BYTES);
    private final Map<Integer, List<DotSet.Run>> droppedHints = new TreeMap<>();

    private RedoRecord(List<StoreEdit> edits) {
        int bytes = USUAL_BYTES;
        for (StoreEdit edit : edits) {
            // A row's key is also in the list of changes.
            if (edit instanceof StoreEdit.SetRow set)
                bytes += 2 * set.key().size() + set.after().bytes() + 2 * Long.BYTES;
        }
        this.to = new RowWriter(bytes);
    }

    /** {@code journalledVersion} is the version of the last ring configuration in the journal. */
    static Bytes encode(RingEffect.Persist persist, long journalledVersion) {
        var redo = new RedoRecord(persist.edits());
        persist.edits().forEach(redo::add);
        redo.droppedHints.forEach((seat, runs) -> redo.dropHints(seat, DotSet.of(runs)));
        RingMetadata metadata = persist.metadata();
        redo.put(META, RingStoreLayout.METADATA, value -> RingMetadataCodec.write(value, metadata));
        Ring ring = metadata.ring();
        if (ring.version() != journalledVersion)
            redo.put(META, RingStoreLayout.RING, value -> RingCodec.write(value, ring));
        return redo.to.unsignedByte(END).done();
    }

    private void add(StoreEdit edit) {
        switch (edit) {
            case StoreEdit.SetRow(Bytes key, Row after) -> {
                Bytes storeKey = storeKey(key);
                if (after.equals(Row.NONE)) delete(LATEST, storeKey);
                else put(LATEST, storeKey, value -> RowCodec.write(value, after));
                if (after.hasTombstone()) put(META, storeKey, _ -> {});
            }
            case StoreEdit.DropTombstone(Bytes key) -> delete(META, storeKey(key));
            case StoreEdit.DropRow(Bytes key) -> {
                delete(LATEST, storeKey(key));
                delete(META, storeKey(key));
            }
            case StoreEdit.DropAllRows() -> {
                Bytes first = storeKey(Bytes.EMPTY);
                deleteRange(LATEST, first, RingStoreLayout.KEYS_END);
                deleteRange(META, first, RingStoreLayout.EXPIRIES_END);
                deleteRange(CHANGES, number(0), number(Long.MAX_VALUE));
            }
            case StoreEdit.SetExpiry(Expiry expiry) -> put(META, storeKey(expiry), _ -> {});
            case StoreEdit.DropExpiry(Expiry expiry) -> delete(META, storeKey(expiry));
            case StoreEdit.ListChange(Dot dot, Bytes key) ->
                    put(CHANGES, number(dot.number()), value -> value.raw(key));
            case StoreEdit.DropChanges(DotSet dots) -> {
                for (DotSet.Run run : dots.runs())
                    deleteRange(CHANGES, number(run.from()), number(run.to()));
            }
            case StoreEdit.SetHint(Hint hint) ->
                    put(
                            HISTORY,
                            storeKey(hint.id()),
                            value -> new RingMessageWriter(value).hint(hint));
            case StoreEdit.DropHint(Hint.Id(int seat, Dot dot)) ->
                    droppedHints
                            .computeIfAbsent(seat, _ -> new ArrayList<>())
                            .addAll(DotSet.of(dot).runs());
        }
    }

    /**
     * Deletes the hints (writes kept for hinted handoff) for one replica. Long runs of hints get a
     * range delete: later scans skip a deleted range at once, but must step over RocksDB's single
     * tombstones one by one. It is safe to put these deletes last in the batch, because no batch
     * both adds and deletes the same hint.
     */
    private void dropHints(int seat, DotSet dots) {
        for (DotSet.Run run : dots.runs()) {
            if (run.to() - run.from() >= RANGE_HINTS_MIN) {
                deleteRange(HISTORY, hint(seat, run.from()), hint(seat, run.to()));
            } else {
                for (long dot = run.from(); dot < run.to(); dot++) delete(HISTORY, hint(seat, dot));
            }
        }
    }

    private void put(ColumnFamily family, Bytes storeKey, Consumer<RowWriter> content) {
        scratch.clear();
        content.accept(scratch);
        to.unsignedByte(PUT).choice(family).sized(storeKey).sized(scratch.done());
    }

    private void delete(ColumnFamily family, Bytes storeKey) {
        to.unsignedByte(DELETE).choice(family).sized(storeKey);
    }

    private void deleteRange(ColumnFamily family, Bytes from, Bytes end) {
        to.unsignedByte(DELETE_RANGE).choice(family).sized(from).sized(end);
    }

    /** Adds a redo record's changes to a batch, and sets the applied index. */
    public static void replay(long index, Bytes redo, StoreBatch batch) {
        var from = new RowReader(redo, "an entry of a ring");
        for (int kind = from.unsignedByte(); kind != END; kind = from.unsignedByte()) {
            ColumnFamily family = from.choice(ColumnFamily.values());
            Bytes storeKey = from.sized();
            switch (kind) {
                case PUT -> set(batch, family, storeKey, from.sized());
                case DELETE -> batch.delete(family, storeKey);
                case DELETE_RANGE -> batch.deleteRange(family, storeKey, from.sized());
                default -> throw from.malformed("has the unknown change " + kind);
            }
        }
        set(batch, META, RingStoreLayout.APPLIED, number(index));
    }

    /**
     * Visits the rows that a redo record changes, by store key; a deleted row is passed as empty.
     * If the record deletes all rows, runs {@code cleared} at that point in the sequence.
     */
    static void forEachRow(Bytes redo, BiConsumer<Bytes, Optional<Bytes>> each, Runnable cleared) {
        var from = new RowReader(redo, "an entry of a ring");
        for (int kind = from.unsignedByte(); kind != END; kind = from.unsignedByte()) {
            ColumnFamily family = from.choice(ColumnFamily.values());
            Bytes storeKey = from.sized();
            Optional<Bytes> value = kind == DELETE ? Optional.empty() : Optional.of(from.sized());
            if (family != LATEST) continue;
            if (kind == DELETE_RANGE) cleared.run();
            else each.accept(storeKey, value);
        }
    }

    /** Adds the replica's metadata and ring configuration to a batch, bypassing the journal. */
    static void set(StoreBatch batch, RingMetadata metadata) {
        var encoded = new RowWriter(USUAL_BYTES);
        RingMetadataCodec.write(encoded, metadata);
        set(batch, META, RingStoreLayout.METADATA, encoded.done());
        var ring = new RowWriter(USUAL_BYTES);
        RingCodec.write(ring, metadata.ring());
        set(batch, META, RingStoreLayout.RING, ring.done());
    }

    private static void set(StoreBatch batch, ColumnFamily family, Bytes storeKey, Bytes value) {
        batch.put(family, storeKey, value, RingStoreLayout.checksum(storeKey, value), Bytes.EMPTY);
    }
}
