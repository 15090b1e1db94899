package io.quorate.core.dynamo.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class RingStatusTest {

    private static final NodeId N1 = new NodeId("n1");

    @Test
    void theIdsThatARestartSkipsDoNotCountAsWrites() {
        DotSet seen =
                DotSet.before(0, 5)
                        .with(dots(0, 5, 3))
                        .with(DotSet.before(1, 2))
                        .with(dots(2, 9, 4));
        assertEquals(3 + 4, statusAfter(seen).writes());
    }

    private static DotSet dots(int seat, long incarnation, int count) {
        long first = Dot.first(seat, incarnation).number();
        return DotSet.of(List.of(new DotSet.Run(first, first + count)));
    }

    private static RingStatus statusAfter(DotSet seen) {
        var settings = new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS);
        Ring ring =
                Ring.create(
                        settings, Bytes.wrap(new byte[Ring.SECRET_BYTES]), List.of(N1), Zones.NONE);
        var metadata = RingMetadata.initial(ring, N1).with(NodeClock.NONE.withSeen(seen));
        return RingStatus.of(metadata, ReplicaCondition.SERVING, false, List.of(), Map.of());
    }
}
