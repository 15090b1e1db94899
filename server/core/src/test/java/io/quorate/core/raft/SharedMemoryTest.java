package io.quorate.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.BudgetShare;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogMemory;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** An engine beside other groups of its node. */
class SharedMemoryTest {
    private static final int BYTES = 500_000;
    private static final String LARGE = "x".repeat(BYTES - Entry.OVERHEAD_BYTES);

    private final RaftFixture n1 = RaftFixture.leader(2);
    private final LogMemory neighbour = n1.neighbour;
    private final LogMemory unused = EngineValues.memory();

    SharedMemoryTest() {
        holdAndApply(1, 2, 3);
    }

    private void holdAndApply(long index, int... followers) {
        n1.persisted();
        for (int follower : followers) n1.receives(follower, RaftFixture.matched(2, index));
        n1.applied(index);
    }

    private long used(Function<LogMemory, BudgetShare> kind) {
        return kind.apply(unused).capacity() - kind.apply(neighbour).capacity();
    }

    @Test
    void aLeaderTakesOnlyALittleWhileOthersHoldAllTheMemory() {
        neighbour.unapplied().hold(unused.unapplied().capacity());
        n1.proposes("small", LARGE);
        assertEquals(2, n1.status().lastIndex());
        neighbour.release();
        n1.proposes(LARGE);
        assertEquals(3, n1.status().lastIndex());
    }

    @Test
    void anEntryCountsUntilItIsAppliedAndAllHoldIt() {
        n1.proposes(LARGE);
        assertEquals(BYTES, used(LogMemory::unapplied));
        holdAndApply(2, 2);
        assertEquals(0, used(LogMemory::unapplied));
        assertEquals(BYTES, used(LogMemory::cached));
        n1.receives(3, RaftFixture.matched(2, 2));
        assertEquals(0, used(LogMemory::cached));
    }

    @Test
    void entriesForALaggingMemberGiveWayToOtherGroups() {
        n1.proposes(LARGE);
        holdAndApply(2, 2);
        List<BudgetShare> others =
                Stream.generate(neighbour.cached()::newShare).limit(100).toList();
        others.forEach(other -> other.hold(BYTES));
        n1.ticks(1);
        others.forEach(other -> other.hold(0));
        assertEquals(0, used(LogMemory::cached));
    }

    @Test
    void aSilentFollowerLeavesItsLinkToOtherGroups() {
        Function<LogMemory, BudgetShare> link = memory -> memory.inflight().to(RaftFixture.n(3));
        n1.proposes(LARGE);
        n1.ticks(150);
        holdAndApply(2, 2);
        assertEquals(BYTES, used(link));
        n1.ticks(150);
        assertEquals(0, used(link));
    }

    @Test
    void onACrowdedLinkEntriesLeaveOneByOne() {
        Function<LogMemory, BudgetShare> crowded = memory -> memory.inflight().to(RaftFixture.n(2));
        crowded.apply(neighbour).hold(crowded.apply(unused).capacity());
        n1.proposes(LARGE, LARGE, LARGE);
        assertEquals(3 * BYTES, used(memory -> memory.inflight().to(RaftFixture.n(3))));
        assertEquals(BYTES, used(crowded));
        neighbour.release();
        n1.ticks(1);
        assertEquals(3 * BYTES, used(crowded));
        n1.resigns();
        assertEquals(0, used(crowded));
    }
}
