package io.quorate.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The first letter of a node's name is its zone. */
final class PlacementTest {

    /** Each size of a zone and each number of zones here divides it, and so does their product. */
    private static final int DRAWS = 72;

    private static List<NodeId> nodes(String names) {
        return Stream.of(names.split(" ")).map(NodeId::new).toList();
    }

    private static Zones zones(List<NodeId> nodes) {
        var zones = new TreeMap<NodeId, String>();
        nodes.forEach(node -> zones.put(node, node.name().substring(0, 1)));
        return new Zones(zones);
    }

    private static List<List<NodeId>> allDraws(int copies, List<NodeId> nodes, Zones zones) {
        return IntStream.range(0, DRAWS)
                .mapToObj(draw -> new Placement(zones, draw).add(copies, List.of(), nodes))
                .toList();
    }

    private static List<String> zonesOf(List<NodeId> placed) {
        return placed.stream().map(zones(placed)::of).sorted().toList();
    }

    @Test
    void noZoneGetsASecondCopyWhileAnotherHasNone() {
        List<NodeId> nodes = nodes("a1 a2 a3 a4 b1 c1 c2");
        for (List<NodeId> three : allDraws(3, nodes, zones(nodes))) {
            assertEquals(List.of("a", "b", "c"), zonesOf(three));
        }
        for (List<NodeId> five : allDraws(5, nodes, zones(nodes))) {
            assertEquals(List.of("a", "a", "b", "c", "c"), zonesOf(five));
        }
    }

    @Test
    void aLostCopyGoesToTheZoneThatLacksOne() {
        Zones zones = zones(nodes("a1 a2 b1 b2 c2"));
        for (int draw = -DRAWS; draw < DRAWS; draw++) {
            var placement = new Placement(zones, draw);
            assertEquals(nodes("c2"), placement.add(3, nodes("a1 b1"), nodes("a2 b2 c2")));
        }
    }

    @Test
    void zonesOfEqualSizeLoadAllNodesAlikeAndUseFewSets() {
        for (String names : List.of("a1 a2 a3 b1 b2 b3 c1 c2 c3", "a1 a2 b1 b2 c1 c2 d1 d2")) {
            List<NodeId> nodes = nodes(names);
            for (Zones zones : List.of(zones(nodes), Zones.NONE)) {
                List<List<NodeId>> sets = allDraws(3, nodes, zones);
                List<NodeId> copies = sets.stream().flatMap(List::stream).toList();
                for (NodeId node : nodes) {
                    assertEquals(3 * DRAWS / nodes.size(), Collections.frequency(copies, node));
                }
                assertTrue(sets.stream().map(TreeSet::new).distinct().count() <= nodes.size());
            }
        }
    }

    @Test
    void tooFewNodesGiveFewerCopiesAndEnoughHoldersNone() {
        var placement = new Placement(Zones.NONE, 0);
        assertEquals(nodes("a2"), placement.add(3, nodes("a1"), nodes("a2")));
        assertEquals(List.of(), placement.add(3, nodes("a1"), List.of()));
        assertEquals(List.of(), placement.add(1, nodes("a1"), nodes("a2")));
    }

    @Test
    void aMemberKeepsItsZoneUntilItReportsAnotherOrLeaves() {
        List<NodeId> all = nodes("a1 b1 c1 d1");
        Zones next = zones(all).updated(all.subList(0, 3), Map.of(all.get(1), "x", all.get(2), ""));
        assertEquals(Set.copyOf(all.subList(0, 2)), next.byNode().keySet());
        assertEquals(List.of("a", "x", "", ""), all.stream().map(next::of).toList());
    }
}
