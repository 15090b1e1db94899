package io.quorate.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.NodeId;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

class SitesTest {
    private static final Predicate<NodeId> ALL = _ -> true;

    /** The first letter of each id is its site. */
    private static SortedMap<NodeId, String> nodes(String ids) {
        SortedMap<NodeId, String> nodes = new TreeMap<>();
        for (String id : ids.split(" ", -1)) nodes.put(new NodeId(id), id.substring(0, 1));
        return nodes;
    }

    private static Sites sites(String ids) {
        return new Sites(1, nodes(ids), 0, OptionalLong.empty());
    }

    @Test
    void aSiteChangesByOneNodeAtATime() {
        Sites next = sites("e1 w1").next(nodes("e1 e2 e3 w1 w2 w3"), 0, ALL).orElseThrow();

        assertEquals(nodes("e1 e2 w1 w2"), next.byNode());
        assertEquals(2, next.version());
    }

    @Test
    void aSiteChangesOnlyWhenItsMajorityHasStoredTheLastChange() {
        Sites now = sites("e1 w1 w2 w3");
        var wanted = nodes("e1 w1 w2 w3 w4");

        assertEquals(Optional.empty(), now.next(wanted, 0, nodes("e1 w1 w4")::containsKey));
        assertEquals(Optional.empty(), now.next(wanted, 0, nodes("e1 w1 w2")::containsKey));
        assertEquals(
                wanted, now.next(wanted, 0, nodes("w1 w2 w4")::containsKey).orElseThrow().byNode());
    }

    @Test
    void aDeadSiteCanBeRemoved() {
        Sites next =
                sites("e1 w1 w2 w3").next(nodes("e1"), 0, nodes("e1")::containsKey).orElseThrow();

        assertEquals(nodes("e1 w2 w3"), next.byNode());
    }
}
