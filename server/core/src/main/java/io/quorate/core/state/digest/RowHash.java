package io.quorate.core.state.digest;

import io.quorate.core.Bytes;
import io.quorate.core.command.Digest;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.ColumnFamily;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Hashes a row to 128 bits with MurmurHash3_x64_128 (Austin Appleby, 2011, in the public domain).
 * The input is the key's length in 4 bytes, the key and the value; the seed is the column family.
 * The SMHasher test suite publishes a value to verify the algorithm against. The hash mixes 16
 * bytes at a time, which plain Java does at memory speed. Not thread-safe.
 */
final class RowHash {

    private static final VarHandle LITTLE_ENDIAN =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final long C1 = 0x87C37B91114253D5L;
    private static final long C2 = 0x4CF5AD432745937FL;
    private static final int BLOCK_BYTES = 2 * Long.BYTES;
    private static final int USUAL_BYTES = 1 << 10;

    /** The largest scratch buffer kept between calls. It is small because each group has one. */
    private static final int RETAINED_BYTES_MAX = 128 << 10;

    /** Empty until the first row, because most range reads hash none. */
    private byte[] scratch = new byte[0];

    /** Hashes a row whose value comes in two parts. Where the value is split does not matter. */
    Digest of(ColumnFamily family, Bytes key, Bytes first, Bytes second) {
        int length = Integer.BYTES + key.size() + first.size() + second.size();
        if (scratch.length < length + BLOCK_BYTES) scratch = new byte[length + USUAL_BYTES];
        BigEndian.putInt(scratch, 0, key.size());
        key.copyTo(scratch, Integer.BYTES);
        first.copyTo(scratch, Integer.BYTES + key.size());
        second.copyTo(scratch, length - second.size());
        Digest hash = murmur(scratch, length, family.ordinal());
        if (scratch.length > RETAINED_BYTES_MAX) scratch = new byte[USUAL_BYTES];
        return hash;
    }

    /** Hashes the first bytes of an array, and overwrites the next 16 with zeros as padding. */
    static Digest murmur(byte[] input, int length, int seed) {
        Arrays.fill(input, length, length + BLOCK_BYTES, (byte) 0);
        long h1 = Integer.toUnsignedLong(seed);
        long h2 = h1;
        int whole = length & -BLOCK_BYTES;
        int at = 0;
        for (; at < whole; at += BLOCK_BYTES) {
            h1 ^= mixFirst(word(input, at));
            h1 = (Long.rotateLeft(h1, 27) + h2) * 5 + 0x52DCE729;
            h2 ^= mixSecond(word(input, at + Long.BYTES));
            h2 = (Long.rotateLeft(h2, 31) + h1) * 5 + 0x38495AB5;
        }
        h2 ^= mixSecond(word(input, at + Long.BYTES)) ^ length;
        h1 ^= mixFirst(word(input, at)) ^ length;
        h1 += h2;
        h2 += h1;
        h1 = avalanche(h1);
        h2 = avalanche(h2);
        h1 += h2;
        h2 += h1;
        return new Digest(h1, h2);
    }

    private static long word(byte[] input, int at) {
        return (long) LITTLE_ENDIAN.get(input, at);
    }

    private static long mixFirst(long word) {
        return Long.rotateLeft(word * C1, 31) * C2;
    }

    private static long mixSecond(long word) {
        return Long.rotateLeft(word * C2, 33) * C1;
    }

    private static long avalanche(long hash) {
        long mixed = (hash ^ hash >>> 33) * 0xFF51AFD7ED558CCDL;
        mixed = (mixed ^ mixed >>> 33) * 0xC4CEB9FE1A85EC53L;
        return mixed ^ mixed >>> 33;
    }
}
