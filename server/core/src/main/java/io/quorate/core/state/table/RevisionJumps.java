package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The revision numbers that this cluster has skipped. A restored cluster begins far above the
 * backup's last revision ({@code RestoreEpoch}), because the old cluster may have used more
 * revisions after the backup. So if a client names a skipped revision, it got that revision from
 * the old cluster. A site promotion, a recovery from a lost majority and an import from etcd skip
 * revisions for the same reason.
 */
public final class RevisionJumps {

    /**
     * The key of the row in {@link ColumnFamily#META} that lists the skipped revision ranges. Like
     * the MVCC history, this row is left out of the state's digest.
     */
    public static final Bytes KEY = Bytes.utf8("pj");

    /** For each range of skipped revisions, maps the revision just before to the one just after. */
    private final NavigableMap<Long, Long> jumps;

    private RevisionJumps(NavigableMap<Long, Long> jumps) {
        this.jumps = jumps;
    }

    public static RevisionJumps of(Store store) {
        Bytes row = store.meta(KEY).orElse(Bytes.EMPTY);
        return new RevisionJumps(RowLayout.longMap(row));
    }

    /**
     * Encodes the ranges of skipped revisions, with one more range added. {@code last} is the
     * revision just before the new range, and {@code first} the one just after it.
     */
    public Bytes encodeWith(long last, long first) {
        NavigableMap<Long, Long> all = new TreeMap<>(jumps);
        all.put(last, first);
        return RowLayout.longMap(all);
    }

    /** Encodes one range of skipped revisions, for a history that has no other. */
    public static Bytes encodeOnly(long last, long first) {
        return new RevisionJumps(new TreeMap<>()).encodeWith(last, first);
    }

    /** The given revision, or if it was skipped, the first one after the skipped range. */
    public long readableFrom(long revision) {
        Map.Entry<Long, Long> jump = jumps.lowerEntry(revision);
        return jump == null ? revision : Math.max(revision, jump.getValue());
    }

    /**
     * The revision at which to resume a watch that has seen everything before {@code revision}.
     * Normally this is {@code revision} itself. A restore, for example, leaves a gap in the
     * revision numbers. If {@code revision} lies in a gap and is not the gap's first number, the
     * result is the first revision after the gap.
     */
    public long watchableFrom(long revision) {
        return jumps.containsKey(revision - 1) ? revision : readableFrom(revision);
    }

    /**
     * Counts back {@code count} revisions from {@code revision}, but not below 0. Revision numbers
     * that the history skipped, as at a restore, are not counted.
     */
    public long before(long revision, long count) {
        long at = revision;
        long left = count;
        for (Map.Entry<Long, Long> jump :
                jumps.headMap(revision, false).descendingMap().entrySet()) {
            long sinceJump = at - jump.getValue();
            if (left <= sinceJump) break;
            left -= sinceJump + 1;
            at = jump.getKey();
        }
        return Math.max(0, at - left);
    }
}
