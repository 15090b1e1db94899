package io.quorate.core.state.row;

import io.quorate.core.Bytes;
import io.quorate.core.store.BigEndian;

import java.util.Arrays;
import java.util.Optional;

/**
 * The ring buffer that is the memory of all {@link LatestCache}s of a node. Each row has an owner,
 * and only the owner finds it.
 *
 * <p>All rows are in one array of bytes, which the garbage collector need not walk: {@code key
 * hash, capacity, key length, row length, key, row}, aligned to eight bytes. A new row of a key
 * takes the old one's place if it fits. Otherwise it goes to the buffer's head and evicts what is
 * there. A table with buckets of eight finds the rows by hash. A ninth row in a bucket evicts one
 * of the eight, so keys that are chosen to collide cost hits but never time.
 */
final class RowRingBuffer {

    private static final int HASH = 0;
    private static final int CAPACITY = 4;
    private static final int KEY_LENGTH = 8;
    private static final int ROW_LENGTH = 12;
    private static final int HEADER_BYTES = 16;
    private static final int ALIGNMENT = 8;

    /** One slot for so many bytes of the buffer. */
    private static final int BYTES_PER_SLOT = 128;

    private static final int BUCKET = 8;
    private static final long FREE = 0;

    /**
     * A row larger than this part of the buffer is not cached, because it would evict too many
     * others.
     */
    private static final int PARTS = 16;

    private final byte[] buffer;
    private final long[] slots;
    private final int bucketMask;

    /** Where the next row goes. The oldest rows follow it, up to the buffer's end or a gap. */
    private int head;

    /** Where the first row begins that is not overwritten yet, at or after the head. */
    private int tail;

    /** The end of the rows after the head. */
    private int end;

    private int lastOwner;

    /**
     * Creates a cache of about this size.
     *
     * @param bytes the size of the buffer; the table needs a sixteenth to an eighth of that in
     *     addition
     */
    RowRingBuffer(int bytes) {
        int aligned = Math.max(bytes, BYTES_PER_SLOT * BUCKET) & -ALIGNMENT;
        this.buffer = new byte[aligned];
        this.slots = new long[Integer.highestOneBit(aligned / BYTES_PER_SLOT)];
        this.bucketMask = slots.length / BUCKET - 1;
        this.tail = 0;
        this.end = 0;
    }

    /** An owner without rows. */
    int newOwner() {
        return ++lastOwner;
    }

    /**
     * The row of a key. It shares the buffer's array, so copy what you need beyond the next call.
     */
    Optional<Bytes> get(int owner, Bytes key) {
        int slot = find(key, hash(owner, key));
        if (slot < 0) return Optional.empty();
        int at = offset(slots[slot]);
        int from = at + HEADER_BYTES + intAt(at + KEY_LENGTH);
        return Optional.of(Bytes.wrap(buffer, from, intAt(at + ROW_LENGTH)));
    }

    /** Caches the row of a key, which comes in two parts. */
    void put(int owner, Bytes key, Bytes rowHead, Bytes rowTail) {
        int hash = hash(owner, key);
        int slot = find(key, hash);
        long needed = (long) HEADER_BYTES + key.size() + rowHead.size() + rowTail.size();
        if (slot >= 0) {
            int at = offset(slots[slot]);
            if (needed <= intAt(at + CAPACITY)) {
                writeRow(at, key.size(), rowHead, rowTail);
                return;
            }
            slots[slot] = FREE;
        }
        if (needed > buffer.length / PARTS) return;
        int capacity = ((int) needed + ALIGNMENT - 1) & -ALIGNMENT;
        int at = allocate(capacity);
        writeInt(at + HASH, hash);
        writeInt(at + CAPACITY, capacity);
        writeInt(at + KEY_LENGTH, key.size());
        copy(key, at + HEADER_BYTES);
        writeRow(at, key.size(), rowHead, rowTail);
        slots[slotFor(hash)] = entry(hash, at);
    }

    /** Removes the row of a key. */
    void remove(int owner, Bytes key) {
        int slot = find(key, hash(owner, key));
        if (slot >= 0) slots[slot] = FREE;
    }

    /** How many rows it holds. Counts them: for tests. */
    int size() {
        return (int) Arrays.stream(slots).filter(slot -> slot != FREE).count();
    }

    private void writeRow(int at, int keySize, Bytes rowHead, Bytes rowTail) {
        writeInt(at + ROW_LENGTH, rowHead.size() + rowTail.size());
        int from = at + HEADER_BYTES + keySize;
        copy(rowHead, from);
        copy(rowTail, from + rowHead.size());
    }

    /** Frees this many bytes at the head, and takes them. */
    private int allocate(int capacity) {
        if (head + capacity > buffer.length) {
            while (tail < end) evictOldest();
            end = head;
            head = 0;
            tail = 0;
        }
        while (tail < end && tail < head + capacity) evictOldest();
        int at = head;
        head += capacity;
        if (tail < head) tail = head;
        if (end < head) end = head;
        return at;
    }

    private void evictOldest() {
        long entry = entry(intAt(tail + HASH), tail);
        int bucket = bucket(intAt(tail + HASH));
        for (int slot = bucket; slot < bucket + BUCKET; slot++) {
            if (slots[slot] == entry) slots[slot] = FREE;
        }
        tail += intAt(tail + CAPACITY);
    }

    /** A free slot for a hash; if its bucket has none, the hash chooses which one is freed. */
    private int slotFor(int hash) {
        int bucket = bucket(hash);
        for (int slot = bucket; slot < bucket + BUCKET; slot++) {
            if (slots[slot] == FREE) return slot;
        }
        return bucket + (hash & (BUCKET - 1));
    }

    private int find(Bytes key, int hash) {
        int bucket = bucket(hash);
        for (int slot = bucket; slot < bucket + BUCKET; slot++) {
            long entry = slots[slot];
            if (entry != FREE && (int) (entry >>> 32) == hash && holds(offset(entry), key)) {
                return slot;
            }
        }
        return -1;
    }

    private boolean holds(int at, Bytes key) {
        int size = key.size();
        int from = at + HEADER_BYTES;
        return intAt(at + KEY_LENGTH) == size
                && Arrays.equals(
                        buffer,
                        from,
                        from + size,
                        key.array(),
                        key.arrayOffset(),
                        key.arrayOffset() + size);
    }

    private int bucket(int hash) {
        return ((hash >>> 3) & bucketMask) * BUCKET;
    }

    /**
     * A slot's content: the hash in the upper half, and the position plus one in the lower half, so
     * that a used slot is never 0.
     */
    private static long entry(int hash, int at) {
        return ((long) hash << 32) | (at + 1);
    }

    private static int offset(long entry) {
        return (int) entry - 1;
    }

    /**
     * Each step can be reversed, so the same key has another hash for each owner. Rows are compared
     * by hash and key, and so need not name their owner.
     */
    private static int hash(int owner, Bytes key) {
        int h = (key.hashCode() + owner * 0x85EBCA6B) * 0x9E3779B9;
        return h ^ (h >>> 15);
    }

    private int intAt(int at) {
        return BigEndian.getInt(buffer, at);
    }

    private void writeInt(int at, int number) {
        BigEndian.putInt(buffer, at, number);
    }

    private void copy(Bytes from, int at) {
        System.arraycopy(from.array(), from.arrayOffset(), buffer, at, from.size());
    }
}
