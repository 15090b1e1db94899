package io.quorate.adapter.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.journal.JournalQueue.Request;
import io.quorate.replica.journal.SegmentBacklog;
import io.quorate.replica.node.JournalBatcher;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

class JournalThreadTest {

    private static final DiskReserve NEVER_FULL = new DiskReserve(() -> Long.MAX_VALUE);

    private static final GroupId G1 = new GroupId(1);
    private static final GroupId G2 = new GroupId(2);
    private static final JournalLimits SMALL = new JournalLimits(64 << 10, 8 << 10);

    @TempDir Path directory;

    private sealed interface Told {
        record Persisted(GroupId group, long ticket) implements Told {}

        record Fetched(GroupId group, long ticket, List<Entry> entries) implements Told {}

        record Room(boolean hasRoom) implements Told {}

        record Failed(Throwable cause) implements Told {}

        record Wrote(int persists, long bytes) implements Told {}
    }

    private static final class Ears implements JournalListener {
        private final BlockingQueue<Told> told = new LinkedBlockingQueue<>();

        @Override
        public void persisted(GroupId group, long ticket) {
            told.add(new Told.Persisted(group, ticket));
        }

        @Override
        public void fetched(GroupId group, long ticket, List<Entry> entries) {
            told.add(new Told.Fetched(group, ticket, entries));
        }

        @Override
        public void backlog(GroupId group, SegmentBacklog backlog) {}

        @Override
        public void spaceChanged(boolean hasRoom) {
            told.add(new Told.Room(hasRoom));
        }

        @Override
        public void failed(Throwable cause) {
            told.add(new Told.Failed(cause));
        }

        @Override
        public void wrote(int persists, long bytes, long writeNanos, long forceNanos) {
            told.add(new Told.Wrote(persists, bytes));
        }

        Told next() throws InterruptedException {
            Told next = told.poll(30, TimeUnit.SECONDS);
            assertNotNull(next, "nothing was told for 30 s");
            return next;
        }

        /** The notifications up to and including a given one. */
        List<Told> until(Told last) throws InterruptedException {
            List<Told> all = new ArrayList<>();
            do {
                all.add(next());
            } while (!all.getLast().equals(last));
            return all;
        }
    }

    private final Ears ears = new Ears();

    @Test
    void whatWasAcknowledgedIsThereAfterAReopening() throws Exception {
        try (var thread = thread(FileDisk.open(directory))) {
            for (int i = 1; i <= 5_000; i++) to(thread).submit(new Request.Persist(G1, persist(i)));
            ears.until(new Told.Persisted(G1, 5_000));
            to(thread)
                    .submit(
                            new Request.Fetch(
                                    G1, new Effect.FetchEntries(1, 4_999, 6_000, 1 << 20)));
            ears.until(new Told.Fetched(G1, 1, List.of(entry(4_999), entry(5_000))));
        }
        try (Journal journal = Journal.open(FileDisk.open(directory), SMALL)) {
            List<Entry> tail = journal.recovered(G1, LogId.NONE).tail();
            assertEquals(5_000, tail.size());
            for (int i = 1; i <= 5_000; i++) assertEquals(entry(i), tail.get(i - 1));
        }
    }

    @Test
    void waitingWritesOfAllGroupsShareOneBatchAndOneFsync() throws Exception {
        var disk = new FaultyDisk(FileDisk.open(directory));
        try (var thread = new JournalThread(Journal.open(disk, SMALL), NEVER_FULL, ears)) {
            for (int i = 1; i <= 20; i++) {
                to(thread).submit(new Request.Persist(G1, persist(i)));
                to(thread).submit(new Request.Persist(G2, persist(i)));
            }
            thread.start();
            Told.Persisted first = assertInstanceOf(Told.Persisted.class, ears.next());
            assertEquals(new Told.Persisted(G1, 20), first);
            assertEquals(new Told.Persisted(G2, 20), ears.next());
            assertEquals(40, assertInstanceOf(Told.Wrote.class, ears.next()).persists());
        }
    }

    @Test
    void afterAHaltNothingMoreIsWritten() throws Exception {
        try (var thread =
                new JournalThread(
                        Journal.open(FileDisk.open(directory), SMALL), NEVER_FULL, ears)) {
            to(thread).submit(new Request.Persist(G1, persist(1)));
            thread.halt();
            thread.start();
        }
        assertEquals(List.of(), List.copyOf(ears.told));
        try (Journal journal = Journal.open(FileDisk.open(directory), SMALL)) {
            assertEquals(List.of(), journal.recovered(G1, LogId.NONE).tail());
        }
    }

