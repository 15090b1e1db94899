package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

/**
 * The stored outcome of an exactly-once write. A retry of the write gets this outcome.
 *
 * @param fingerprint distinguishes a retry from a different write that reuses the sequence number
 * @param user the id of the user who made the write, or 0 if that user also registered the client.
 *     The encoding omits this field if it is 0
 */
record CachedOutcome(long fingerprint, long user, Bytes outcome) {

    /** The marker byte before the user's id. No encoded outcome starts with it. */
    private static final int OF_USER = 0;

    static Bytes key(long client, long sequence) {
        byte[] to = new byte[1 + 2 * Long.BYTES];
        to[0] = ClientTable.OUTCOME;
        BigEndian.putLong(to, 1, client);
        BigEndian.putLong(to, 1 + Long.BYTES, sequence);
        return Bytes.wrap(to);
    }

    Bytes encode() {
        var to = new RowWriter(Long.BYTES + outcome.size()).fixedLong(fingerprint);
        if (user != 0) to.unsignedByte(OF_USER).varint(user);
        return to.raw(outcome).done();
    }

    static CachedOutcome decode(Bytes row) {
        RowReader reader = new RowReader(row, "a kept outcome");
        long fingerprint = reader.fixedLong();
        boolean hasUser = row.at(Long.BYTES) == OF_USER;
        if (hasUser) reader.unsignedByte();
        return new CachedOutcome(fingerprint, hasUser ? reader.varint() : 0, reader.rest());
    }
}
