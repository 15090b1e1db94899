package io.quorate.core.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.NodeId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

final class LeaderDistributionTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final SortedSet<NodeId> BOTH = new TreeSet<>(List.of(N1, N2));

    @Test
    void aLeaderMovesOnlyIfOneVoterLeadsTwoGroupsMoreThanAnother() {
        assertEquals(Optional.empty(), LeaderDistribution.next(BOTH, List.of(N1, N1, N2)));
        assertEquals(
                Optional.of(new LeaderDistribution.Move(N1, N2)),
                LeaderDistribution.next(BOTH, List.of(N1, N1)));
        assertEquals(Optional.empty(), LeaderDistribution.next(new TreeSet<>(), List.of(N1, N1)));
    }
}
