package io.quorate.core.raft;

import static io.quorate.core.raft.RaftFixture.append;
import static io.quorate.core.raft.RaftFixture.entries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.SkippedEntries;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** A server whose state machine is discarded until a snapshot replaces it. */
class StateDiscardedTest {

    /** Entries here have three bytes of payload or fewer: after one no more would be taken. */
    private static RaftConfig withLittleMemory() {
        var usual = RaftConfig.defaults();
        var bounds = usual.bounds();
        return RaftConfigs.withBounds(
                usual,
                new RaftConfig.Bounds(
                        bounds.inflightMessagesMax(),
                        bounds.inflightBytesMax(),
                        bounds.appendBytesMax(),
                        bounds.entryBytesMax(),
                        bounds.unappliedBytesMax(),
                        bounds.unappliedEntriesMax(),
                        1,
                        0,
                        bounds.readsWaitingMax(),
                        bounds.readRoundsMax()));
    }

    private static RaftFixture givenUpAt1() {
        var n1 = RaftFixture.with(withLittleMemory(), 1);
        n1.receives(2, append(1, 0, 0, 1, 1));
        n1.persisted();
        n1.applied(1);
        n1.discardsState();
        return n1;
    }

    @Test
    void acknowledgesWhateverComesAndGivesNothingToTheStateMachine() {
        var n1 = givenUpAt1();
        for (int index = 2; index <= 9; index++) {
            assertEquals(
                    List.of(
                            "persist #%d write=[1/%d:c%d]".formatted(index, index, index),
                            "once #%d send n2 AppendEntriesReply term=1 match=%d"
                                    .formatted(index, index)),
                    n1.receives(2, append(1, 1, index - 1, index, 1)));
            assertEquals(List.of(), n1.persisted());
        }
        assertEquals(9, n1.status().commitIndex());
    }

    @Test
    void unloadedEntriesAreReadBackForTheNewState() {
        var n1 = givenUpAt1();
        n1.receives(2, append(1, 1, 1, 4, 1, 1, 1));
        n1.persisted();
        assertEquals(List.of("fetch #1 3..4"), n1.snapshotInstalled(1, 2));
        assertEquals(List.of("apply [1/3:c3]"), n1.fetched(1, entries(2, 1)));
        assertEquals(List.of("fetch #2 4..4"), n1.applied(3));
        assertEquals(List.of("apply [1/4:c4]"), n1.fetched(2, entries(3, 1)));
        assertEquals(List.of(), n1.applied(4));
        n1.receives(2, append(1, 1, 4, 5, 1));
        assertEquals(List.of("apply [1/5:c5]"), n1.persisted());
    }

    /** Section 5.3: agreement asks for terms, and those are known of every entry. */
    @Test
    void unloadedEntriesCanBeCompared() {
        var n1 = givenUpAt1();
        n1.receives(2, append(2, 1, 1, 2, 1, 1, 2, 2));
        n1.persisted();
        assertEquals(
                List.of(
                        "note term 3 has no leader",
                        "note term 3 is led by n3",
                        "send n3 AppendEntriesReply term=3 rejected=5 agree<=1/3",
                        "persist #3 promise=3"),
                n1.receives(3, append(3, 1, 5, 2, 3)));
        assertEquals(
                List.of(
                        "persist #4 truncate=4 write=[3/4:c4]",
                        "once #4 send n3 AppendEntriesReply term=3 match=4"),
                n1.receives(3, append(3, 1, 3, 2, 3)));
    }

    @Test
    void aLongLogIsNotLoadedWholeAfterARestart() {
        var skipped = new SkippedEntries(List.of(new LogId(1, 4), new LogId(2, 6)), List.of());
        var n1 =
                RaftFixture.restarted(
                        EngineValues.withSkipped(
                                EngineValues.recovered(
                                        new HardState(2, Optional.empty()),
                                        new LogId(1, 2),
                                        entries(6, 2, 2)),
                                skipped));
        assertEquals(
                List.of(
                        "note term 2 is led by n2",
                        "send n2 AppendEntriesReply term=2 rejected=5 agree<=1/4"),
                n1.receives(2, append(2, 1, 5, 0)));
        assertEquals(
                List.of("send n2 AppendEntriesReply term=2 match=8", "fetch #1 3..6"),
                n1.receives(2, append(2, 2, 8, 8)));
        assertEquals(
                List.of("apply [1/3:c3 1/4:c4 2/5:c5 2/6:c6]", "apply [2/7:c7 2/8:c8]"),
                n1.fetched(1, entries(2, 1, 1, 2, 2)));
    }
}
