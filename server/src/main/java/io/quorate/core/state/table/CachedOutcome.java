package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

/**
 * The stored outcome of a registered client's write, from which a retry is answered.
 *
 * @param fingerprint distinguishes a retry from a different write that reuses the sequence number
 * @param user the id of the user who made the write, or 0 if that user owns the client's
 *     registration. The encoding omits a 0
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
