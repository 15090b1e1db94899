package io.quorate.replica.dynamo;

import static io.quorate.core.store.ColumnFamily.HISTORY;
import static io.quorate.core.store.ColumnFamily.LATEST;
import static io.quorate.core.store.ColumnFamily.META;

import io.quorate.core.Bytes;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMetadata.DataState;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.core.store.StoreView;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;

/**
 * Copies the readable rows of a ring's damaged store to a new one, because they may be sole copies.
 * The new store has the row {@link RingStoreLayout#SALVAGED}. So its replica drops its clock, and
 * merges the other replicas before it serves.
 */
public final class RingSalvage {

    private static final int BATCH_BYTES = 1 << 20;

    /** The search for the end of a damaged block compares this many bytes more than its start. */
    private static final int SEARCHED_BYTES = 32;

    /** A key above all of a ring's keys. */
    private static final Bytes END =
            Bytes.wrap(new byte[] {-1, -1, -1, -1, -1, -1, -1, -1, -1, -1});

    private final StoreView from;
    private final Store to;
    private final StoreBatch batch;
    private long batchBytes;
    private boolean hasSpace = true;

    private RingSalvage(StoreView from, Store to) {
        this.from = from;
        this.to = to;
        this.batch = to.batch();
    }

    /**
     * Fills the new store. Returns false if the disk has no space.
     *
     * @param replayAfter the entry after which the journal is replayed. The rows may be newer,
     *     because redo records only overwrite
     */
    public static boolean copy(Store damaged, Store to, long replayAfter) {
        try (StoreView view = damaged.view()) {
            var salvage = new RingSalvage(view, to);
            salvage.copy(LATEST, Bytes.EMPTY, END);
            salvage.copy(META, Bytes.EMPTY, RingStoreLayout.EXPIRIES_END);
            // The metadata counts the hints, so they are of no use without it.
            if (salvage.copyMetadata(damaged)) salvage.copy(HISTORY, Bytes.EMPTY, END);
            if (replayAfter > 0) RedoRecord.replay(replayAfter, RedoRecord.NOTHING, salvage.batch);
            salvage.batch.put(META, RingStoreLayout.SALVAGED, Bytes.EMPTY);
            salvage.write();
            return salvage.hasSpace;
        }
    }

    /** Whether a store was salvaged, and its replica has not yet recorded the loss. */
    static boolean isSalvaged(Store store) {
        return store.meta(RingStoreLayout.SALVAGED).isPresent();
    }

    /** Whether a salvaged store has merged the other replicas since. */
    public static boolean isRepaired(Store store) {
        return !isSalvaged(store)
                && new RingStore(store, RingLimits.defaults())
                        .metadata()
                        .filter(its -> its.dataState() instanceof DataState.Joined)
                        .isPresent();
    }

    private boolean copyMetadata(Store damaged) {
        try {
            var metadata = new RingStore(damaged, RingLimits.defaults()).metadata();
            metadata.ifPresent(found -> RedoRecord.set(batch, found));
            return metadata.isPresent();
        } catch (StoreDamagedException lost) {
            return false;
        }
    }

    private void copy(ColumnFamily family, Bytes first, Bytes end) {
        Optional<Bytes> next = Optional.of(first);
        while (next.isPresent() && hasSpace)
            next = copyUntilDamage(family, next.get(), end).flatMap(at -> skip(family, at, end));
    }

    /** Returns the key from which rows cannot be read; empty if all were copied. */
    private Optional<Bytes> copyUntilDamage(ColumnFamily family, Bytes first, Bytes end) {
        Bytes next = first;
        try (StoreCursor rows = from.cursor(family, first, end)) {
            for (; rows.isValid() && hasSpace; rows.next()) {
                batch.put(family, rows.key(), rows.value());
                batchBytes += rows.key().size() + rows.value().size();
                if (batchBytes >= BATCH_BYTES) write();
                next = rows.key().successor();
            }
            return Optional.empty();
        } catch (StoreDamagedException damaged) {
            return Optional.of(next);
        }
    }

    /**
     * Finds the first key behind a damaged part, by a binary search over keys as numbers. Empty if
     * the damage reaches the end.
     */
    private Optional<Bytes> skip(ColumnFamily family, Bytes damaged, Bytes end) {
        int width = damaged.size() + SEARCHED_BYTES;
        BigInteger low = number(damaged, width);
        BigInteger high = number(end, width);
        Optional<Bytes> found = Optional.empty();
        while (high.subtract(low).compareTo(BigInteger.ONE) > 0) {
            BigInteger middle = low.add(high).shiftRight(1);
            Bytes key = key(middle, width);
            if (isReadable(family, key, end)) {
                high = middle;
                found = Optional.of(key);
            } else {
                low = middle;
            }
        }
        return found;
    }

    private boolean isReadable(ColumnFamily family, Bytes key, Bytes end) {
        try (StoreCursor _ = from.cursor(family, key, end)) {
            return true;
        } catch (StoreDamagedException damaged) {
            return false;
        }
    }

    private static BigInteger number(Bytes key, int width) {
        return new BigInteger(1, Arrays.copyOf(key.toArray(), width));
    }

    private static Bytes key(BigInteger number, int width) {
        // A set bit above the key keeps its leading zeros.
        byte[] marked = number.setBit(Byte.SIZE * width).toByteArray();
        return Bytes.wrap(marked, 1, width);
    }

    private void write() {
        while (hasSpace && !to.write(batch)) hasSpace = to.flush();
        batch.clear();
        batchBytes = 0;
    }
}
