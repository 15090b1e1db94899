package io.quorate.adapter.rocks;

import io.quorate.core.Bytes;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.Varints;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A write batch, serialized in Java in RocksDB's own format (db/write_batch.cc: {@code sequence,
 * count, records}). So the whole batch takes one native call, and not one for each row.
 *
 * <p>Large values, those of the family VALUES, are not copied: their records are empty, and a list
 * refers to them. A batch that has any is written through a {@link DirectBatch}.
 */
final class RocksBatch implements StoreBatch {

    private static final VarHandle COUNT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int COUNT_AT = Long.BYTES;
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final byte FAMILY_DELETION = 0x4;
    private static final byte FAMILY_VALUE = 0x5;
    private static final byte FAMILY_RANGE_DELETION = 0xE;

    /** The largest overhead of a record: a tag, a column family id and two varint lengths. */
    private static final int RECORD_BYTES_MAX = 1 + 3 * 5;

    private static final int INITIAL_BYTES = 64 << 10;

    /** The largest buffer that is kept for reuse. */
    static final int REUSED_BYTES_MAX = 8 << 20;

    private static final byte[] NO_BUFFER = new byte[0];

    private final int[] familyIds;
    private final AtomicReference<byte[]> spare;
    private byte[] buffer = NO_BUFFER;
    private int at = HEADER_BYTES;
    private int count;
    private int deletedValues;
    private final List<Bytes> largeValues = new ArrayList<>();
    private int largeBytes;
    private final Set<ColumnFamily> putFamilies = EnumSet.noneOf(ColumnFamily.class);
    private final Set<ColumnFamily> deleteFamilies = EnumSet.noneOf(ColumnFamily.class);

    /**
     * Creates an empty batch.
     *
     * @param familyIds RocksDB's column family ids, indexed by {@link ColumnFamily#ordinal}
     * @param spare holds one buffer that all batches reuse, so that idle groups need none
     */
    RocksBatch(int[] familyIds, AtomicReference<byte[]> spare) {
        this.spare = spare;
        this.familyIds = familyIds;
    }

    @Override
    public void put(ColumnFamily family, Bytes key, Bytes first, Bytes second, Bytes third) {
        boolean isLarge = family == ColumnFamily.VALUES && second.isEmpty() && third.isEmpty();
        if (isLarge) {
            largeValues.add(first);
            largeBytes += first.size();
        }
        writePut(family, key, isLarge ? Bytes.EMPTY : first, second, third);
    }

    private void writePut(ColumnFamily family, Bytes key, Bytes first, Bytes second, Bytes third) {
        int valueSize = first.size() + second.size() + third.size();
        ensureCapacity((long) RECORD_BYTES_MAX + key.size() + valueSize);
        begin(FAMILY_VALUE, family);
        writeSized(key);
        at = Varints.write(buffer, at, valueSize);
        write(first);
        write(second);
        write(third);
    }

    @Override
    public void delete(ColumnFamily family, Bytes key) {
        ensureCapacity((long) RECORD_BYTES_MAX + key.size());
        begin(FAMILY_DELETION, family);
        if (family == ColumnFamily.VALUES) deletedValues++;
        writeSized(key);
    }

    @Override
    public void deleteRange(ColumnFamily family, Bytes from, Bytes to) {
        ensureCapacity((long) RECORD_BYTES_MAX + from.size() + to.size());
        begin(FAMILY_RANGE_DELETION, family);
        writeSized(from);
        writeSized(to);
    }

    @Override
    public void clear() {
        if (buffer.length > 0 && buffer.length <= REUSED_BYTES_MAX) spare.set(buffer);
        buffer = NO_BUFFER;
        at = HEADER_BYTES;
        count = 0;
        deletedValues = 0;
        largeValues.clear();
        largeBytes = 0;
        putFamilies.clear();
        deleteFamilies.clear();
    }

    boolean putsIn(ColumnFamily family) {
        return putFamilies.contains(family);
    }

    boolean deletesIn(ColumnFamily family) {
        return deleteFamilies.contains(family);
    }

    int deletedValues() {
        return deletedValues;
    }

    int bytes() {
        return at + largeBytes;
    }

    boolean hasLargeValues() {
        return !largeValues.isEmpty();
    }

    /** Adds all records to a native batch. {@code handles} is by {@link ColumnFamily#ordinal}. */
    void copyTo(DirectBatch to, List<ColumnFamilyHandle> handles) throws RocksDBException {
        var records = new RowReader(Bytes.wrap(buffer, HEADER_BYTES, at - HEADER_BYTES), "a batch");
        Iterator<Bytes> large = largeValues.iterator();
        for (int i = 0; i < count; i++) {
            long tag = records.varint();
            int ordinal = ordinalOf(records.varint());
            ColumnFamilyHandle family = handles.get(ordinal);
            Bytes key = records.sized();
            if (tag == FAMILY_DELETION) {
                to.rows.delete(family, key.toArray());
            } else if (tag == FAMILY_RANGE_DELETION) {
                to.rows.deleteRange(family, key.toArray(), records.sized().toArray());
            } else {
                Bytes inline = records.sized();
                boolean isLarge = ordinal == ColumnFamily.VALUES.ordinal() && inline.isEmpty();
                to.put(family, key, isLarge ? large.next() : inline);
            }
        }
    }

    private int ordinalOf(long familyId) {
        int ordinal = 0;
        while (familyIds[ordinal] != familyId) ordinal++;
        return ordinal;
    }

    /** The batch in RocksDB's format. It must have no large values. */
    byte[] serialized() {
        byte[] whole = Arrays.copyOf(buffer, at);
        COUNT.set(whole, COUNT_AT, count);
        return whole;
    }

    private void begin(byte tag, ColumnFamily family) {
        buffer[at++] = tag;
        at = Varints.write(buffer, at, familyIds[family.ordinal()]);
        count++;
        if (tag == FAMILY_VALUE) putFamilies.add(family);
        else deleteFamilies.add(family);
    }

    private void ensureCapacity(long more) {
        if (buffer.length == 0)
            buffer =
                    Objects.requireNonNullElseGet(
                            spare.getAndSet(null), () -> new byte[INITIAL_BYTES]);
        long needed = at + more;
        if (needed <= buffer.length) return;
        if (needed > Integer.MAX_VALUE - 16) {
            throw new IllegalArgumentException("a batch of " + needed + " bytes");
        }
        long grown = Math.min(Integer.MAX_VALUE - 16, Math.max(needed, 2L * buffer.length));
        buffer = Arrays.copyOf(buffer, (int) grown);
    }

    private void writeSized(Bytes bytes) {
        at = Varints.write(buffer, at, bytes.size());
        write(bytes);
    }

    private void write(Bytes bytes) {
        bytes.copyTo(buffer, at);
        at += bytes.size();
    }
}
