package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.state.digest.DigestCoverage;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** Checks that a store's stubs and its large values belong together. */
public final class StoredValues {

    private StoredValues() {}

    /** Each stub that a request can reach has its value. Returns the keys of those values. */
    public static List<Bytes> requireReachable(StoreView view, long compactedRevision) {
        List<Bytes> keys = new ArrayList<>();
        forEach(view, ColumnFamily.LATEST, (_, row) -> requireValue(view, row, keys));
        forEach(
                view,
                ColumnFamily.CHANGES,
                (change, row) -> {
                    if (RowLayout.changeId(change).revision() >= compactedRevision)
                        requireValue(view, RowLayout.supersededVersion(row), keys);
                });
        return keys.stream().sorted().toList();
    }

    private static void requireValue(StoreView view, Bytes row, List<Bytes> keys) {
        if (!VersionRow.isStub(row)) return;
        var _ = VersionRow.whole(row).version(view);
        keys.add(VersionRow.whole(row).valueKey());
    }

    /** After a purge, each value has exactly one stub. Returns the number of values. */
    public static int requireNoOrphans(StoreView view, long compactedRevision) {
        List<Bytes> stubs = requireReachable(view, compactedRevision);
        List<Bytes> values = new ArrayList<>();
        forEach(view, ColumnFamily.VALUES, (key, _) -> values.add(key));
        InvariantViolation.require(
                stubs.equals(values), "the stubs name %s, and the values are %s", stubs, values);
        return values.size();
    }

    private static void forEach(
            StoreView view, ColumnFamily family, BiConsumer<Bytes, Bytes> action) {
        try (StoreCursor rows = DigestCoverage.rows(view, family)) {
            for (; rows.isValid(); rows.next()) action.accept(rows.key(), rows.value());
        }
    }
}
