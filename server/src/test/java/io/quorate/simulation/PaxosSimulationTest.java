package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.engine.EngineKind;

import org.junit.jupiter.api.Test;

import java.util.List;

/** The simulator under Paxos in every build. Its seeds are always the same. */
final class PaxosSimulationTest {

    private static final int SEEDS = 500;
    private static final int THREADS = Math.min(4, Runtime.getRuntime().availableProcessors());

    @Test
    void everySeedKeepsEveryPromise() {
        Campaign.Result result = Campaign.run(EngineKind.PAXOS, 1, SEEDS, THREADS);
        System.out.print(result.counts().report());
        assertEquals(
                List.of(),
                result.failures().stream()
                        .map(failed -> Replay.command(EngineKind.PAXOS, failed.seed()))
                        .toList());
        assertEquals(
                List.of(),
                result.counts().missed(EngineKind.PAXOS).stream()
                        .filter(situation -> !situation.isWanted(EngineKind.RAFT))
                        .toList(),
                "situations of Paxos that were never met");
        assertEquals(
                result.hashes().subList(0, 5), Campaign.run(EngineKind.PAXOS, 1, 5, 1).hashes());
    }
}