    @Test
    void aFailedFsyncIsReportedOnceAndNothingIsAcknowledgedAfterIt() throws Exception {
        var disk = new FaultyDisk(FileDisk.open(directory));
        int forces;
        // The disk has no space for a segment ahead, so that no other fsync takes the fault.
        Journal journal = Journal.open(disk, SMALL);
        disk.full(true);
        try (var thread = new JournalThread(journal, NEVER_FULL, ears).start()) {
            ears.until(new Told.Room(false));
            to(thread).submit(new Request.Persist(G1, persist(1)));
            ears.until(new Told.Persisted(G1, 1));
            ears.next();
            forces = disk.syncs();
            disk.failNextSync();
            to(thread).submit(new Request.Persist(G1, persist(2)));
            IOException cause = assertInstanceOf(IOException.class, failed().cause());
            assertEquals("Input/output error", cause.getMessage());
            to(thread).submit(new Request.Persist(G1, persist(3)));
            to(thread).submit(new Request.Fetch(G1, new Effect.FetchEntries(1, 1, 1, 1)));
        }
        assertEquals(forces + 1, disk.syncs(), "a failed force is not tried again");
        assertEquals(List.of(), List.copyOf(ears.told));
    }

    @Test
    void aFailedWriteIsReportedOnceAndNothingIsAcknowledgedAfterIt() throws Exception {
        var disk = new FaultyDisk(FileDisk.open(directory));
        Journal journal = Journal.open(disk, SMALL);
        disk.full(true);
        try (var thread = new JournalThread(journal, NEVER_FULL, ears).start()) {
            ears.until(new Told.Room(false));
            disk.failNextWrite();
            to(thread).submit(new Request.Persist(G1, persist(1)));
            failed();
            to(thread).submit(new Request.Persist(G1, persist(2)));
        }
        assertEquals(List.of(), List.copyOf(ears.told));
    }

    @Test
    void aBrokenInvariantIsReportedAsAFailure() throws Exception {
        try (var thread = thread(FileDisk.open(directory))) {
            to(thread).submit(new Request.Persist(G1, persist(1)));
            ears.until(new Told.Persisted(G1, 1));
            ears.next();
            to(thread).submit(new Request.Release(G1, 1));
            to(thread)
                    .submit(
                            new Request.Persist(
                                    G1,
                                    new Effect.Persist(
                                            2, List.of(new JournalRecord.Truncated(1)))));
            assertInstanceOf(InvariantViolation.class, failed().cause());
        }
    }

    @Test
    void onAFullDiskWritesWaitReadsGoOnAndBothChangesAreReported() throws Exception {
        var disk = new FaultyDisk(FileDisk.open(directory));
        Journal journal = Journal.open(disk, SMALL);
        disk.full(true);
        try (var thread = new JournalThread(journal, NEVER_FULL, ears).start()) {
            ears.until(new Told.Room(false));
            int last = 2_000;
            for (int i = 1; i <= last; i++) to(thread).submit(new Request.Persist(G1, persist(i)));
            to(thread).submit(new Request.Fetch(G1, new Effect.FetchEntries(7, 1, 1, 1)));
            List<Told> told = ears.until(new Told.Fetched(G1, 7, List.of(entry(1))));
            assertTrue(lastPersisted(told) > 100, "written while there was room: " + told);
            to(thread).submit(new Request.Fetch(G1, new Effect.FetchEntries(8, last, last, 1)));
            told = ears.until(new Told.Fetched(G1, 8, List.of()));
            assertTrue(lastPersisted(told) < last, "a full segment makes writes wait: " + told);
            disk.full(false);
            assertTrue(ears.until(new Told.Persisted(G1, last)).contains(new Told.Room(true)));
        }
        try (Journal reopened = Journal.open(disk, SMALL)) {
            assertEquals(2_000, reopened.recovered(G1, LogId.NONE).tail().size());
        }
    }

