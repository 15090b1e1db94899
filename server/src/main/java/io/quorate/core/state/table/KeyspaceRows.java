package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.Keyspace;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Varints;

/**
 * The rows of keyspaces in {@link ColumnFamily#META}: {@code 's', keyspace} has a {@link Keyspace},
 * with its number in four bytes, and {@code 's'} alone has the highest number that was ever given.
 */
public final class KeyspaceRows {

    private static final byte KEYSPACE = 's';

    /** The row with the highest keyspace id ever assigned. */
    public static final Bytes LAST_KEY = Bytes.wrap(new byte[] {KEYSPACE});

    private KeyspaceRows() {}

    /** Where the rows of keyspaces begin. */
    static Bytes begin() {
        return key(0);
    }

    /** The end of the rows of keyspaces. */
    static Bytes end() {
        return Bytes.wrap(new byte[] {KEYSPACE + 1});
    }

    static Bytes key(int keyspace) {
        byte[] to = new byte[1 + Integer.BYTES];
        to[0] = KEYSPACE;
        BigEndian.putInt(to, 1, keyspace);
        return Bytes.wrap(to);
    }

    /** Decodes the keyspace id from a row key. */
    static int keyspace(Bytes key) {
        return BigEndian.getInt(key.array(), key.arrayOffset() + 1);
    }

    public static Bytes last(int keyspace) {
        return new RowWriter(Varints.BYTES_MAX).varint(keyspace).done();
    }

    public static int last(Bytes value) {
        return new RowReader(value, "the last keyspace's row").intVarint();
    }
}
