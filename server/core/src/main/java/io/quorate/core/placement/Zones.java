package io.quorate.core.placement;

import io.quorate.core.NodeId;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The failure domains: which nodes may fail together, as those of one rack do. The nodes without a
 * zone are not in {@code byNode}, and share one domain.
 */
public record Zones(SortedMap<NodeId, String> byNode) {

    /** All nodes are in one zone. */
    public static final Zones NONE = new Zones(new TreeMap<>());

    public Zones {
        byNode = Collections.unmodifiableSortedMap(new TreeMap<>(byNode));
    }

    /** Whether a zone name is valid: empty for no zone, or formed like a node id. */
    public static boolean isName(String zone) {
        return zone.isEmpty() || NodeId.isValid(zone);
    }

    /** The zone of a node; empty if it has none. */
    public String of(NodeId node) {
        return byNode.getOrDefault(node, "");
    }

    /** The zones of these members. A member that has reported no zone keeps its previous one. */
    public Zones updated(Collection<NodeId> members, Map<NodeId, String> reported) {
        var next = new TreeMap<NodeId, String>();
        for (NodeId member : members) {
            String zone = reported.getOrDefault(member, of(member));
            if (!zone.isEmpty()) next.put(member, zone);
        }
        return new Zones(next);
    }

    public void write(RowWriter to) {
        to.map(byNode, (node, zone) -> to.node(node).text(zone));
    }

    public static Zones read(RowReader from) {
        return new Zones(from.map(from::node, from::text));
    }
}
