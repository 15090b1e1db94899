package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowSource;
import io.quorate.core.store.Store;

import java.util.Optional;

/** The last load of the group's keyspace. A finished one stays, so that a repeat is recognized. */
public final class LoadTable extends SingleRowTable<Optional<LoadProgress>> {

    private static final Bytes KEY = Bytes.utf8("gl");

    public LoadTable(Store store, IncrementalDigest digest) {
        super(
                store,
                digest,
                KEY,
                row -> Optional.of(LoadProgress.decode(row)),
                load -> load.orElseThrow().encode(),
                Optional.empty());
    }

    /** The unfinished load in a store, if there is one. */
    public static Optional<LoadProgress> loading(RowSource store) {
        return store.get(ColumnFamily.META, KEY)
                .map(LoadProgress::decode)
                .filter(load -> !load.isFinished());
    }

    /** Whether a load is unfinished, after the entries applied so far. */
    public boolean isLoading() {
        return now().isPresent() && !now().get().isFinished();
    }

    public void update(LoadProgress progress) {
        set(Optional.of(progress));
    }
}
