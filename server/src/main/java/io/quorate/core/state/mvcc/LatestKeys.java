package io.quorate.core.state.mvcc;

import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.StoreCursor;

import java.util.Optional;

/** The live keys of a range, from a scan of LATEST (the table of current versions). */
record LatestKeys(StoreCursor latest) implements RangeCursor.Keys {

    @Override
    public Optional<RangeCursor.Key> next() {
        if (!latest.isValid()) return Optional.empty();
        var found = new RangeCursor.Key(latest.key(), VersionRow.whole(latest.value()));
        latest.next();
        return Optional.of(found);
    }

    @Override
    public void close() {
        latest.close();
    }
}
