package io.quorate.verify.linearizability;

/**
 * A bit set of the operations that the search has linearized. The search goes roughly in invocation
 * order, so the set is mostly ones followed by zeros. It is therefore stored and compared in a
 * compact form: the leading 64-bit words of all ones are replaced by their count, and the trailing
 * words of all zeros are dropped.
 */
final class PlacedSet {

    private final long[] bits;
    private int full;
    private int used;

    PlacedSet(int count) {
        bits = new long[(count + 63) / 64];
    }

    boolean contains(int i) {
        return (bits[i >> 6] & (1L << i)) != 0;
    }

    void add(int i) {
        bits[i >> 6] |= 1L << i;
        used = Math.max(used, (i >> 6) + 1);
        while (full < bits.length && bits[full] == -1L) full++;
    }

    void remove(int i) {
        bits[i >> 6] &= ~(1L << i);
        full = Math.min(full, i >> 6);
        while (used > 0 && bits[used - 1] == 0) used--;
    }

    /**
     * The set's bitmap, compacted for hashing and comparing. Leading 64-bit words with all bits set
     * are omitted. Element 0 packs the number of words kept and the number omitted.
     */
    long[] words() {
        int length = Math.max(0, used - full);
        long[] words = new long[length + 1];
        words[0] = (long) length << Integer.SIZE | full;
        System.arraycopy(bits, full, words, 1, length);
        return words;
    }
}
