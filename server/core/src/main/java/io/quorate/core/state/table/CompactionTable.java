package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The compacted revision, or floor: the first revision that can be read. A compaction moves this
 * floor at once on all replicas, and each replica removes the older rows later ({@code PurgeScan}).
 *
 * <p>For compaction by age, the table also keeps time marks. A mark pairs a time on the log's
 * replicated clock with the newest revision at that time. All revisions up to that one are at least
 * as old as the mark. Marks are replicated, so a new leader continues with them.
 */
public final class CompactionTable implements StateTable {

    /**
     * The most time marks to keep. A mark records which revision was the newest at some time.
     * Beyond this limit every second mark is dropped, which at worst delays compaction.
     */
    static final int MARKS_MAX = 256;

    private static final Bytes FLOOR_KEY = Bytes.utf8("p");
    private static final Bytes MARKS_KEY = Bytes.utf8("pm");

    private long floor;
    private NavigableMap<Long, Long> marks;
    private long pendingFloor;
    private NavigableMap<Long, Long> pendingMarks;

    public CompactionTable(Store store) {
        floor = RowLayout.number(store, FLOOR_KEY);
        marks = RowLayout.longMap(store.meta(MARKS_KEY).orElse(Bytes.EMPTY));
        begin();
    }

    @Override
    public void begin() {
        pendingFloor = floor;
        pendingMarks = marks;
    }

    /** Sets the floor of a state that was copied without its history. */
    public static void compactAll(StoreBatch batch, long floor) {
        batch.put(ColumnFamily.META, FLOOR_KEY, RowLayout.eightBytes(floor));
    }

    /** The first revision that can be read; 0 if history was never compacted. */
    public long revision() {
        return floor;
    }

    /**
     * Summarizes the recorded (time, revision) marks: the times of the oldest and the newest, and
     * whether the given current revision still needs a mark.
     */
    public RevisionTimeMarks marks(long revision) {
        boolean hasUnmarkedRevision = revision > markedRevision(marks, floor);
        var oldest = marks.isEmpty() ? OptionalLong.empty() : OptionalLong.of(marks.firstKey());
        var newest = marks.isEmpty() ? OptionalLong.empty() : OptionalLong.of(marks.lastKey());
        return new RevisionTimeMarks(hasUnmarkedRevision, oldest, newest);
    }

    private static long markedRevision(NavigableMap<Long, Long> marks, long floor) {
        return marks.isEmpty() ? floor : Math.max(floor, marks.lastEntry().getValue());
    }

    public Outcome compact(Command.Compact compact, long newest) {
        long to = compact.revision();
        if (to > newest) return new Outcome.Refused(new Rejection.FutureRevision(to, newest));
        if (to <= pendingFloor)
            return new Outcome.Refused(new Rejection.Compacted(to, pendingFloor));
        pendingFloor = to;
        return new Outcome.Compacted(pendingFloor, newest);
    }

    /**
     * Compacts the history that is older than the retention time. Also records the current revision
     * and time, so that later compactions can tell the age of revisions.
     */
    public Outcome compact(Command.CompactOlder older, long nowNanos, long newest) {
        NavigableMap<Long, Long> left = new TreeMap<>(pendingMarks);
        Map.Entry<Long, Long> old = left.floorEntry(nowNanos - older.retentionNanos());
        if (old != null) {
            pendingFloor = Math.max(pendingFloor, old.getValue());
            left.headMap(old.getKey(), true).clear();
        }
        if (newest > markedRevision(left, pendingFloor)) left.put(nowNanos, newest);
        if (left.size() > MARKS_MAX) thinOut(left);
        pendingMarks = left;
        return new Outcome.Compacted(pendingFloor, newest);
    }

    /**
     * Drops every other mark (a pair of a time and the revision at that time), but keeps the
     * newest. Losing a mark is harmless: compaction just waits until the next mark is old enough.
     */
    private static void thinOut(NavigableMap<Long, Long> marks) {
        List<Long> times = List.copyOf(marks.headMap(marks.lastKey()).keySet());
        for (int i = 0; i < times.size(); i += 2) marks.remove(times.get(i));
    }

    @Override
    public void write(StoreBatch batch) {
        if (pendingFloor != floor)
            batch.put(ColumnFamily.META, FLOOR_KEY, RowLayout.eightBytes(pendingFloor));
        if (pendingMarks != marks)
            batch.put(ColumnFamily.META, MARKS_KEY, RowLayout.longMap(pendingMarks));
    }

    @Override
    public void commit() {
        floor = pendingFloor;
        marks = pendingMarks;
    }
}
