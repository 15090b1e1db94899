package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Store;
import io.quorate.core.store.Varints;

/**
 * How the last failover to a standby site affects the leases and clients that existed before the
 * failover. Storing this one record avoids rewriting the row of each lease and client.
 *
 * @param idsSkipped the total number of lease and client ids that failovers have skipped
 * @param firstId clients with lower ids are refused: their acknowledged writes may be lost
 * @param time every lease counts as renewed at this time on the replicated clock
 */
public record LastPromotion(long idsSkipped, long firstId, long time) {

    /** The key of this record's row in {@link ColumnFamily#META}. */
    public static final Bytes KEY = Bytes.utf8("gp");

    private static final LastPromotion NONE = new LastPromotion(0, 0, 0);

    public static LastPromotion of(Store store) {
        return store.meta(KEY)
                .map(row -> new RowReader(row, "the last promotion"))
                .map(from -> new LastPromotion(from.varint(), from.varint(), from.varint()))
                .orElse(NONE);
    }

    public Bytes encode() {
        var to = new RowWriter(3 * Varints.BYTES_MAX);
        return to.varint(idsSkipped).varint(firstId).varint(time).done();
    }
}
