package io.quorate.replica.journal;

import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.AcceptedRounds;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalHole;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The in-memory index of one group's records: its promise, its compaction point, and the position
 * of each entry. To stay small, the index knows runs of entries and not single ones: one extent for
 * {@value #EXTENT_BYTES} bytes of a log that grows in order.
 */
final class GroupIndex {

    /** The most bytes of its own entries in an extent. */
    static final int EXTENT_BYTES = 64 << 10;

    /**
     * The greatest length of an extent, with the records of other groups in between. To find an
     * entry, at most this much has to be read.
     */
    private static final int SPAN_BYTES = 1 << 20;

    private final TreeMap<Long, Extent> extents = new TreeMap<>();
    private HardState promise = HardState.NONE;
    private Optional<JournalHole> hole;
    private long released;
    private boolean isRecorded;

    private OptionalLong learned = OptionalLong.empty();
    private long committed;

    /** By index, the rounds of entries that were accepted again and are not learned yet. */
    private final TreeMap<Long, Long> rounds = new TreeMap<>();

    /** The newest extent, as long as the next entry may join it. */
    private Extent openExtent;

    private int openExtentBytes;

    /** No entry has ever had a higher index, so a later one replaces none. */
    private long highest;

    /**
     * @param hole what the group may have lost, if nothing else is known of it
     */
    GroupIndex(Optional<JournalHole> hole) {
        this.hole = hole;
    }

    HardState promise() {
        return promise;
    }

    /** What the group has lost and not recovered yet. */
    Optional<JournalHole> hole() {
        return hole;
    }

    /** The last released index. Nothing is known of entries up to it. */
    long released() {
        return released;
    }

    /** The index of the first held entry, or one past the last if there is none. */
    long firstIndex() {
        return extents.isEmpty() ? released + 1 : extents.firstKey();
    }

    /** The index of the last held entry, or the last released one if there is none. */
    long lastIndex() {
        return extents.isEmpty() ? released : extents.lastEntry().getValue().last;
    }

    /** The extent with this index, or the next one above it, if any. */
    Extent at(long index) {
        Map.Entry<Long, Extent> floor = extents.floorEntry(index);
        if (floor != null && floor.getValue().last >= index) return floor.getValue();
        Map.Entry<Long, Extent> above = extents.higherEntry(index);
        return above == null ? null : above.getValue();
    }

    int extents() {
        return extents.size();
    }

    /** The highest held index in each segment, by the segment's number. */
    Map<Long, Long> lastIndexesBySegment() {
        var indexes = new TreeMap<Long, Long>();
        for (Extent extent : extents.values()) indexes.put(extent.segment.number, extent.last);
        return indexes;
    }

    /** Whether a batch has a record of the group. */
    boolean isRecorded() {
        return isRecorded;
    }

    void recorded() {
        isRecorded = true;
    }

    void promised(HardState given) {
        promise = given;
    }

    /**
     * The next batch in the journal does not follow the last one, so no run of entries may include
     * both.
     */
    void markGap() {
        openExtent = null;
    }

    /** The log continues from where it was before a hole. */
    void resumed(JournalHole lost) {
        hole = Optional.of(lost);
    }

    /** Up to here the entries are committed; empty if the group's engine does not record that. */
    OptionalLong learned() {
        return learned;
    }

    void learned(long index) {
        learned = OptionalLong.of(index);
        rounds.headMap(index, true).clear();
    }

    /** Up to here the entries are committed, by an engine whose log has no gaps. */
    long committed() {
        return committed;
    }

    void committed(long index) {
        committed = index;
    }

    void reaccepted(long first, long last, long round) {
        for (long index = first; index <= last; index++) rounds.put(index, round);
    }

    AcceptedRounds acceptances() {
        return new AcceptedRounds(learned.orElse(committed), new TreeMap<>(rounds));
    }

    void repaired() {
        hole = Optional.empty();
    }

    /** Adds an entry, which a batch of a segment has between two offsets. */
    void entry(Segment segment, int batchAt, int from, int to, long index) {
        if (index <= released) return;
        rounds.remove(index);
        if (index <= highest) removeOverwritten(index);
        highest = Math.max(highest, index);
        if (openExtent != null
                && openExtent.last + 1 == index
                && openExtent.segment == segment
                && openExtentBytes + to - from <= EXTENT_BYTES
                && to - openExtent.batchAt <= SPAN_BYTES) {
            openExtentBytes += to - from;
            openExtent.last = index;
            openExtent.recordsTo = to;
            return;
        }
        openExtent = new Extent(segment, batchAt, from, to, index, index);
        add(openExtent);
        openExtentBytes = to - from;
    }

    private void removeOverwritten(long index) {
        Map.Entry<Long, Extent> floor = extents.floorEntry(index);
        if (floor == null || floor.getValue().last < index) return;
        Extent old = floor.getValue();
        remove(old);
        if (old.first < index) add(old.part(old.first, index - 1));
        if (old.last > index) add(old.part(index + 1, old.last));
    }

    void truncateSuffix(long from) {
        Map.Entry<Long, Extent> last = extents.lastEntry();
        while (last != null && last.getValue().last >= from) {
            Extent old = last.getValue();
            remove(old);
            if (old.first < from) add(old.part(old.first, from - 1));
            last = extents.lastEntry();
        }
    }

    /** Checks that no record truncates entries that were released as applied. */
    void requireMayTruncate(GroupId group, List<JournalRecord> records) {
        for (JournalRecord record : records) {
            switch (record) {
                case JournalRecord.Truncated(long from) -> requireNotReleased(group, from);
                case JournalRecord.Rebased(LogId base) ->
                        requireNotReleased(group, base.index() + 1);
                case JournalRecord.Written _,
                        JournalRecord.Promised _,
                        JournalRecord.Repaired _,
                        JournalRecord.Reaccepted _,
                        JournalRecord.Learned _,
                        JournalRecord.Committed _,
                        JournalRecord.Superseded _ -> {}
            }
        }
    }

    private void requireNotReleased(GroupId group, long from) {
        InvariantViolation.require(
                from > released,
                "group %s cuts its log from %s, and entries up to %s were given up as applied",
                group.value(),
                from,
                released);
    }

    void release(long index) {
        if (index <= released) return;
        released = index;
        Iterator<Extent> oldest = extents.values().iterator();
        Extent cut = null;
        while (oldest.hasNext()) {
            Extent extent = oldest.next();
            if (extent.first > index) break;
            oldest.remove();
            extent.segment.extents--;
            if (extent == openExtent) openExtent = null;
            if (extent.last > index) cut = extent.part(index + 1, extent.last);
        }
        if (cut != null) add(cut);
    }

    /** The log begins anew after an index. All entries that were held are dropped. */
    void rebase(long index) {
        truncateSuffix(0);
        // After a hole, even committed entries may not follow the state. Others may replace them.
        committed = Math.min(committed, index);
        released = Math.max(released, index);
    }

    private void add(Extent extent) {
        extents.put(extent.first, extent);
        extent.segment.extents++;
    }

    private void remove(Extent extent) {
        extents.remove(extent.first);
        extent.segment.extents--;
        if (extent == openExtent) openExtent = null;
    }
}
