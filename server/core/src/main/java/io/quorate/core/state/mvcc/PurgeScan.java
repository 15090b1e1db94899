package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.state.mvcc.PurgeRows.PurgePage;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the compacted history to purge: the rows below the compacted revision (the floor), a
 * bounded number at a time. No request can reach these rows, so each replica removes them at its
 * own pace.
 *
 * <p>The scan walks CHANGES, the table of changes by revision. For each change it finds the rows
 * that point to it in HISTORY, the index by key, and the large value that the change superseded.
 * Those are removed first, page by page. Then many pages of CHANGES are removed as one range. So
 * the first row left in CHANGES shows how far the purge has come, even after a crash or in a
 * snapshot. Removing a page twice does no harm.
 *
 * <p>The changes at the floor itself stay, because a watch may begin at that revision. Reads at or
 * above the floor follow chains of versions ({@link VersionChain}) that never lead below it.
 */
public final class PurgeScan {

    private PurgeScan() {}

    /**
     * Finds the next page of compacted history to purge, with at most {@code rowsMax} changes. The
     * page starts at {@code from}, where the last page ended. Changes at or above revision {@code
     * floor} are kept.
     */
    public static PurgePage page(StoreView view, ChangeId from, long floor, int rowsMax) {
        List<Bytes> indexRows = new ArrayList<>();
        List<Bytes> values = new ArrayList<>();
        int rows = 0;
        ChangeId end = ChangeId.first(floor);
        try (StoreCursor changes =
                view.cursor(ColumnFamily.CHANGES, RowLayout.change(from), RowLayout.change(end))) {
            for (; changes.isValid(); changes.next()) {
                ChangeId change = RowLayout.changeId(changes.key());
                if (rows == rowsMax) return new PurgePage(change, indexRows, values, rows);
                rows++;
                indexRow(change, changes.value()).ifPresent(indexRows::add);
                Bytes superseded = RowLayout.supersededVersion(changes.value());
                if (VersionRow.isStub(superseded))
                    values.add(VersionRow.whole(superseded).valueKey());
            }
        }
        return new PurgePage(end, indexRows, values, rows);
    }

    /** The row in HISTORY (the index of old versions) that points to a change, if there is one. */
    private static Optional<Bytes> indexRow(ChangeId change, Bytes value) {
        Bytes superseded = RowLayout.supersededVersion(value);
        if (superseded.isEmpty() || !VersionChain.isIndexed(VersionRow.headOf(superseded))) {
            return Optional.empty();
        }
        return Optional.of(RowLayout.historyKeyOf(RowLayout.changedKey(value), change.revision()));
    }
}
