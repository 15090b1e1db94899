package io.quorate.core.placement;

import io.quorate.core.NodeId;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Maps each member to its site (data center); empty until some member is configured with a site.
 * Failover to a site needs a majority of that site's members. So each change adds or removes only
 * one member of a site, which makes the site's old and new majorities overlap.
 *
 * @param version grows by one with each change
 * @param timeoutNanos a node serves only while a majority of each site has answered it within this
 *     time; 0 turns that rule off
 * @param firstEpoch the cluster's epoch (restore and failover count) before its first site
 *     failover; empty until then
 */
public record Sites(
        long version,
        SortedMap<NodeId, String> byNode,
        long timeoutNanos,
        OptionalLong firstEpoch) {

    /** The site of the nodes that have no site configured. */
    public static final String DEFAULT = "default";

    /** The value while no member has a site configured. */
    public static final Sites NONE = new Sites(0, new TreeMap<>(), 0, OptionalLong.empty());

    public Sites {
        byNode = Collections.unmodifiableSortedMap(new TreeMap<>(byNode));
    }

    public SortedSet<String> names() {
        return new TreeSet<>(byNode.values());
    }

    public boolean areSeveral() {
        return names().size() > 1;
    }

    /** The site of a node; the empty text if none is recorded. */
    public String of(NodeId node) {
        return byNode.getOrDefault(node, "");
    }

    public SortedSet<NodeId> members(String site) {
        var members = new TreeSet<>(byNode.keySet());
        members.removeIf(node -> !of(node).equals(site));
        return members;
    }

    public int majority(String site) {
        return members(site).size() / 2 + 1;
    }

    /** Whether a majority of a site's members meet a condition. */
    public boolean isMajority(String site, Predicate<NodeId> counts) {
        return members(site).stream().filter(counts).count() >= majority(site);
    }

    /**
     * The next version of the node-to-site assignment, one step closer to the configured one; empty
     * if no step is possible now. A site may gain or lose a node only once a majority of its nodes
     * have stored the current version. A joining node must have stored that version too.
     *
     * @param wanted the configured site of each member
     * @param hasStored whether a node has the current version on its disk
     */
    public Optional<Sites> next(
            Map<NodeId, String> wanted, long wantedTimeoutNanos, Predicate<NodeId> hasStored) {
        Set<String> changeable = names();
        // A site may gain or lose a node only once a majority of its nodes have stored the current
        // assignment. Removed nodes count as having stored it, because they may never respond, and
        // they take part in no failover.
        changeable.removeIf(
                site -> !isMajority(site, hasStored.or(node -> !wanted.containsKey(node))));
        Predicate<String> mayChange = site -> changeable.contains(site) || members(site).isEmpty();
        var next = new TreeMap<>(byNode);
        var nodes = new TreeSet<>(byNode.keySet());
        nodes.addAll(wanted.keySet());
        for (NodeId node : nodes) {
            String from = of(node);
            String to = wanted.getOrDefault(node, "");
            if (from.equals(to) || !mayChange.test(from) || !mayChange.test(to)) continue;
            if (to.isEmpty()) next.remove(node);
            else if (hasStored.test(node)) next.put(node, to);
            else continue;
            changeable.remove(from);
            changeable.remove(to);
        }
        if (next.equals(byNode) && wantedTimeoutNanos == timeoutNanos) return Optional.empty();
        return Optional.of(new Sites(version + 1, next, wantedTimeoutNanos, firstEpoch));
    }

    /**
     * The sites after a standby site is promoted to primary. Only the nodes in {@code members}
     * remain. {@code epoch} is the cluster's epoch just before the promotion.
     */
    public Sites promoted(Set<NodeId> members, long epoch) {
        var left = new TreeMap<>(byNode);
        left.keySet().retainAll(members);
        return new Sites(
                version + 1, left, timeoutNanos, OptionalLong.of(firstEpoch.orElse(epoch)));
    }

    public void write(RowWriter to) {
        new Zones(byNode).write(to.varint(version).varint(timeoutNanos));
        to.optional(firstEpoch.stream().boxed().findAny(), to::varint);
    }

    public static Sites read(RowReader from) {
        long version = from.varint();
        long timeoutNanos = from.varint();
        return new Sites(
                version,
                Zones.read(from).byNode(),
                timeoutNanos,
                from.optional(from::varint).map(OptionalLong::of).orElseGet(OptionalLong::empty));
    }
}