    /** A snapshot was installed, and its log released, while a truncation waited for space. */
    @Test
    void aReleaseMayOvertakeATruncationThatWaitsForSpace() throws Exception {
        var disk = new FaultyDisk(FileDisk.open(directory));
        Journal journal = Journal.open(disk, SMALL);
        disk.full(true);
        int last = 2_000;
        var base = new LogId(9, last + 10);
        try (var thread = new JournalThread(journal, NEVER_FULL, ears).start()) {
            ears.until(new Told.Room(false));
            for (int i = 1; i <= last; i++) to(thread).submit(new Request.Persist(G1, persist(i)));
            to(thread)
                    .submit(
                            new Request.Persist(
                                    G1,
                                    new Effect.Persist(
                                            last + 1, List.of(new JournalRecord.Truncated(last)))));
            to(thread)
                    .submit(
                            new Request.Persist(
                                    G1,
                                    new Effect.Persist(
                                            last + 2, List.of(new JournalRecord.Rebased(base)))));
            to(thread).submit(new Request.Release(G1, base.index()));
            disk.full(false);
            ears.until(new Told.Persisted(G1, last + 2));
        }
        try (Journal reopened = Journal.open(disk, SMALL)) {
            assertEquals(List.of(), reopened.recovered(G1, base).tail());
        }
    }

    @Test
    void whatWasReleasedGivesItsSegmentsBack() throws Exception {
        Journal journal = Journal.open(FileDisk.open(directory), SMALL);
        try (var thread = new JournalThread(journal, NEVER_FULL, ears).start()) {
            for (int i = 1; i <= 5_000; i++) to(thread).submit(new Request.Persist(G1, persist(i)));
            ears.until(new Told.Persisted(G1, 5_000));
            to(thread).submit(new Request.Release(G1, 5_000));
            to(thread).submit(new Request.Fetch(G1, new Effect.FetchEntries(1, 5_000, 5_000, 1)));
            ears.until(new Told.Fetched(G1, 1, List.of()));
        }
        assertEquals(SMALL.segmentBytes(), journal.bytes());
    }

    @Test
    void releasedFilesAreReusedOnceTheClusterHasTheVersion() throws Exception {
        try (var thread = thread(FileDisk.open(directory))) {
            thread.follow(ClusterVersion.WITH_REUSED_SEGMENTS);
            for (int i = 1; i <= 5_000; i++) to(thread).submit(new Request.Persist(G1, persist(i)));
            ears.until(new Told.Persisted(G1, 5_000));
            to(thread).submit(new Request.Release(G1, 5_000));
            for (int i = 5_001; i <= 7_000; i++)
                to(thread).submit(new Request.Persist(G1, persist(i)));
            ears.until(new Told.Persisted(G1, 7_000));
        }
        FileDisk disk = FileDisk.open(directory);
        try (Journal journal = Journal.open(disk, SMALL)) {
            assertEquals(2_000, journal.recovered(G1, new LogId(1, 5_000)).tail().size());
        }
        List<Integer> formats = new ArrayList<>();
        for (Disk.Name file : disk.list()) {
            formats.add((int) Files.readAllBytes(directory.resolve(file.name()))[8]);
        }
        assertTrue(formats.contains(3), "the segments' format versions: " + formats);
    }

    @Test
    void closingWritesWhatWasPostedBefore() throws Exception {
        var gate = new CountDownLatch(1);
        var disk = new FaultyDisk(FileDisk.open(directory));
        var thread = thread(disk);
        disk.syncsWaitFor(gate);
        for (int i = 1; i <= 50; i++) to(thread).submit(new Request.Persist(G1, persist(i)));
        Thread closing = Thread.ofPlatform().start(() -> close(thread));
        gate.countDown();
        closing.join();
        assertTrue(ears.told.contains(new Told.Persisted(G1, 50)), "" + ears.told);
    }

    private static JournalPort to(JournalThread thread) {
        return new JournalBatcher(thread::post, () -> false);
    }

    private static void close(JournalThread thread) {
        try {
            thread.close();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private Told.Failed failed() throws InterruptedException {
        return assertInstanceOf(Told.Failed.class, ears.next());
    }

    private static long lastPersisted(List<Told> told) {
        long last = 0;
        for (Told one : told) {
            if (one instanceof Told.Persisted persisted) last = persisted.ticket();
        }
        return last;
    }

    private JournalThread thread(Disk disk) throws Exception {
        return new JournalThread(Journal.open(disk, SMALL), NEVER_FULL, ears).start();
    }

    private static Effect.Persist persist(int index) {
        return new Effect.Persist(index, List.of(new JournalRecord.Written(List.of(entry(index)))));
    }

    private static Entry entry(int index) {
        return Entry.command(1, index, Bytes.utf8("entry " + index));
    }
}
