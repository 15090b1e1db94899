package io.quorate.client.internal.call;

import io.quorate.client.core.Floors;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Routing;
import io.quorate.client.internal.Log;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.Keyspace;
import io.quorate.v1.KeyspaceRoute;
import io.quorate.wire.Partitioner;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The client's cache of known groups, and of each keyspace's group. Owned by the event loop. */
public final class Routes {

    /** The cache is cleared above this size. By then, most entries are for deleted keyspaces. */
    private static final int REMEMBERED_MAX = 16_384;

    /** The handle of group 1, which holds the cluster's metadata. May be read from any thread. */
    public final GroupHandle first;

    private final ClientContext core;
    private final Map<Integer, GroupHandle> others = new HashMap<>();
    private final Map<String, SharedLookup<Integer>> keyspaces = new HashMap<>();

    /** For each keyspace name, the highest group number of a deleted keyspace with that name. */
    private final Map<String, Integer> ofEndedGroups = new HashMap<>();

    /** How each partitioned keyspace is spread, by the group of its partition 0. */
    private final Map<Integer, Partitioner> partitioners = new HashMap<>();

    private long clusterId;
    private long turns;

    Routes(ClientContext core, Routing ofFirst) {
        this.core = core;
        this.first = new GroupHandle(core, Floors.FIRST_GROUP, ofFirst);
    }

    /** The group number in a response, where 0 (unset) means group 1. */
    public static int groupNumber(int number) {
        return Math.max(number, Floors.FIRST_GROUP);
    }

    /** The route to a keyspace that a member has described. */
    public static KeyspaceRoute routeOf(Keyspace keyspace) {
        return KeyspaceRoute.newBuilder()
                .setKeyspace(keyspace.getName())
                .setGroup(keyspace.getGroup())
                .setQuorum(keyspace.hasRing())
                .setPartitioning(keyspace.getPartitioning())
                .build();
    }

    public GroupHandle group(int number) {
        return number == Floors.FIRST_GROUP ? first : others.computeIfAbsent(number, this::met);
    }

    private GroupHandle met(int number) {
        Consumer<LeaderHint> log =
                leader -> {
                    if (!others.containsKey(number) || group(number).isRing()) return;
                    String words = "Group {} has a new leader: {} at {}";
                    Log.info(words, number, leader.node(), leader.address());
                };
        return new GroupHandle(core, number, first.routing.forAnotherGroup(log));
    }

    /** The next value of the counter that orders calls by their start. */
    public long nextTurn() {
        return ++turns;
    }

    /** The cached number of a keyspace's group; empty if it must be looked up. */
    public Optional<Integer> known(String keyspace) {
        return of(keyspace).known();
    }

    /** Finds a keyspace's group, and caches the result. Works even if group 1 has no majority. */
    public SharedLookup<Integer> of(String keyspace) {
        purgeOutdated();
        return keyspaces.computeIfAbsent(keyspace, name -> lookUp(name, ConsistencyLevel.EVENTUAL));
    }

    /** A fresh, linearizable lookup of a keyspace's group, which bypasses the cache. */
    public SharedLookup<Integer> confirmed(String keyspace) {
        return lookUp(keyspace, ConsistencyLevel.LINEARIZABLE);
    }

    private SharedLookup<Integer> lookUp(String keyspace, ConsistencyLevel level) {
        SharedLookup.Request<Integer> request =
                (deadline, found, failed) ->
                        new RouteLookup(first, keyspace, level, deadline, found, failed).run();
        return new SharedLookup<>(core, request);
    }

    /**
     * Clears the cache if it is too large, or if the cluster was replaced, as by a restore, and may
     * number its groups differently.
     */
    private void purgeOutdated() {
        long now = first.routing.clusterId();
        boolean isReplaced = clusterId != 0 && clusterId != now;
        clusterId = now;
        if (isReplaced || keyspaces.size() + others.size() > REMEMBERED_MAX) {
            keyspaces.clear();
            others.clear();
            ofEndedGroups.clear();
            partitioners.clear();
        }
    }

    /** Caches a route that a member has reported. */
    public void learn(KeyspaceRoute route) {
        of(route.getKeyspace()).learn(groupOf(route));
    }

    /** Returns a route's group number, and records if the group serves a quorum keyspace. */
    int groupOf(KeyspaceRoute route) {
        int number = groupNumber(route.getGroup());
        if (route.getQuorum()) group(number).markAsRing();
        if (route.getPartitioning().getCount() > 0)
            partitioners.put(number, Partitioner.of(route.getPartitioning()));
        return number;
    }

    /** How the keyspace whose route names this group is partitioned; empty if it is not. */
    public Optional<Partitioner> partitioner(int group) {
        return partitioners.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(partitioners.get(group));
    }

    /**
     * Forgets a keyspace's cached group, after that group denied holding the keyspace. Also marks
     * that group as deleted, because a group exists for just one keyspace. Group 1 is the
     * exception, and is never marked.
     */
    public void invalidate(String keyspace, int group) {
        if (known(keyspace).equals(Optional.of(group))) of(keyspace).invalidate();
        if (group == Floors.FIRST_GROUP) return;
        ofEndedGroups.merge(keyspace, group, Math::max);
        partitioners.remove(group);
        Optional.ofNullable(others.remove(group)).ifPresent(GroupHandle::markAsEnded);
    }

    /** Drops the route of a keyspace that this client has deleted. */
    public void deleted(String keyspace) {
        known(keyspace).ifPresent(group -> invalidate(keyspace, group));
    }

    /**
     * Whether a route leads to a deleted group. A keyspace that is created again gets a higher
     * group number. So if one of its groups was deleted, its lower-numbered groups are gone too.
     */
    boolean hasEnded(KeyspaceRoute route) {
        return groupNumber(route.getGroup()) <= ofEndedGroups.getOrDefault(route.getKeyspace(), 0);
    }

    /** Whether this client has ever seen a keyspace of this name outside group 1. */
    public boolean hadOwnGroup(String keyspace) {
        return ofEndedGroups.containsKey(keyspace)
                || known(keyspace).orElse(Floors.FIRST_GROUP) != Floors.FIRST_GROUP;
    }

    void close() {
        first.close();
        List.copyOf(others.values()).forEach(GroupHandle::close);
    }
}
