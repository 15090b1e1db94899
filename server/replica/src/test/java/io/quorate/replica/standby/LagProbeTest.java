package io.quorate.replica.standby;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaPosition;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.OptionalLong;

class LagProbeTest {

    private final StandbyNode node = new StandbyNode(StandbyNode.W1, PromotionState.NONE);
    private final LagProbe probe = new LagProbe(node);

    @Test
    void aMeasurementCountsFromItsStartOnceTheDiskHasItsIndex() {
        assertTrue(probe.begin(100).isPresent());
        assertEquals(OptionalLong.empty(), probe.asOfNanos());

        probe.serve(node.state, ReplicaPosition.of(1, node.state));
        node.durableCommit = node.commitIndex() - 1;
        assertEquals(OptionalLong.empty(), probe.asOfNanos());

        node.durableCommit = node.commitIndex();
        assertEquals(OptionalLong.of(100), probe.asOfNanos());
    }

    @Test
    void aFailedReadShowsNothing() {
        assertTrue(probe.begin(100).isPresent());
        assertEquals(Optional.empty(), probe.begin(200));

        probe.failed(new Failure.NotLeader(Optional.empty()));

        assertEquals(OptionalLong.empty(), probe.asOfNanos());
        assertTrue(probe.begin(300).isPresent());
    }
}
