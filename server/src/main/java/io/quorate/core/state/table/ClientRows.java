package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Varints;

/**
 * The rows of registered clients in {@link ColumnFamily#META}: their {@link RegisteredClient}
 * records, and the outcomes of their changes.
 */
public final class ClientRows {

    private static final byte CLIENT = 'c';
    private static final byte OUTCOME = 'o';
    private static final int UNORDERED = 1;

    /** The marker byte before a cached outcome's user id. No encoded outcome starts with it. */
    private static final int OF_USER = 0;

    /**
     * The cached outcome of an applied change, with a fingerprint of the change.
     *
     * @param user the user who made the change, if not the client's owner; else 0, which is not
     *     stored
     */
    record CachedOutcome(long fingerprint, long user, Bytes outcome) {}

    private ClientRows() {}

    /** Where the rows of clients begin. */
    public static Bytes begin() {
        return Bytes.wrap(new byte[] {CLIENT});
    }

    /** The end of the rows of clients. */
    public static Bytes end() {
        return Bytes.wrap(new byte[] {CLIENT + 1});
    }

    /** Where the rows of cached outcomes begin. */
    public static Bytes outcomesBegin() {
        return Bytes.wrap(new byte[] {OUTCOME});
    }

    /** The end of the rows of cached outcomes. */
    public static Bytes outcomesEnd() {
        return Bytes.wrap(new byte[] {OUTCOME + 1});
    }

    static Bytes key(long client) {
        byte[] to = new byte[1 + Long.BYTES];
        to[0] = CLIENT;
        BigEndian.putLong(to, 1, client);
        return Bytes.wrap(to);
    }

    /** Decodes the client id from a row key. */
    static long client(Bytes key) {
        return BigEndian.getLong(key, 1);
    }

    static Bytes outcomeKey(long client, long sequence) {
        byte[] to = new byte[1 + 2 * Long.BYTES];
        to[0] = OUTCOME;
        BigEndian.putLong(to, 1, client);
        BigEndian.putLong(to, 1 + Long.BYTES, sequence);
        return Bytes.wrap(to);
    }

    static Bytes encode(RegisteredClient client) {
        var to =
                new RowWriter(6 * Varints.BYTES_MAX)
                        .unsignedByte(client.order() == Command.Order.ANY ? UNORDERED : 0)
                        .varint(client.ttlNanos())
                        .varint(client.deadline())
                        .varint(client.last())
                        .varint(client.lowest());
        return (client.user() == 0 ? to : to.varint(client.user())).done();
    }

    static RegisteredClient decode(Bytes row) {
        RowReader reader = new RowReader(row, "a client");
        int flags = reader.unsignedByte();
        if (flags > UNORDERED) throw reader.malformed("has the unknown flags " + flags);
        RegisteredClient client =
                new RegisteredClient(
                        flags == UNORDERED ? Command.Order.ANY : Command.Order.BY_SEQUENCE,
                        reader.varint(),
                        reader.varint(),
                        reader.varint(),
                        reader.varint(),
                        reader.isAtEnd() ? 0 : reader.varint());
        reader.end();
        return client;
    }

    static Bytes encode(CachedOutcome cached) {
        byte[] fingerprint = new byte[Long.BYTES];
        BigEndian.putLong(fingerprint, 0, cached.fingerprint());
        var to = new RowWriter(Long.BYTES + cached.outcome().size()).raw(Bytes.wrap(fingerprint));
        if (cached.user() != 0) to.unsignedByte(OF_USER).varint(cached.user());
        return to.raw(cached.outcome()).done();
    }

    static CachedOutcome decodeOutcome(Bytes row) {
        RowReader reader = new RowReader(row, "a kept outcome");
        long fingerprint = reader.fixedLong();
        boolean hasUser = row.at(Long.BYTES) == OF_USER;
        if (hasUser) reader.unsignedByte();
        return new CachedOutcome(fingerprint, hasUser ? reader.varint() : 0, reader.rest());
    }
}
