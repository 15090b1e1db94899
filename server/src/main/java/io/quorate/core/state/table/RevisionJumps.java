package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The revisions that this history skipped. A cluster may have continued after a backup, so a
 * restored cluster begins far above the backup's last revision ({@code RestoreEpoch}). Only the old
 * cluster can have used the revisions in between. A site promotion, a recovery from a lost majority
 * and an import from etcd skip revisions for the same reason.
 */
public final class RevisionJumps {

    /**
     * The row of {@link ColumnFamily#META} with the jumps. It is part of the history, which the
     * digest does not cover.
     */
    public static final Bytes KEY = Bytes.utf8("pj");

    /** Maps the last revision before each jump to the first one after it. */
    private final NavigableMap<Long, Long> jumps;

    private RevisionJumps(NavigableMap<Long, Long> jumps) {
        this.jumps = jumps;
    }

    public static RevisionJumps of(Store store) {
        Bytes row = store.meta(KEY).orElse(Bytes.EMPTY);
        return new RevisionJumps(RowLayout.longMap(row));
    }

    /**
     * Encodes the skipped revision ranges plus a new jump: {@code last} is the revision before it,
     * and {@code first} the one after it.
     */
    public Bytes encodeWith(long last, long first) {
        NavigableMap<Long, Long> all = new TreeMap<>(jumps);
        all.put(last, first);
        return RowLayout.longMap(all);
    }

    /** The revision itself, or the first one after the jump if the history skipped it. */
    public long readableFrom(long revision) {
        Map.Entry<Long, Long> jump = jumps.lowerEntry(revision);
        return jump == null ? revision : Math.max(revision, jump.getValue());
    }

    /**
     * The revision at which a watch resumes if it has seen everything before {@code revision}. That
     * is {@code revision} itself, unless it lies inside a skipped range, past that range's first
     * revision. Then it is the first revision after the range.
     */
    public long watchableFrom(long revision) {
        return jumps.containsKey(revision - 1) ? revision : readableFrom(revision);
    }

    /** The revision {@code count} steps before another, ignoring skipped ones; at least 0. */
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
