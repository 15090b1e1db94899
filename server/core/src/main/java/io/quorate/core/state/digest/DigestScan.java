package io.quorate.core.state.digest;

import io.quorate.core.Bytes;
import io.quorate.core.command.Digest;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

/**
 * Computes the digest of a store's content from its rows, step by step, to detect corruption. Any
 * thread may use it, but only one at a time.
 */
public final class DigestScan implements AutoCloseable {

    private final StoreView view;
    private final RowHash hash = new RowHash();
    private final StubValues values;
    private ColumnFamily family = ColumnFamily.LATEST;
    private StoreCursor rows;
    private Digest digest = Digest.NOTHING;
    private long bytes;

    /** Creates a scan of a view. Closing the scan closes the view. */
    public DigestScan(StoreView view) {
        this.view = view;
        this.values = new StubValues(view);
        this.rows = DigestCoverage.rows(view, family);
    }

    /** Reads about {@code bytesMax} more bytes of rows, and returns whether any rows are left. */
    public boolean readMore(long bytesMax) {
        long began = bytes;
        while (bytes - began < bytesMax) {
            if (!rows.isValid()) return nextFamily();
            read();
            rows.next();
        }
        return true;
    }

    private boolean nextFamily() {
        if (family == ColumnFamily.META) return false;
        family = ColumnFamily.META;
        rows.close();
        rows = DigestCoverage.rows(view, family);
        return true;
    }

    private void read() {
        Bytes key = rows.key();
        Bytes value = rows.value();
        bytes += key.size() + value.size();
        if (family == ColumnFamily.META && !DigestCoverage.covers(key)) return;
        boolean isStub = family == ColumnFamily.LATEST && VersionRow.isStub(value);
        digest =
                digest.plus(
                        isStub
                                ? hashOfStub(key, VersionRow.whole(value))
                                : hash.of(family, key, value, Bytes.EMPTY));
    }

    /**
     * Hashes the row that a stub stands for. If the stub and its value disagree, hashes the stub
     * itself, so that the digest is wrong whichever of the two is corrupt.
     */
    private Digest hashOfStub(Bytes key, VersionRow stub) {
        Bytes value = view.get(ColumnFamily.VALUES, stub.valueKey()).orElse(Bytes.EMPTY);
        bytes += value.size();
        if (values.isIntact(key, stub, value)) return stub.hash();
        return hash.of(family, key, stub.head(), Bytes.EMPTY);
    }

    /** The digest of the rows that were read so far. */
    public Digest digest() {
        return digest;
    }

    public long bytes() {
        return bytes;
    }

    @Override
    public void close() {
        rows.close();
        view.close();
    }
}
