package io.quorate.replica.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;
import io.quorate.replica.journal.JournalQueue.Request;
import io.quorate.replica.journal.JournalQueue.Staged;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What is done of what waits, and in which order, step by step. */
class JournalQueueTest {

    private static final GroupId G1 = new GroupId(1);
    private static final GroupId G2 = new GroupId(2);
    private static final JournalLimits SMALL = new JournalLimits(8 << 10, 2 << 10);

    private final MemoryDisk disk = new MemoryDisk(1);
    private final Journal journal;
    private final Preparing ahead = new Preparing();
    private final List<String> told = new ArrayList<>();
    private final Map<GroupId, SegmentBacklog> backlogs = new TreeMap<>();
    private final JournalQueue work;
    private int clusterVersion = ClusterVersion.WITH_REUSED_SEGMENTS;

    JournalQueueTest() throws Exception {
        journal = Journal.open(disk, SMALL);
        work = new JournalQueue(journal, ahead, new Told());
    }

    /** Prepares a segment when the test says so. */
    private final class Preparing implements SegmentPreallocator {

        private int wanted;
        private Optional<SpareSegment> ready = Optional.empty();
        private boolean isFailing;
        private boolean isFreedSpaceEnough;

        @Override
        public void request() {
            wanted++;
        }

        @Override
        public Optional<SpareSegment> take() {
            Optional<SpareSegment> taken = ready;
            ready = Optional.empty();
            return taken;
        }

        @Override
        public boolean isFailing() {
            return isFailing;
        }

        @Override
        public void recheck() {
            if (isFreedSpaceEnough) isFailing = false;
        }

        void prepare() throws IOException {
            ready = Optional.of(journal.allocator().prepare());
        }
    }

    private final class Told implements JournalResponses {

        @Override
        public void persisted(GroupId group, long ticket) {
            told.add(group + " durable to " + ticket);
        }

        @Override
        public void fetched(GroupId group, long ticket, List<Entry> entries) {
            told.add(group + " fetched " + ticket + ": " + entries.size());
        }

        @Override
        public void backlog(GroupId group, SegmentBacklog backlog) {
            backlogs.put(group, backlog);
        }

        @Override
        public void spaceChanged(boolean hasRoom) {
            told.add(hasRoom ? "room" : "no room");
        }
    }

    /** An entry at an index, with so many bytes. */
    private static Request persist(GroupId group, long ticket, long index, int bytes) {
        Entry entry = Entry.command(1, index, Bytes.wrap(new byte[bytes]));
        return new Request.Persist(
                group,
                new Effect.Persist(ticket, List.of(new JournalRecord.Written(List.of(entry)))));
    }

    private static Request fetch(long ticket, long from, long to) {
        return new Request.Fetch(G1, new Effect.FetchEntries(ticket, from, to, 1 << 20));
    }

    @Test
    void waitingWritesAreOneBatchAndAreAcknowledgedAfterTheFsync() throws Exception {
        work.take(persist(G1, 1, 1, 10));
        work.take(persist(G2, 1, 1, 10));
        work.take(persist(G1, 2, 2, 10));
        Staged staged = work.stage().orElseThrow();
        assertEquals(3, staged.persists());
        assertEquals(List.of(), told);
        work.sync();
        assertEquals(List.of(G1 + " durable to 2", G2 + " durable to 1"), told);
        assertEquals(Optional.empty(), work.stage());
    }

    @Test
    void writesDuringAnFsyncFormTheNextBatch() throws Exception {
        work.take(persist(G1, 1, 1, 10));
        assertTrue(work.stage().isPresent());
        work.take(persist(G1, 2, 2, 10));
        work.sync();
        assertEquals(List.of(G1 + " durable to 1"), told);
        assertEquals(1, work.stage().orElseThrow().persists());
        work.sync();
        assertEquals(G1 + " durable to 2", told.getLast());
    }

    @Test
    void aBatchHoldsWhatFitsAndTheRestIsTheNextOne() throws Exception {
        for (int i = 1; i <= 3; i++) work.take(persist(G1, i, i, 900));
        assertEquals(2, work.stage().orElseThrow().persists());
        work.sync();
        assertEquals(1, work.stage().orElseThrow().persists());
    }

