package io.quorate.client;

import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Routing;
import io.quorate.client.internal.Log;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.KeyspaceRoute;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The routing cache: the groups that a client knows, and which keyspace lives in which. Owned by
 * the event loop.
 */
final class Routes {

    /**
     * The cache is cleared when it holds more keyspaces and groups than this. By then, most of them
     * have been deleted.
     */
    private static final int REMEMBERED_MAX = 16_384;

    private final ClientContext core;
    private final GroupContext first;
    private final Map<Integer, GroupContext> others = new HashMap<>();
    private final Map<String, SharedLookup<Integer>> keyspaces = new HashMap<>();

    /** For each keyspace name, the last group that was deleted with a keyspace of that name. */
    private final Map<String, Integer> ofEndedGroups = new HashMap<>();

    private long clusterId;
    private long turns;

    Routes(ClientContext core, Routing ofFirst) {
        this.core = core;
        this.first = new GroupContext(core, Groups.FIRST, ofFirst);
    }

    /** Group 1. May be called from any thread. */
    GroupContext first() {
        return first;
    }

    GroupContext group(int number) {
        return number == Groups.FIRST ? first : others.computeIfAbsent(number, this::met);
    }

    private GroupContext met(int number) {
        Consumer<LeaderHint> log =
                leader -> {
                    if (!others.containsKey(number) || group(number).isRing()) return;
                    Log.info(
                            "Group {} has a new leader: {} at {}",
                            number,
                            leader.node(),
                            leader.address());
                };
        return new GroupContext(core, number, first.routing().forAnotherGroup(log));
    }

    /**
     * The next value of the counter that orders calls by their start; see {@link GroupLeg#turn}.
     */
    long nextTurn() {
        return ++turns;
    }

    /** The remembered group of a keyspace. */
    Optional<Integer> known(String keyspace) {
        return of(keyspace).known();
    }

    /** The cached lookup of a keyspace's group, which works without a majority. */
    SharedLookup<Integer> of(String keyspace) {
        purgeOutdated();
        return keyspaces.computeIfAbsent(keyspace, name -> lookUp(name, ConsistencyLevel.EVENTUAL));
    }

    /** A fresh, linearizable lookup of a keyspace's group, which bypasses the cache. */
    SharedLookup<Integer> confirmed(String keyspace) {
        return lookUp(keyspace, ConsistencyLevel.LINEARIZABLE);
    }

    private SharedLookup<Integer> lookUp(String keyspace, ConsistencyLevel level) {
        return new SharedLookup<>(
                core,
                (deadline, response) ->
                        new RouteLookup(first, keyspace, level, deadline, response)
                                .asBackground()
                                .run());
    }

    /**
     * Clears the cache if it is too large, or if the cluster was replaced, as by a restore, and may
     * number its groups differently.
     */
    private void purgeOutdated() {
        long now = first.routing().clusterId();
        boolean isReplaced = clusterId != 0 && clusterId != now;
        clusterId = now;
        if (isReplaced || keyspaces.size() + others.size() > REMEMBERED_MAX) {
            keyspaces.clear();
            others.clear();
            ofEndedGroups.clear();
        }
    }

    /** Caches a route that a member has reported. */
    void learn(KeyspaceRoute route) {
        of(route.getKeyspace()).learn(groupOf(route));
    }

    /** Returns the number of a route's group, and records whether that group is a ring. */
    int groupOf(KeyspaceRoute route) {
        int number = Wire.group(route.getGroup());
        if (route.getQuorum()) group(number).markAsRing();
        return number;
    }

    /**
     * Forgets a keyspace's cached group after that group denied holding it. Unless it is group 1,
     * the group must have been deleted with its keyspace.
     */
    void invalidate(String keyspace, int group) {
        if (known(keyspace).equals(Optional.of(group))) of(keyspace).invalidate();
        if (group == Groups.FIRST) return;
        ofEndedGroups.merge(keyspace, group, Math::max);
        Optional.ofNullable(others.remove(group)).ifPresent(GroupContext::markAsEnded);
    }

    /** Drops the route of a keyspace that this client has deleted. */
    void deleted(String keyspace) {
        known(keyspace).ifPresent(group -> invalidate(keyspace, group));
    }

    /**
     * Whether a route leads to a deleted group. Group numbers only grow, so a recreated keyspace's
     * new group has a higher one.
     */
    boolean hasEnded(KeyspaceRoute route) {
        return Wire.group(route.getGroup()) <= ofEndedGroups.getOrDefault(route.getKeyspace(), 0);
    }

    /** Whether this client has known a keyspace of this name outside group 1. */
    boolean hadOwnGroup(String keyspace) {
        return ofEndedGroups.containsKey(keyspace)
                || known(keyspace).orElse(Groups.FIRST) != Groups.FIRST;
    }

    void close() {
        first.close();
        List.copyOf(others.values()).forEach(GroupContext::close);
    }
}
