package io.quorate.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Share;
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

    private final Servers n1 = Servers.leader(2);
    private final LogMemory neighbour = n1.neighbour;
    private final LogMemory unused = LogMemory.defaults();

    SharedMemoryTest() {
        holdAndApply(1, 2, 3);
    }

    private void holdAndApply(long index, int... followers) {
        n1.persisted();
        for (int follower : followers) n1.receives(follower, Servers.matched(2, index));
        n1.applied(index);
    }

    private long used(Function<LogMemory, Share> kind) {
        return kind.apply(unused).room() - kind.apply(neighbour).room();
    }

    @Test
    void aLeaderTakesOnlyALittleWhileOthersHoldAllTheMemory() {
        neighbour.unapplied().hold(unused.unapplied().room());
        n1.proposes("small", LARGE);
        assertEquals(2, n1.status().lastIndex());
        neighbour.giveBack();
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
        n1.receives(3, Servers.matched(2, 2));
        assertEquals(0, used(LogMemory::cached));
    }

    @Test
    void entriesForALaggingMemberGiveWayToOtherGroups() {
        n1.proposes(LARGE);
        holdAndApply(2, 2);
        List<Share> others = Stream.generate(neighbour.cached()::another).limit(100).toList();
        others.forEach(other -> other.hold(BYTES));
        n1.ticks(1);
        others.forEach(other -> other.hold(0));
        assertEquals(0, used(LogMemory::cached));
    }

    @Test
    void onACrowdedLinkEntriesLeaveOneByOne() {
        Function<LogMemory, Share> crowded = memory -> memory.inflight().to(Servers.n(2));
        crowded.apply(neighbour).hold(crowded.apply(unused).room());
        n1.proposes(LARGE, LARGE, LARGE);
        assertEquals(3 * BYTES, used(memory -> memory.inflight().to(Servers.n(3))));
        assertEquals(BYTES, used(crowded));
        neighbour.giveBack();
        n1.ticks(1);
        assertEquals(3 * BYTES, used(crowded));
        n1.resigns();
        assertEquals(0, used(crowded));
    }
}
