package io.quorate.replica.journal;

import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.AcceptedRounds;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalHole;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The in-memory index of one group's journal records: its promise (term and vote), its compaction
 * point, and the position of each entry. To stay small, it indexes runs of entries: one extent per
 * {@value #EXTENT_BYTES} bytes of a log that grows in order.
 */
final class GroupIndex {

    /** The most bytes in one extent: a run of this group's entries that is indexed as a unit. */
    static final int EXTENT_BYTES = 64 << 10;

    /**
     * The most segment bytes that one extent (an indexed run of entries) may span, including other
     * groups' records in between. Finding an entry reads at most this much.
     */
    private static final int SPAN_BYTES = 1 << 20;

    /** The loss of journal records from which this group has not recovered yet, if any. */
    Optional<JournalHole> hole;

    /** Whether the journal has any record of this group. */
    boolean isRecorded;

    /** The commit index, in a Raft group. Unlike a Paxos log, a Raft log has no gaps. */
    long committed;

    private final TreeMap<Long, Extent> extents = new TreeMap<>();
    private HardState promise = HardState.NONE;

    private long released;

    private OptionalLong learned = OptionalLong.empty();

    /**
     * Multi-Paxos: by log index, the ballot round in which this node accepted an entry again.
     * Entries that are known to be chosen are left out.
     */
    private final TreeMap<Long, Long> rounds = new TreeMap<>();

    /** The newest extent (indexed run of entries), if the next entry may still be added to it. */
    private Extent openExtent;

    private int openExtentBytes;

    /** The highest log index ever written. A new entry with a higher index overwrites nothing. */
    private long highest;

    /** {@code hole} is the lost part of the journal that may have held records of this group. */
    GroupIndex(Optional<JournalHole> hole) {
        this.hole = hole;
    }

    HardState promise() {
        return promise;
    }

    /** The compaction point: entries up to this index were released, and are not indexed. */
    long released() {
        return released;
    }

    /** The index of the first held entry, or one past the last if there is none. */
    long firstIndex() {
        return extents.isEmpty() ? released + 1 : extents.firstKey();
    }

    /** The index of the last entry in the journal, or the compaction point if there is none. */
    long lastIndex() {
        return extents.isEmpty() ? released : extents.lastEntry().getValue().last;
    }

    /** The extent (run of entries) that contains this index, or else the next one; null if none. */
    Extent at(long index) {
        Map.Entry<Long, Extent> floor = extents.floorEntry(index);
        if (floor != null && floor.getValue().last >= index) return floor.getValue();
        Map.Entry<Long, Extent> above = extents.higherEntry(index);
        return above == null ? null : above.getValue();
    }

    int extents() {
        return extents.size();
    }

    /** Maps each journal segment's number to this group's highest log index in that segment. */
    Map<Long, Long> lastIndexesBySegment() {
        var indexes = new TreeMap<Long, Long>();
        for (Extent extent : extents.values()) indexes.put(extent.segment.number, extent.last);
        return indexes;
    }

    void promised(HardState given) {
        promise = given;
    }

    /** Makes the next entry start a new extent, so that no extent spans lost batches. */
    void markGap() {
        openExtent = null;
    }

    /** Multi-Paxos: the index up to which all entries are chosen; empty if none is recorded. */
    OptionalLong learned() {
        return learned;
    }

    void learned(long index) {
        learned = OptionalLong.of(index);
        rounds.headMap(index, true).clear();
    }

    void reaccepted(long first, long last, long round) {
        for (long index = first; index <= last; index++) rounds.put(index, round);
    }

    AcceptedRounds acceptances() {
        return new AcceptedRounds(learned.orElse(committed), new TreeMap<>(rounds));
    }

    /** Indexes a log entry stored from offset {@code from} to {@code to} of a segment. */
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
        Extent old = at(index);
        if (old == null || old.first > index) return;
        remove(old);
        if (old.first < index) add(old.part(old.first, index - 1));
        if (old.last > index) add(old.part(index + 1, old.last));
    }

    void truncateSuffix(long from) {
        while (!extents.isEmpty() && lastIndex() >= from) {
            Extent old = extents.lastEntry().getValue();
            remove(old);
            if (old.first < from) add(old.part(old.first, from - 1));
        }
    }

    /** Checks that no record truncates the log at or before its compaction point. */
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
        while (!extents.isEmpty() && extents.firstKey() <= index) {
            Extent oldest = extents.firstEntry().getValue();
            remove(oldest);
            if (oldest.last > index) add(oldest.part(index + 1, oldest.last));
        }
    }

    /** Drops all entries, and restarts the log after an index. */
    void rebase(long index) {
        truncateSuffix(0);
        // The commit index may move back here. If the journal has lost batches, committed entries
        // after the lost ones no longer connect to the applied state, and are dropped.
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
