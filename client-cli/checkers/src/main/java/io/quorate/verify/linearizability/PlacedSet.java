package io.quorate.verify.linearizability;

/**
 * The set of operations that the search has placed. The search places operations roughly in their
 * order, so a short form is enough to store and compare: the number of full words, and then the
 * words up to the last one in use.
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
     * The short form. It is equal for equal sets only, because its first word says how many follow.
     */
    long[] words() {
        int length = Math.max(0, used - full);
        long[] words = new long[length + 1];
        words[0] = (long) length << Integer.SIZE | full;
        System.arraycopy(bits, full, words, 1, length);
        return words;
    }
}
