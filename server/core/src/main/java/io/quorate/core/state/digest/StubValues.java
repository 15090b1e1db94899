package io.quorate.core.state.digest;

import io.quorate.core.Bytes;
import io.quorate.core.command.Version;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreView;

import java.util.Optional;

/**
 * Reads the large values of a range, and checks each against the hash in its stub. That hash is
 * several times as fast as the store's own checksum. Not thread-safe.
 */
public final class StubValues {

    private final StoreView view;
    private final RowHash hash = new RowHash();

    public StubValues(StoreView view) {
        this.view = view;
    }

    /** The version that a stub stands for. {@code row} is its key in column family LATEST. */
    public Version version(Bytes row, VersionRow stub) {
        Optional<Bytes> value = view.getUnverified(ColumnFamily.VALUES, stub.valueKey());
        // The hash also differs for a version that was deleted later, so the store decides.
        if (value.isEmpty() || !isIntact(row, stub, value.get())) return stub.version(view);
        return stub.readHead().with(value.get());
    }

    /** Whether a value has the length and the hash that its stub records. */
    boolean isIntact(Bytes row, VersionRow stub, Bytes value) {
        Bytes head = stub.asPlain(value).head();
        return value.size() == stub.valueBytes()
                && hash.of(ColumnFamily.LATEST, row, head, value).equals(stub.hash());
    }
}
