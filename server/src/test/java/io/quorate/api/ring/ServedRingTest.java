package io.quorate.api.ring;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.StatusRuntimeException;
import io.quorate.call.GrpcErrors;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.Zones;
import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Map;

/** Which members may give a backup its copy of a quorum keyspace. */
final class ServedRingTest {

    private static final NodeId N1 = new NodeId("n1");

    @Test
    void aServingReplicaGivesSnapshots() {
        assertDoesNotThrow(in(ReplicaCondition.SERVING)::checkGivesSnapshots);
    }

    @ParameterizedTest
    @EnumSource(names = "SERVING", mode = EnumSource.Mode.EXCLUDE)
    void aMemberThatMayLackKeysGivesNone(ReplicaCondition condition) {
        var refused =
                assertThrows(StatusRuntimeException.class, in(condition)::checkGivesSnapshots);
        assertEquals(ErrorReason.TOO_FEW_REPLICAS, GrpcErrors.detailOf(refused).getReason());
    }

    private static ServedRing in(ReplicaCondition condition) {
        var settings = new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS);
        Ring ring =
                Ring.create(
                        settings, Bytes.wrap(new byte[Ring.SECRET_BYTES]), List.of(N1), Zones.NONE);
        var status =
                RingStatus.of(
                        RingMetadata.initial(ring, N1), condition, false, List.of(), Map.of());
        var keyspace =
                new Keyspace(
                        2,
                        "carts",
                        1,
                        Keyspace.Replication.QUORUM,
                        KeyspaceLimits.NONE,
                        null,
                        null);
        return new ServedRing(
                new GroupId(2), keyspace, null, null, () -> ring, () -> status, null, null, null);
    }
}
