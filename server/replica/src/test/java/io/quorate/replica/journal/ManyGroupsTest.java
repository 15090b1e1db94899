package io.quorate.replica.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.RecoveredState;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** One journal under many groups, which begin and end. */
class ManyGroupsTest {
    private static final GroupId G1 = new GroupId(1);
    private static final GroupId G2 = new GroupId(2);
    private static final int ALL = Directory.LOCATIONS_MAX + 1;
    private static final JournalLimits LIMITS = new JournalLimits(2 << 20, 512 << 10);

    private final MemoryDisk disk = new MemoryDisk(1);

    @Test
    void aLostJournalIsNoticedForALaterGroupAtEveryStart() throws Exception {
        for (int start = 0; start < 3; start++) {
            try (Journal journal = open(Rosters.upTo(2))) {
                journal.recovered(G1, LogId.NONE);
                assertThrows(
                        JournalCorruptException.class,
                        () -> journal.recovered(G2, new LogId(1, 5)));
            }
        }
    }

    /** A learner under Paxos applies the directory while its disk stalls. Seed 7086 showed it. */
    @Test
    void aNewGroupMayInstallASnapshotBeforeAnyPromiseOfItsNode() throws Exception {
        try (Journal journal = open(Rosters.upTo(1))) {
            journal.recovered(G1, LogId.NONE);
        }
        try (Journal journal = open(Rosters.upTo(2))) {
            journal.recovered(G1, LogId.NONE);
            assertFalse(journal.recovered(G2, new LogId(1, 5)).tailFollows());
        }
    }

    @Test
    void aNewGroupMayInstallASnapshotBeforeItsFirstRecord() throws Exception {
        try (Journal journal = open(Rosters.upTo(1))) {
            journal.write(List.of(vote(G1)));
        }
        try (Journal journal = open(Rosters.upTo(2))) {
            assertFalse(journal.recovered(G2, new LogId(1, 5)).tailFollows());
        }
    }

    @Test
    void aRosterThatIsOlderThanTheJournalIsRefused() throws Exception {
        try (Journal journal = open(Rosters.upTo(2))) {
            journal.write(List.of(vote(G2)));
        }
        assertThrows(JournalCorruptException.class, () -> open(Rosters.upTo(1)));
    }

    @Test
    void aGroupThatEndedJustBeforeACrashLeavesNoTrace() throws Exception {
        try (Journal journal = open(Rosters.upTo(2))) {
            journal.write(List.of(vote(G2), entry(G2, 1, 10)));
        }
        try (Journal journal = open(Rosters.upTo(2).without(2))) {
            for (int i = 1; i <= 10; i++) journal.write(List.of(entry(G1, i, 400_000)));
            journal.release(G1, 10);
            assertEquals(LIMITS.segmentBytes(), journal.bytes());
        }
        open(Rosters.upTo(1)).close();
    }

    @Test
    void aFullDiskGetsItsSegmentsBackOneByOneUnderTheMostGroups() throws Exception {
        try (Journal journal = open(Rosters.upTo(ALL))) {
            for (int group = 1; group <= ALL; group++)
                journal.write(List.of(vote(new GroupId(group))));
            int last = 0;
            while (journal.currentSegment() < 12)
                journal.write(List.of(entry(G1, ++last, 400_000)));
            disk.capacity(0);
            while (journal.hasSpaceFor(10_100)) journal.write(List.of(entry(G1, ++last, 10_000)));
            for (int i = 1; i <= last; i++) journal.release(G1, i);
            assertEquals(LIMITS.segmentBytes(), journal.bytes());
        }
    }

    @Test
    void aRestartLoadsOnlyAShareOfEachLog() throws Exception {
        try (Journal journal = open(Rosters.upTo(ALL))) {
            for (int i = 1; i <= 10; i++) journal.write(List.of(entry(G2, i, 100_000)));
            RecoveredState found = journal.recovered(G2, LogId.NONE);
            assertEquals(List.of(new LogId(1, 7)), found.skipped().lastOfTerms());
            assertEquals(3, found.tail().size());
        }
    }

    private Journal open(Directory roster) throws Exception {
        Journal journal = Journal.open(disk, LIMITS);
        journal.registerGroups(Rosters.ofNode(roster));
        return journal;
    }

    private static GroupAppend vote(GroupId group) {
        var promise = new HardState(1, Optional.of(new NodeId("n".repeat(63))));
        return new GroupAppend(group, List.of(new JournalRecord.Promised(promise)));
    }

    private static GroupAppend entry(GroupId group, long index, int bytes) {
        Entry entry = Entry.command(1, index, Bytes.wrap(new byte[bytes]));
        return new GroupAppend(group, List.of(new JournalRecord.Written(List.of(entry))));
    }
}
