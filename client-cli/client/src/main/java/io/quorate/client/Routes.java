package io.quorate.client;

import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Routing;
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

    /** With so many names or groups, most have ended, and the client clears the cache. */
    private static final int REMEMBERED_MAX = 16_384;

    private final ClientContext core;
    private final GroupContext first;
    private final Map<Integer, GroupContext> others = new HashMap<>();
    private final Map<String, SharedLookup<Integer>> keyspaces = new HashMap<>();

    /** By the name of a keyspace: the last group that has ended with one of this name. */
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

    /** The next {@link GroupLeg#turn}. */
    long nextTurn() {
        return ++turns;
    }

    /** The remembered group of a keyspace. */
    Optional<Integer> known(String keyspace) {
        return of(keyspace).known();
    }

    /** The group of a keyspace. Looking it up needs no majority. */
    SharedLookup<Integer> of(String keyspace) {
        purgeOutdated();
        return keyspaces.computeIfAbsent(keyspace, name -> lookUp(name, ConsistencyLevel.EVENTUAL));
    }

    /** The group of a keyspace, whatever the client remembers. */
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

    /** A cluster that replaces this one, as after a restore, may number its groups otherwise. */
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

    /** A member has said where a keyspace lives. */
    void learn(KeyspaceRoute route) {
        of(route.getKeyspace()).learn(groupOf(route));
    }

    /** The number of a route's group. From now on the client knows whether that is a ring. */
    int groupOf(KeyspaceRoute route) {
        int number = Wire.group(route.getGroup());
        if (route.getQuorum()) group(number).markAsRing();
        return number;
    }

    /** A group does not hold a keyspace. */
    void invalidate(String keyspace, int group) {
        if (known(keyspace).equals(Optional.of(group))) of(keyspace).invalidate();
        if (group == Groups.FIRST) return;
        ofEndedGroups.merge(keyspace, group, Math::max);
        Optional.ofNullable(others.remove(group)).ifPresent(GroupContext::markAsEnded);
    }

    /** This client has deleted a keyspace. */
    void deleted(String keyspace) {
        known(keyspace).ifPresent(group -> invalidate(keyspace, group));
    }

    /** Whether a route leads to a group that has ended. No later group gets a lower number. */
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
