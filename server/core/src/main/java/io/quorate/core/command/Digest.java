package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.HexFormat;

/**
 * A 128-bit digest of a replica's live state. It is the sum of one hash for each row. So it does
 * not depend on the order of writes, and a change costs only the rows that it touches (Bellare and
 * Micciancio, "A New Paradigm for Collision-Free Hashing", 1997, AdHash). Replicas that have
 * applied the same entries have equal digests. If two digests differ, the states differ.
 *
 * <p>It finds accidents and bugs. It does not protect against an attacker who chooses rows to
 * deceive it.
 */
public record Digest(long high, long low) {

    /** The size of an encoded digest. */
    public static final int BYTES = 2 * Long.BYTES;

    public static final Digest NOTHING = new Digest(0, 0);

    /** Adds two digests as 128-bit numbers. */
    public Digest plus(Digest other) {
        long sum = low + other.low;
        long carry = Long.compareUnsigned(sum, low) < 0 ? 1 : 0;
        return new Digest(high + other.high + carry, sum);
    }

    /** Subtracts a digest as a 128-bit number: the inverse of {@code plus}. */
    public Digest minus(Digest other) {
        long borrow = Long.compareUnsigned(low, other.low) < 0 ? 1 : 0;
        return new Digest(high - other.high - borrow, low - other.low);
    }

    /** Encodes the digest in big-endian byte order. */
    public Bytes encode() {
        return new RowWriter(BYTES).fixedLong(high).fixedLong(low).done();
    }

    public static Digest decode(Bytes bytes) {
        return RowReader.decode(
                bytes, "a digest", from -> new Digest(from.fixedLong(), from.fixedLong()));
    }

    /** The digest as 32 hexadecimal digits. */
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
