package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds the version that a key had at a past revision (MVCC). The table CHANGES has a row for each
 * change, which holds the version that the change replaced. Each version names the change that made
 * it. So a key's versions form a chain, from the latest back to the first. The table HISTORY
 * indexes every {@link #STRIDE}th version and each delete, so a search walks at most that many
 * versions. The result is a skip list with two levels, after Pugh.
 *
 * <p>The index is sparse because its rows are expensive. Rows of CHANGES are always appended at the
 * end. Rows of HISTORY arrive in random key order, so each insert searches memory that is not
 * cached, and each row takes part in many compactions.
 */
public final class VersionChain {

    /** Every 16th version of a key is indexed, which bounds the search for an old version. */
    static final int STRIDE = 16;

    private VersionChain() {}

    /** Whether a version, once it is replaced, gets a row in the sparse index of old versions. */
    public static boolean isIndexed(VersionRow.Head superseded) {
        return superseded.deleted() || superseded.version() % STRIDE == 0;
    }

    /**
     * The version that a key had at a revision; empty if the key did not exist then.
     *
     * @param latest the key's current version, if it has one
     * @param indexed supplies the change from which the search walks back through older versions.
     *     The history index lists only some of the key's changes; this is the first one listed
     *     after {@code revision}
     */
    static Optional<VersionRow> versionAt(
            StoreView view,
            Optional<Bytes> latest,
            Supplier<Optional<ChangeId>> indexed,
            long revision) {
        Optional<ChangeId> last = latest.map(live -> VersionRow.headOf(live).change());
        if (last.isPresent() && last.get().revision() <= revision)
            return latest.map(VersionRow::whole);
        Optional<ChangeId> start = indexed.get().or(() -> last);
        if (start.isEmpty()) return Optional.empty();
        ChangeId at = start.get();
        for (int steps = 0; steps <= STRIDE; steps++) {
            Bytes superseded = superseded(view, at);
            if (superseded.isEmpty()) return Optional.empty();
            ChangeId madeBy = VersionRow.headOf(superseded).change();
            if (madeBy.revision() <= revision) return Optional.of(VersionRow.whole(superseded));
            at = madeBy;
        }
        throw brokenChain(start.get());
    }

    /**
     * Finds the version of a key that {@code change} created. The change must be a put. {@code row}
     * identifies the key in LATEST, the table of current versions.
     */
    static VersionRow madeBy(StoreView view, Bytes row, ChangeId change) {
        Optional<Bytes> latest = view.get(ColumnFamily.LATEST, row);
        Optional<ChangeId> last = latest.map(live -> VersionRow.headOf(live).change());
        if (latest.isPresent() && last.get().equals(change)) {
            return VersionRow.whole(latest.get());
        }
        Optional<ChangeId> later = nextIndexedChange(view, row, change.revision()).or(() -> last);
        return searchChain(view, later, change)
                .or(() -> supersededInSameEntry(view, row, change))
                .orElseThrow(() -> brokenChain(change));
    }

    private static InvariantViolation brokenChain(ChangeId near) {
        return new InvariantViolation("no way into the history near " + near);
    }

    /** Finds the version that a change made, by walking the chain back from a later change. */
    private static Optional<VersionRow> searchChain(
            StoreView view, Optional<ChangeId> later, ChangeId change) {
        Optional<ChangeId> at = later;
        for (int steps = 0; steps <= STRIDE && at.isPresent(); steps++) {
            Bytes superseded = superseded(view, at.get());
            if (superseded.isEmpty()) return Optional.empty();
            ChangeId madeBy = VersionRow.headOf(superseded).change();
            if (madeBy.equals(change)) return Optional.of(VersionRow.whole(superseded));
            at = Optional.of(madeBy).filter(earlier -> earlier.compareTo(change) > 0);
        }
        return Optional.empty();
    }

    /**
     * Finds the version that a change wrote, if the same log entry then overwrote or deleted it. No
     * index covers that case, so this scans the entry's later changes.
     */
    private static Optional<VersionRow> supersededInSameEntry(
            StoreView view, Bytes row, ChangeId change) {
        Bytes from = RowLayout.change(new ChangeId(change.revision(), change.ordinal() + 1));
        Bytes to = RowLayout.change(ChangeId.first(change.revision() + 1));
        try (StoreCursor changes = view.cursor(ColumnFamily.CHANGES, from, to)) {
            for (; changes.isValid(); changes.next()) {
                Bytes value = changes.value();
                if (!RowLayout.changedKey(value).equals(row)) continue;
                return Optional.of(VersionRow.whole(RowLayout.supersededVersion(value)));
            }
        }
        return Optional.empty();
    }

    /**
     * Finds a key's first indexed change after {@code revision}. Only some changes have a row in
     * the history index.
     */
    static Optional<ChangeId> nextIndexedChange(StoreView view, Bytes row, long revision) {
        Bytes from = RowLayout.historyKeyOf(row, revision + 1);
        Bytes to = RowLayout.historyKeyOf(row, Long.MAX_VALUE);
        try (StoreCursor history = view.cursor(ColumnFamily.HISTORY, from, to)) {
            return history.isValid()
                    ? Optional.of(RowLayout.changeOf(history.key(), history.value()))
                    : Optional.empty();
        }
    }

    private static Bytes superseded(StoreView view, ChangeId change) {
        return view.get(ColumnFamily.CHANGES, RowLayout.change(change))
                .map(RowLayout::supersededVersion)
                .orElseThrow(
                        () -> new InvariantViolation("history points to no change: " + change));
    }
}
