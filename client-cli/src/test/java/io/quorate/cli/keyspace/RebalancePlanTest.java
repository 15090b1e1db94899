package io.quorate.cli.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Keyspace;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Ring;

import org.junit.jupiter.api.Test;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

final class RebalancePlanTest {

    private static Keyspace ring(int id, String... replicas) {
        var ring =
                new Ring(
                        replicas.length,
                        1,
                        1,
                        QuorumSettings.Conflict.SIBLINGS,
                        List.of(replicas),
                        List.of(),
                        List.of(),
                        0);
        return new Keyspace("k" + id, id, 0, 0, 0, 0, 0, 0, id, Optional.of(ring));
    }

    private static List<List<String>> targets(Map<String, String> zones, Keyspace... rings) {
        return RebalancePlan.of(List.of(rings), zones).stream()
                .map(RebalancePlan.Move::to)
                .toList();
    }

    @Test
    void aNewMemberGetsItsShareAndNoMore() {
        var zones = Map.of("a", "", "b", "", "c", "");
        assertEquals(List.of(), targets(zones, ring(2, "a", "b")));
        assertEquals(
                List.of(List.of("a", "c")), targets(zones, ring(2, "a", "b"), ring(3, "a", "b")));
    }

    @Test
    void zonesComeBeforeEqualNumbers() {
        var zones = Map.of("a", "east", "b", "east", "c", "east", "d", "west");
        assertEquals(
                List.of(List.of("a", "d"), List.of("b", "d")),
                targets(zones, ring(2, "a", "b"), ring(3, "a", "b"), ring(4, "c", "d")).stream()
                        .sorted(Comparator.comparing(List::toString))
                        .toList());
    }
}
