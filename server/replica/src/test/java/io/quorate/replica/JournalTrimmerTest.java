package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.journal.JournalQueue.Request;
import io.quorate.replica.journal.SegmentBacklog;
import io.quorate.replica.snapshot.SnapshotLimits;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

class JournalTrimmerTest {

    private static final class Releases implements JournalPort {

        private final List<Long> indexes = new ArrayList<>();

        @Override
        public void submit(Request request) {
            indexes.add(assertInstanceOf(Request.Release.class, request).index());
        }
    }

    private static final JournalTrimmer.SnapshotReceivers NOBODY = receivers(Long.MAX_VALUE, 0);

    private static JournalTrimmer.SnapshotReceivers receivers(
            long neededIndex, long snapshotBytes) {
        return new JournalTrimmer.SnapshotReceivers() {
            @Override
            public long neededIndex() {
                return neededIndex;
            }

            @Override
            public long snapshotBytes() {
                return snapshotBytes;
            }
        };
    }

    private final Releases releases = new Releases();
    private final JournalTrimmer compaction =
            new JournalTrimmer(GroupId.FIRST, releases, _ -> {}, ReplicaLimits.defaults(), NOBODY);

    /** The journal begins after it, so no member can continue from an older snapshot. */
    @Test
    void theLogBeforeAnInstalledSnapshotIsReleased() {
        compaction.installed(new LogId(3, 206));
        assertEquals(206, compaction.releasedIndex());
    }

    /** 400 entries of 1,000 bytes, over a tail of 20,000. */
    private List<Long> releasedWith(JournalTrimmer.SnapshotReceivers receivers, boolean hasRoom) {
        ReplicaLimits limits =
                TestLimits.with(ReplicaLimits.defaults(), 20_000, SnapshotLimits.defaults());
        var keeping = new JournalTrimmer(GroupId.FIRST, releases, _ -> {}, limits, receivers);
        keeping.spaceChanged(hasRoom);
        for (int i = 1; i <= 400; i++) {
            keeping.applied(Entry.command(1, i, Bytes.wrap(new byte[1_000])));
        }
        keeping.flushed(new LogId(1, 400));
        return releases.indexes;
    }

    /** Eight tails are less than another snapshot takes. */
    @Test
    void forAReceiverTheJournalIsKeptUpToTheSizeOfItsSnapshot() {
        assertEquals(List.of(5L), releasedWith(receivers(5, 1_000_000), true));
    }

    @Test
    void aSmallSnapshotIsWorthEightTails() {
        long kept = 400 - releasedWith(receivers(5, 1_000), true).getFirst();
        assertTrue(kept > 140 && kept < 180, () -> kept + " entries");
    }

    /** A receiver can get another snapshot, but writers cannot wait for the space. */
    @Test
    void aFullDiskRetainsNothingForAReceiver() {
        long kept = 400 - releasedWith(receivers(5, 1_000_000), false).getFirst();
        assertTrue(kept < 30, () -> kept + " entries");
    }

    private static SegmentBacklog backlog(long index, long laterMebibytes) {
        return new SegmentBacklog(List.of(new SegmentBacklog.Mark(index, laterMebibytes << 20)));
    }

    @Test
    void aQuietGroupFlushesAndThenReleasesItsTailAsOthersWrite() {
        var flushes = new AtomicInteger();
        var quiet =
                new JournalTrimmer(
                        GroupId.FIRST,
                        releases,
                        _ -> flushes.incrementAndGet(),
                        ReplicaLimits.defaults(),
                        NOBODY);
        quiet.released(3);
        quiet.trimBacklog(backlog(7, 63));
        assertEquals(0, flushes.get());
        quiet.trimBacklog(backlog(7, 64));
        quiet.flushed(new LogId(1, 7));
        assertEquals(List.of(3L), releases.indexes);
        quiet.trimBacklog(backlog(7, 128));
        assertEquals(List.of(3L, 7L), releases.indexes);
        assertEquals(1, flushes.get());
    }

    @Test
    void aFullDiskReleasesTheLastEntryOfAnIdleGroup() {
        compaction.released(6);
        compaction.trimBacklog(backlog(7, 64));
        compaction.flushed(new LogId(1, 7));
        compaction.spaceChanged(false);
        assertEquals(List.of(6L, 7L), releases.indexes);
    }

    @Test
    void aBacklogIsReleasedOnlyAsFarAsItIsDurablyApplied() {
        compaction.trimBacklog(backlog(7, 5_000));
        compaction.flushed(new LogId(1, 5));
        assertEquals(List.of(5L), releases.indexes);
    }

    @Test
    void theEightTailsOfAReceiverCountWhatOthersWrite() {
        var sending =
                new JournalTrimmer(
                        GroupId.FIRST,
                        releases,
                        _ -> {},
                        ReplicaLimits.defaults(),
                        receivers(5, 1));
        sending.flushed(new LogId(1, 7));
        sending.trimBacklog(backlog(7, 1_023));
        sending.trimBacklog(backlog(7, 1_024));
        assertEquals(List.of(5L, 7L), releases.indexes);
    }

    @Test
    void entriesAfterASnapshotAreReleasedAsUsual() {
        compaction.installed(new LogId(3, 206));
        compaction.released(210);
        compaction.flushed(new LogId(3, 208));
        compaction.flushed(new LogId(3, 212));
        assertEquals(List.of(208L, 210L), releases.indexes);
    }
}
