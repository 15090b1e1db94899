package io.quorate.core.directory;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingAlteration;
import io.quorate.core.causal.RingChange;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Partition;
import io.quorate.core.command.Route;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Zones;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Where one keyspace lives.
 *
 * @param group the group's number in the journal, in messages and in requests; never reused
 * @param keyspace the keyspace's settings. A quorum keyspace has its current limits here. A
 *     consensus keyspace has its settings as at creation; only its group knows the current limits
 *     and size
 */
public record KeyspaceLocation(GroupId group, Keyspace keyspace, Route route) {

    /**
     * This location in a cluster restored from a backup, without the old cluster's members.
     *
     * @param nodes the new nodes of a placed group
     */
    KeyspaceLocation restored(long clusterId, List<NodeId> nodes) {
        return switch (route) {
            case Route.InGroup(
                            EngineKind engine,
                            _,
                            var placed,
                            var load,
                            var partition,
                            long first,
                            _) ->
                    new KeyspaceLocation(
                            group,
                            keyspace,
                            placed.map(old ->
                                            Route.InGroup.placedOn(
                                                    engine, old.copies(), nodes, List.of()))
                                    .orElse(new Route.InGroup(engine, Members.NONE))
                                    .withLoad(load)
                                    .withPartition(partition)
                                    .withFirstRevision(first));
            case Route.OnRing(Ring old) -> on(old.restored(clusterId));
        };
    }

    /** The ring (replica set) of a quorum keyspace; empty for a consensus keyspace. */
    public Optional<Ring> ring() {
        return route instanceof Route.OnRing(Ring ring) ? Optional.of(ring) : Optional.empty();
    }

    /** The consensus engine of the keyspace's group; empty for a quorum keyspace. */
    public Optional<EngineKind> engine() {
        return route instanceof Route.InGroup group
                ? Optional.of(group.engine())
                : Optional.empty();
    }

    /** The replica set of a placed group; empty for a ring, and for a group on all members. */
    public Optional<ReplicaSet> placed() {
        return route instanceof Route.InGroup group ? group.placed() : Optional.empty();
    }

    /** The load that the keyspace's group begins with, if any. */
    public Optional<Route.InitialLoad> initialLoad() {
        return route instanceof Route.InGroup group ? group.load() : Optional.empty();
    }

    /** The revision at which the keyspace's group begins; 0 for a ring. */
    public long firstRevision() {
        return route instanceof Route.InGroup group ? group.firstRevision() : 0;
    }

    /** Which part of the keyspace lives here; empty if all of it does. */
    public Optional<Partition> partition() {
        return route instanceof Route.InGroup group ? group.partition() : Optional.empty();
    }

    /** How often the group has lost its data and begun again; 0 for a ring. */
    public int generation() {
        return route instanceof Route.InGroup group ? group.generation() : 0;
    }

    /** Whether this is a placed group that is recorded as lost. */
    public boolean isLost() {
        return placed().filter(ReplicaSet::isLost).isPresent();
    }

    /** Whether this is a partition of a keyspace whose deletion has begun. */
    public boolean isDeleting() {
        return partition().filter(Partition::isDeleting).isPresent();
    }

    /** The id under which a node takes part in this group or ring; empty if it does not. */
    public Optional<NodeId> replicaOn(NodeId node) {
        return placed().isPresent() ? placed().get().replicaOn(node) : Optional.of(node);
    }

    /**
     * Plans to move this keyspace's replicas off nodes that were demoted to learners, and returns
     * the new replica set. Empty if no replica is on a learner, or if none can be moved now.
     */
    public Optional<Ring.Target> move(Members cluster, Zones zones) {
        if (!(route instanceof Route.OnRing(Ring ring))
                || ring.target().isPresent()
                || cluster.isChanging()) return Optional.empty();
        if (ring.replicas().stream().noneMatch(cluster::staysLearner)) return Optional.empty();
        List<NodeId> replicas = new ArrayList<>(ring.replicas());
        replicas.retainAll(cluster.voters());
        List<NodeId> free = new ArrayList<>(cluster.voters());
        free.removeAll(ring.holders());
        List<NodeId> added = ring.placement(zones).add(ring.settings().copies(), replicas, free);
        replicas.addAll(added);
        return added.isEmpty() || ring.seats().size() + added.size() > Dot.SEATS_MAX
                ? Optional.empty()
                : Optional.of(new Ring.Target(ring.settings(), replicas));
    }

    /** Whether this is a quorum keyspace with no complete replica on any of the given nodes. */
    public boolean isLostWithAllBut(Collection<NodeId> left) {
        return route instanceof Route.OnRing(Ring ring)
                && Collections.disjoint(left, ring.at(Ring.Stage.FULL))
                && Collections.disjoint(left, ring.at(Ring.Stage.RECOVERING))
                && Collections.disjoint(left, ring.at(Ring.Stage.RETIRING));
    }

    /**
     * Whether a promotion or a recovery that keeps these nodes empties this quorum keyspace.
     *
     * @param keepsJoining whether a replica that is still catching up keeps its rows, as from
     *     cluster version 10 on. The keyspace then waits for the operator
     */
    public boolean isEmptiedWithAllBut(Collection<NodeId> left, boolean keepsJoining) {
        return isLostWithAllBut(left)
                && (!keepsJoining || Collections.disjoint(left, ring().orElseThrow().joining()));
    }

    /** This quorum keyspace with a new, empty replica set, after all its replicas were lost. */
    KeyspaceLocation emptied(GroupId number, Members members, Zones zones) {
        Ring empty = ring().orElseThrow().successor(members.epoch(), members.voters(), zones);
        return new KeyspaceLocation(number, keyspace, new Route.OnRing(empty));
    }

    KeyspaceLocation after(RingChange change, Function<Ring, List<NodeId>> hosts, Zones zones) {
        return ring().map(old -> on(old.after(change, hosts.apply(old), zones))).orElse(this);
    }

    KeyspaceLocation altered(Keyspace withLimits, Optional<Ring.Target> target) {
        return ring().map(old -> target.map(its -> RingAlteration.begin(old, its)).orElse(old))
                .map(next -> new KeyspaceLocation(group, withLimits, new Route.OnRing(next)))
                .orElse(this);
    }

    KeyspaceLocation on(ReplicaSet replicas) {
        return new KeyspaceLocation(group, keyspace, ((Route.InGroup) route).on(replicas));
    }

    KeyspaceLocation deleting() {
        return route instanceof Route.InGroup old
                ? new KeyspaceLocation(
                        group, keyspace, old.withPartition(partition().map(Partition::deleting)))
                : this;
    }

    private KeyspaceLocation on(Ring ring) {
        return new KeyspaceLocation(group, keyspace, new Route.OnRing(ring));
    }

    void write(RowWriter to) {
        route.write(to.varint(group.value()).varint(keyspace.id()).sized(keyspace.encode()));
    }

    static KeyspaceLocation read(RowReader from) {
        var group = new GroupId(from.intVarint());
        Keyspace keyspace = Keyspace.decode(from.intVarint(), from.sized());
        return new KeyspaceLocation(group, keyspace, Route.read(from));
    }
}
