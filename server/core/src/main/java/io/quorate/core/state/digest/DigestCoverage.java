package io.quorate.core.state.digest;

import io.quorate.core.Bytes;
import io.quorate.core.command.Digest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.HexFormat;

/**
 * Defines which rows the digest (state hash) covers. It covers all of LATEST, the table of current
 * versions. In META, the metadata table, it covers the rows that log entries alone determine and
 * that later outcomes depend on: members, epoch, log time, clients with their cached outcomes,
 * leases with their attached keys, keyspaces, the directory, users and roles, transactions across
 * groups, and the cluster version. It does not cover history, because each node removes old history
 * at its own pace. Nor does it cover the applied index, which is reported separately.
 */
public final class DigestCoverage {

    /** The key of the metadata row that stores the digest. */
    static final Bytes KEY = Bytes.utf8("d");

    private static final String META_LETTERS = "mtecolksvgux";

    /** A key that sorts after every row. */
    static final Bytes AFTER_ALL = Bytes.wrap(HexFormat.of().parseHex("ff".repeat(64)));

    private DigestCoverage() {}

    /** Whether the digest covers a row of META, the metadata column family. */
    static boolean covers(Bytes metaKey) {
        return !metaKey.isEmpty() && META_LETTERS.indexOf(metaKey.at(0)) >= 0;
    }

    /** A cursor over all rows of a column family, whether or not the digest covers them. */
    public static StoreCursor rows(StoreView view, ColumnFamily family) {
        return view.cursor(family, Bytes.EMPTY, AFTER_ALL);
    }

    /**
     * Computes the digest of a store that an older release wrote without one, from all its rows.
     * Nothing else may write meanwhile. Returns false if the store cannot accept the write now.
     */
    public static boolean computeIfMissing(Store store) {
        boolean isNew = store.meta(RowLayout.APPLIED_KEY).isEmpty();
        if (isNew || store.meta(KEY).isPresent()) return true;
        Digest digest;
        try (var scan = new DigestScan(store.view())) {
            while (scan.readMore(Long.MAX_VALUE)) {}
            digest = scan.digest();
        }
        StoreBatch batch = store.batch();
        batch.put(ColumnFamily.META, KEY, digest.encode());
        Bytes format = RowLayout.varint(RowLayout.FORMAT_OF_VERSION_1);
        batch.put(ColumnFamily.META, RowLayout.FORMAT_KEY, format);
        return store.write(batch);
    }
}
