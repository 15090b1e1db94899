package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftEngine;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Small entries in one turn that each remove much data: more than fits into one batch. */
final class LargeResponsesReplicaTest {

    private static final int KEYS = 700;
    private static final int VALUE_BYTES = 8 << 10;

    private final ReplicaCluster cluster =
            new ReplicaCluster(1, ReplicaLimits.defaults(), LargeResponsesReplicaTest::engine);

    private static RaftEngine engine(NodeId self, RecoveredState recovered) {
        var random = new SplittableRandom(self.hashCode());
        return new RaftEngine(
                RaftConfig.defaults(), self, recovered, random, EngineValues.memory());
    }

    @Test
    void areAllDoneInTheirOrder() {
        putAll(i -> "x".repeat(VALUE_BYTES));
        putAll(i -> "v" + i);
        for (int i = 0; i < KEYS; i++) {
            assertEquals("v" + i, cluster.leader().get("k" + i).orElseThrow());
        }
    }

    private void putAll(IntFunction<String> value) {
        ReplicaMember leader = cluster.leader();
        List<RecordedWrite> puts =
                IntStream.range(0, KEYS)
                        .mapToObj(i -> cluster.put(leader, "k" + i, value.apply(i)))
                        .toList();
        cluster.runUntil("all answers", () -> puts.stream().allMatch(RecordedWrite::isComplete));
        assertTrue(puts.stream().allMatch(RecordedWrite::isDone));
    }
}
