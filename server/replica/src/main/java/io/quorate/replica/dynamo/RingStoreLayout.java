package io.quorate.replica.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.dynamo.api.Expiry;
import io.quorate.core.dynamo.api.Hint;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.RowWriter;

import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The layout of a quorum keyspace's store. Each value ends with a checksum. A dot is the 8-byte id
 * of a write, and a seat is a replica's position in the ring.
 *
 * <pre>
 * Family   Key             Value
 * LATEST   1, key          the row, without the causal context that the replica's clock implies
 * CHANGES  dot             the key that the write changed
 * HISTORY  seat, dot       a write kept for hinted handoff to that replica
 * META     1, key          empty; marks a row that has a tombstone
 * META     2, time, key    empty; says when the row's first value expires
 * META     a fixed name    the applied index, the replica's metadata, or the ring configuration
 * </pre>
 */
public final class RingStoreLayout {

    static final Bytes APPLIED = Bytes.utf8("applied");
    static final Bytes METADATA = Bytes.utf8("ledger");
    static final Bytes RING = Bytes.utf8("ring");

    /** An empty row that marks a store as a {@link RingSalvage}, until the loss is recorded. */
    static final Bytes SALVAGED = Bytes.utf8("salvaged");

    /** The exclusive upper bound of the store keys of rows. */
    static final Bytes KEYS_END = Bytes.wrap(new byte[] {2});

    /** The exclusive upper bound of the store keys of expiries. */
    static final Bytes EXPIRIES_END = Bytes.wrap(new byte[] {3});

    static final int CHECKSUM_BYTES = Integer.BYTES;

    private RingStoreLayout() {}

    public static Bytes storeKey(Bytes key) {
        return new RowWriter(1 + key.size()).unsignedByte(1).raw(key).done();
    }

    static Bytes storeKey(Expiry expiry) {
        return new RowWriter(1 + Long.BYTES + expiry.key().size())
                .unsignedByte(2)
                .fixedLong(expiry.millis())
                .raw(expiry.key())
                .done();
    }

    static Expiry expiry(Bytes storeKey) {
        return new Expiry(
                BigEndian.getLong(storeKey, 1), storeKey.slice(1 + Long.BYTES, storeKey.size()));
    }

    static Bytes storeKey(Hint.Id id) {
        return hint(id.seat(), id.dot().number());
    }

    static Bytes hint(int seat, long dot) {
        return new RowWriter(1 + Long.BYTES).unsignedByte(seat).fixedLong(dot).done();
    }

    public static Bytes userKey(Bytes storeKey) {
        return storeKey.slice(1, storeKey.size());
    }

    static Bytes hintPrefix(int seat) {
        return Bytes.wrap(new byte[] {(byte) seat});
    }

    public static Bytes number(long number) {
        return new RowWriter(Long.BYTES).fixedLong(number).done();
    }

    static Bytes checksum(Bytes storeKey, Bytes value) {
        var crc = new CRC32C();
        crc.update(storeKey.array(), storeKey.arrayOffset(), storeKey.size());
        crc.update(value.array(), value.arrayOffset(), value.size());
        byte[] sum = new byte[CHECKSUM_BYTES];
        BigEndian.putInt(sum, 0, (int) crc.getValue());
        return Bytes.wrap(sum);
    }

    /** Verifies and strips a stored value's checksum; empty if it does not match. */
    static Optional<Bytes> verified(Bytes storeKey, Bytes stored) {
        Bytes value = stored.slice(0, Math.max(0, stored.size() - CHECKSUM_BYTES));
        boolean matches =
                stored.slice(value.size(), stored.size()).equals(checksum(storeKey, value));
        return matches ? Optional.of(value) : Optional.empty();
    }
}
