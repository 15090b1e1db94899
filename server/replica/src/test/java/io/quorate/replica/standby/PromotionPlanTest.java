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
import io.quorate.core.engine.RecoveredState;
import io.quorate.replica.journal.GroupAppend;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.journal.MemoryDisk;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Each log has five entries, of which three are known as committed. */
class PromotionPlanTest {

    private static final JournalLimits LIMITS = new JournalLimits(256 << 10, 16 << 10);

    @ParameterizedTest
    @EnumSource
    void aVoterDropsWhatItDoesNotKnowAsCommitted(EngineKind engine) throws Exception {
        try (Journal journal = journal(engine, 3)) {
            PLAN.carryOut(W2, GroupId.FIRST, engine, journal, LogId.NONE, List.of());

            assertEquals(3, journal.lastIndex(GroupId.FIRST));
        }
    }

    @ParameterizedTest
    @EnumSource
    void theSourceAppendsTheMembersOnceHoweverOftenItRestarts(EngineKind engine) throws Exception {
        try (Journal journal = journal(engine, 3)) {
            for (int start = 0; start < 2; start++) {
                PLAN.carryOut(W1, GroupId.FIRST, engine, journal, LogId.NONE, List.of());

                assertEquals(
                        PLAN.members().entry(2, 4),
                        journal.recovered(GroupId.FIRST, LogId.NONE).tail().getLast());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theSourceCommitsItsTailWithTheEntriesThatItHasCopied(EngineKind engine) throws Exception {
        List<Entry> copied = List.of(Entry.noOp(4, 5), Entry.noOp(4, 6));
        try (Journal journal = journal(engine, 3)) {
            upTo(6).carryOut(W1, GroupId.FIRST, engine, journal, LogId.NONE, copied);

            RecoveredState found = journal.recovered(GroupId.FIRST, LogId.NONE);
            assertEquals(
                    List.of(
                            MEMBERS.entry(1, 4),
                            copied.get(0),
                            copied.get(1),
                            PLAN.members().entry(5, 7)),
                    found.tail().subList(3, 7));
            assertEquals(7, found.acceptedRounds().learned());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aGroupThatTheTailCreatesBeginsAtALaterStart(EngineKind engine) throws Exception {
        try (Journal journal = Journal.open(new MemoryDisk(1), LIMITS)) {
            for (int start = 0; start < 2; start++) {
                PromotionState.of(upTo(0))
                        .cut()
                        .carryOut(W1, GroupId.FIRST, engine, journal, LogId.NONE);
                assertEquals(
                        List.of(PLAN.members().entry(1, 1)),
                        journal.recovered(GroupId.FIRST, LogId.NONE).tail());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSourceThatHasLostItsLogChangesNothing(EngineKind engine) throws Exception {
        try (Journal journal = journal(engine, 3)) {
            assertThrows(
                    IOException.class,
                    () ->
                            upTo(6).carryOut(
                                            W1,
                                            GroupId.FIRST,
                                            engine,
                                            journal,
                                            LogId.NONE,
                                            List.of()));
            assertEquals(5, journal.lastIndex(GroupId.FIRST));
        }
    }

    private static PromotionPlan upTo(long index) {
        var source = new PromotionPlan.Source(W1, index, Optional.empty());
        return new PromotionPlan(
                "west", PLAN.members(), new TreeMap<>(Map.of(GroupId.FIRST, source)));
    }

    private static Journal journal(EngineKind engine, long committed) throws Exception {
        Journal journal = Journal.open(new MemoryDisk(1), LIMITS);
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
