package io.quorate.core.state.row;

import io.quorate.core.Bytes;
import io.quorate.core.store.BigEndian;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The ring buffer that stores the rows of all {@link LatestCache}s of a node. Each row belongs to
 * one cache, and only that cache can find it.
 *
 * <p>The buffer has sixteen segments. They are byte arrays, so the garbage collector need not scan
 * them. Each row is stored as {@code key hash, capacity, key length, row length, key, row}, aligned
 * to eight bytes. A segment is allocated on first use, so a node with few keys stays small. A key's
 * new row overwrites its old row if it fits, and otherwise goes to the current segment. When that
 * segment is full, the oldest segment is emptied and becomes the current one.
 *
 * <p>A hash table with eight rows per bucket finds the rows. A ninth row in a bucket evicts one of
 * the eight. So deliberate hash collisions cause cache misses, but never slow down a lookup.
 */
final class RowRingBuffer {

    private static final int HASH = 0;
    private static final int CAPACITY = 4;
    private static final int KEY_LENGTH = 8;
    private static final int ROW_LENGTH = 12;
    private static final int HEADER_BYTES = 16;
    private static final int ALIGNMENT = 8;

    /** Spare bytes per row, so that it can be updated in place as its varints grow. */
    private static final int SPARE_BYTES = 6;

    /** The hash table has one slot for this many bytes of the buffer. */
    private static final int BYTES_PER_SLOT = 128;

    private static final int BUCKET = 8;
    private static final long FREE = 0;

    /** The number of segments. A row larger than a segment is not cached: it would evict a lot. */
    private static final int SEGMENTS = 16;

    /** The low bits of a position that hold the offset. The higher bits are the segment. */
    private static final int OFFSET_BITS = 27;

    private final int segmentBytes;
    private final List<byte[]> segments = new ArrayList<>();

    /** Where the rows of each segment end. */
    private final int[] ends = new int[SEGMENTS];

    private final long[] slots;
    private final int bucketMask;

    /** The segment that takes new rows. */
    private int current;

    private int lastOwner;

    /** Creates a buffer of about this size. Its hash table takes up to an eighth more. */
    RowRingBuffer(int bytes) {
        int aligned = Math.max(bytes, BYTES_PER_SLOT * BUCKET) & -ALIGNMENT;
        this.segmentBytes = aligned / SEGMENTS;
        segments.add(new byte[segmentBytes]);
        this.slots = new long[Integer.highestOneBit(aligned / BYTES_PER_SLOT)];
        this.bucketMask = slots.length / BUCKET - 1;
    }

    /** Allocates an id, with no rows yet, under which a cache keeps its rows in this buffer. */
    int newOwner() {
        return ++lastOwner;
    }

    /** A key's cached row. The result shares the cache's memory: copy it before the next call. */
    Optional<Bytes> get(int owner, Bytes key) {
        int slot = find(key, hash(owner, key));
        if (slot < 0) return Optional.empty();
        int at = position(slots[slot]);
        int from = at + HEADER_BYTES + intAt(at + KEY_LENGTH);
        return Optional.of(Bytes.wrap(segment(at), offset(from), intAt(at + ROW_LENGTH)));
    }

    /** Caches a key's row, given in two pieces that the cache concatenates. */
    void put(int owner, Bytes key, Bytes rowHead, Bytes rowTail) {
        int hash = hash(owner, key);
        int slot = find(key, hash);
        long needed = (long) HEADER_BYTES + key.size() + rowHead.size() + rowTail.size();
        if (slot >= 0) {
            int at = position(slots[slot]);
            if (needed <= intAt(at + CAPACITY)) {
                writeRow(at, key.size(), rowHead, rowTail);
                return;
            }
            slots[slot] = FREE;
        }
        if (needed + SPARE_BYTES + ALIGNMENT > segmentBytes) return;
        int capacity = ((int) needed + SPARE_BYTES + ALIGNMENT - 1) & -ALIGNMENT;
        int at = allocate(capacity);
        writeInt(at + HASH, hash);
        writeInt(at + CAPACITY, capacity);
        writeInt(at + KEY_LENGTH, key.size());
        copy(key, at + HEADER_BYTES);
        writeRow(at, key.size(), rowHead, rowTail);
        slots[slotFor(hash)] = entry(hash, at);
    }

    void remove(int owner, Bytes key) {
        int slot = find(key, hash(owner, key));
        if (slot >= 0) slots[slot] = FREE;
    }

    /** Counts the cached rows, for tests. */
    int size() {
        return (int) Arrays.stream(slots).filter(slot -> slot != FREE).count();
    }

    private void writeRow(int at, int keySize, Bytes rowHead, Bytes rowTail) {
        writeInt(at + ROW_LENGTH, rowHead.size() + rowTail.size());
        int from = at + HEADER_BYTES + keySize;
        copy(rowHead, from);
        copy(rowTail, from + rowHead.size());
    }

    /** Reserves bytes for a row and returns their position. May evict the oldest segment. */
    private int allocate(int capacity) {
        if (ends[current] + capacity > segmentBytes) {
            current = (current + 1) % SEGMENTS;
            if (current == segments.size()) segments.add(new byte[segmentBytes]);
            else evict(current);
        }
        int at = (current << OFFSET_BITS) + ends[current];
        ends[current] += capacity;
        return at;
    }

    private void evict(int segment) {
        int start = segment << OFFSET_BITS;
        for (int at = start; at - start < ends[segment]; at += intAt(at + CAPACITY)) {
            int hash = intAt(at + HASH);
            int bucket = bucket(hash);
            for (int slot = bucket; slot < bucket + BUCKET; slot++) {
                if (slots[slot] == entry(hash, at)) slots[slot] = FREE;
            }
        }
        ends[segment] = 0;
    }

    /** Picks a slot in the hash's bucket: a free one, or else one to evict, chosen by the hash. */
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
            if (entry != FREE && (int) (entry >>> 32) == hash && holds(position(entry), key)) {
                return slot;
            }
        }
        return -1;
    }

    private boolean holds(int at, Bytes key) {
        if (intAt(at + KEY_LENGTH) != key.size()) return false;
        int from = offset(at) + HEADER_BYTES;
        int first = key.arrayOffset();
        int size = key.size();
        return Arrays.equals(segment(at), from, from + size, key.array(), first, first + size);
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

    private static int position(long entry) {
        return (int) entry - 1;
    }

    /**
     * Hashes a key together with the id of the cache that owns it. Two caches never get the same
     * hash for one key. Each row stores its hash, so it need not also store the cache's id.
     */
    private static int hash(int owner, Bytes key) {
        int h = (key.hashCode() + owner * 0x85EBCA6B) * 0x9E3779B9;
        return h ^ (h >>> 15);
    }

    private byte[] segment(int at) {
        return segments.get(at >>> OFFSET_BITS);
    }

    private static int offset(int at) {
        return at & ((1 << OFFSET_BITS) - 1);
    }

    private int intAt(int at) {
        return BigEndian.getInt(segment(at), offset(at));
    }

    private void writeInt(int at, int number) {
        BigEndian.putInt(segment(at), offset(at), number);
    }

    private void copy(Bytes from, int at) {
        from.copyTo(segment(at), offset(at));
    }
}
