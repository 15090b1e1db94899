package io.quorate.replica.standby;

import static io.quorate.replica.standby.StandbyNode.MEMBERS;
import static io.quorate.replica.standby.StandbyNode.PLAN;
import static io.quorate.replica.standby.StandbyNode.W1;
import static io.quorate.replica.standby.StandbyNode.W2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.replica.journal.GroupAppend;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.journal.MemoryDisk;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;

/** Each log has five entries, of which three are known as committed. */
class PromotionPlanTest {

    @ParameterizedTest
    @EnumSource
    void aVoterDropsWhatItDoesNotKnowAsCommitted(EngineKind engine) throws Exception {
        try (Journal journal = journal(engine, 3)) {
            PLAN.carryOut(W2, GroupId.FIRST, engine, journal, LogId.NONE);

            assertEquals(3, journal.lastIndex(GroupId.FIRST));
        }
    }

    @ParameterizedTest
    @EnumSource
    void theSourceAppendsTheMembersOnceHoweverOftenItRestarts(EngineKind engine) throws Exception {
        try (Journal journal = journal(engine, 3)) {
            for (int start = 0; start < 2; start++) {
                PLAN.carryOut(W1, GroupId.FIRST, engine, journal, LogId.NONE);

                assertEquals(
                        PLAN.members().entry(2, 4),
                        journal.recovered(GroupId.FIRST, LogId.NONE).tail().getLast());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSourceThatHasLostItsLogChangesNothing(EngineKind engine) throws Exception {
        try (Journal journal = journal(engine, 2)) {
            assertThrows(
                    IOException.class,
                    () -> PLAN.carryOut(W1, GroupId.FIRST, engine, journal, LogId.NONE));

            assertEquals(5, journal.lastIndex(GroupId.FIRST));
        }
    }

    private static Journal journal(EngineKind engine, long committed) throws Exception {
        Journal journal = Journal.open(new MemoryDisk(1), new JournalLimits(256 << 10, 16 << 10));
        List<Entry> entries =
                LongStream.rangeClosed(1, 5).mapToObj(index -> MEMBERS.entry(1, index)).toList();
        JournalRecord commit =
                engine == EngineKind.RAFT
                        ? new JournalRecord.Committed(committed)
                        : new JournalRecord.Learned(committed);
        journal.write(
                List.of(
                        new GroupAppend(
                                GroupId.FIRST,
                                List.of(new JournalRecord.Written(entries), commit))));
        return journal;
    }
}