    /** Its records go into as many batches as they need, under one force. */
    @Test
    void onePersistThatFitsNoBatchIsNotHeldUp() throws Exception {
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= 4; i++) {
            entries.add(Entry.command(1, i, Bytes.wrap(new byte[900])));
        }
        work.take(
                new Request.Persist(
                        G1, new Effect.Persist(1, List.of(new JournalRecord.Written(entries)))));
        work.take(persist(G1, 2, 5, 10));
        assertEquals(1, work.stage().orElseThrow().persists());
        work.sync();
        assertEquals(List.of(G1 + " durable to 1"), told);
    }

    @Test
    void fetchesAreAnsweredOneByOneInTheOrderInWhichTheyCame() throws Exception {
        for (int i = 1; i <= 3; i++) work.take(persist(G1, i, i, 10));
        work.stage();
        work.sync();
        told.clear();
        work.take(fetch(7, 1, 3));
        work.take(fetch(8, 3, 3));
        work.fetch();
        assertEquals(List.of(G1 + " fetched 7: 3"), told);
        work.fetch();
        assertEquals(G1 + " fetched 8: 1", told.getLast());
        assertFalse(work.hasFetch());
    }

    @Test
    void oneSegmentIsRequestedAtATime() throws Exception {
        work.pollPreallocator(clusterVersion);
        work.pollPreallocator(clusterVersion);
        assertEquals(1, ahead.wanted);
        ahead.prepare();
        work.pollPreallocator(clusterVersion);
        work.pollPreallocator(clusterVersion);
        assertEquals(1, ahead.wanted, "it has one");
    }

    /** Without space what waits is staged again later, fetches and releases go on meanwhile. */
    @Test
    void onAFullDiskABatchWaitsAndIsStagedAgain() throws Exception {
        work.pollPreallocator(clusterVersion);
        disk.capacity(0);
        ahead.isFailing = true;
        work.pollPreallocator(clusterVersion);
        assertEquals(List.of("no room"), told);
        int written = fillTheSegment();
        told.clear();
        work.take(fetch(9, 1, 1));
        work.fetch();
        work.take(new Request.Release(G1, 1));
        assertEquals(List.of(G1 + " fetched 9: 1"), told);

        disk.capacity(Long.MAX_VALUE);
        ahead.isFailing = false;
        ahead.prepare();
        work.pollPreallocator(clusterVersion);
        assertTrue(work.stage().isPresent());
        work.sync();
        assertEquals(List.of(G1 + " fetched 9: 1", "room", G1 + " durable to " + written), told);
    }

    @Test
    void anIdleGroupIsNotifiedOfItsBacklog() throws Exception {
        work.take(persist(G2, 1, 1, 10));
        writeAndReleaseUpToSegment(4);
        assertEquals(4L * SMALL.segmentBytes(), journal.bytes());
        assertEquals(List.of(G2), List.copyOf(backlogs.keySet()));
        assertEquals(1, backlogs.get(G2).indexBehind(2L * SMALL.segmentBytes()));
        assertEquals(0, backlogs.get(G2).indexBehind(3L * SMALL.segmentBytes()));
        work.take(new Request.Release(G2, 1));
        assertEquals(SMALL.segmentBytes(), journal.bytes());
    }

    @Test
    void anEndedGroupKeepsNoSegmentAndWritesNothingMore() throws Exception {
        work.take(persist(G2, 1, 1, 10));
        writeAndReleaseUpToSegment(3);
        work.take(persist(G2, 2, 2, 10));
        work.take(new Request.RemoveGroup(G2));
        assertEquals(Optional.empty(), work.stage());
        assertEquals(SMALL.segmentBytes(), journal.bytes());
    }

    @Test
    void noFileIsReusedWhileAMemberMayGoBackToItsOldRelease() throws Exception {
        clusterVersion = ClusterVersion.WITH_SITES;
        writeAndReleaseUpToSegment(4);
        assertEquals(List.of(), spares());
        assertEquals(2, disk.rawBytes(JournalFormat.segmentName(4))[JournalFormat.SEGMENT_VERSION]);
    }

    @Test
    void aSteadyWriterNeedsNoNewFiles() throws Exception {
        writeAndReleaseUpToSegment(3);
        work.pollPreallocator(clusterVersion);
        int wanted = ahead.wanted;
        writeAndReleaseUpToSegment(10);
        assertEquals(wanted, ahead.wanted);
        assertTrue(ReusedSegments.isLastReused(disk));
    }

    @Test
    void twoSparesAreKeptAndAFullDiskGetsTheirSpaceBack() throws Exception {
        work.take(persist(G2, 1, 1, 10));
        writeAndReleaseUpToSegment(5);
        work.take(new Request.Release(G2, 1));
        assertEquals(List.of("spare-1.tmp", "spare-2.tmp"), spares());
        ahead.isFailing = true;
        work.pollPreallocator(clusterVersion);
        assertEquals(SMALL.segmentBytes(), disk.bytes());
        writeAndReleaseUpToSegment(6);
        assertEquals(List.of(), spares());
        ahead.isFailing = false;
        writeAndReleaseUpToSegment(7);
        assertEquals(List.of("spare-6.tmp"), spares());
    }

    @Test
    void theDiskIsNotReportedFullIfDeletingTheSparesMakesRoom() throws Exception {
        writeAndReleaseUpToSegment(2);
        assertEquals(List.of("spare-1.tmp"), spares());
        told.clear();
        ahead.isFailing = true;
        ahead.isFreedSpaceEnough = true;
        work.pollPreallocator(clusterVersion);
        assertEquals(List.of(), spares());
        assertEquals(List.of(), told);
    }

    @Test
    void aBatchDoesNotWaitForANewFileIfASpareIsThere() throws Exception {
        writeAndReleaseUpToSegment(2);
        assertFalse(journal.hasSpare());
        for (long i = journal.lastIndex(G1) + 1; journal.currentSegment() == 2; i++) {
            work.take(persist(G1, i, i, 1_000));
            assertTrue(work.stage().isPresent());
        }
    }

    private List<String> spares() {
        return disk.list().stream()
                .map(Disk.Name::name)
                .filter(name -> name.startsWith("spare"))
                .toList();
    }

    private void writeAndReleaseUpToSegment(int number) throws Exception {
        for (long i = journal.lastIndex(G1) + 1; journal.currentSegment() < number; i++) {
            if (!journal.hasSpare()) ahead.prepare();
            work.pollPreallocator(clusterVersion);
            work.take(persist(G1, i, i, 1_000));
            while (work.stage().isPresent()) {
                work.sync();
                work.take(new Request.Release(G1, i));
            }
        }
    }

    /** Posts until nothing can be staged any more; how many were posted. */
    private int fillTheSegment() throws Exception {
        for (int i = 1; ; i++) {
            work.take(persist(G1, i, i, 1_000));
            if (work.stage().isEmpty()) return i;
            work.sync();
        }
    }
}
