package io.quorate.simulation.model;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.PlacementSettings;
import io.quorate.core.placement.Sites;
import io.quorate.core.placement.Zones;
import io.quorate.simulation.world.RestoreGap;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The reference model of the directory: the locations of the keyspaces in every version. */
public final class DirectoryModel {

    private final List<KeyspaceLocation> ever = new ArrayList<>();
    private final List<List<KeyspaceLocation>> editions = new ArrayList<>(List.of(List.of()));

    private int lastGroup = 1;
    private Members members = Members.NONE;
    private Sites sites = Sites.NONE;
    private final NavigableMap<Long, Zones> zones = new TreeMap<>(Map.of(0L, Zones.NONE));
    private PlacementSettings placement = PlacementSettings.NONE;
    private PlacementListener listener = (_, _, _) -> {};

    /** Is told of each change of placement that the log applies, also of one without effect. */
    public interface PlacementListener {
        void changed(PlacementChange change, Directory before, Directory after);
    }

    public void onPlacementChange(PlacementListener check) {
        listener = check;
    }

    public Directory current() {
        return new Directory(
                editions.size() - 1,
                new GroupId(lastGroup),
                now(),
                zones.lastEntry().getValue(),
                sites,
                placement);
    }

    void zonesAre(Zones next) {
        if (next.equals(zones.lastEntry().getValue())) return;
        zones.put((long) editions.size(), next);
        editions.add(now());
    }

    /** The rules of placement are those of production. The listener judges what comes of them. */
    void changed(PlacementChange change) {
        Directory before = current();
        Directory after = PlacementRules.apply(change, before, members);
        placement = after.placement();
        while (editions.size() <= after.version()) editions.add(after.locations());
        listener.changed(change, before, after);
    }

    /** All homes that this cluster has made or restored, ascending by group. */
    public List<KeyspaceLocation> ever() {
        return ever;
    }

    public List<KeyspaceLocation> now() {
        return editions.getLast();
    }

    void made(Keyspace keyspace, Route route) {
        ever.add(new KeyspaceLocation(new GroupId(++lastGroup), keyspace, route));
        List<KeyspaceLocation> next = new ArrayList<>(now());
        next.add(ever.getLast());
        editions.add(next);
    }

    void deleted(int keyspace) {
        List<KeyspaceLocation> next = new ArrayList<>(now());
        if (next.removeIf(home -> home.keyspace().id() == keyspace)) editions.add(next);
    }

    /** Goes on from an edition of another cluster, without that cluster's members. */
    public void restore(DirectoryModel old, long version, long clusterId, Members first) {
        editions.clear();
        editions.addAll(old.editions.subList(0, Math.toIntExact(version) + 1));
        List<KeyspaceLocation> saved = now();
        ever.clear();
        placement = PlacementSettings.NONE;
        if (version == 0) return;
        zones.putAll(old.zones.headMap(version, true));
        Directory spread = current().restored(clusterId, first);
        for (KeyspaceLocation home : saved) {
            Route route =
                    switch (home.route()) {
                        case Route.InGroup group when group.placed().isPresent() ->
                                spread.find(home.group()).orElseThrow().route();
                        case Route.InGroup group -> new Route.InGroup(group.engine(), Members.NONE);
                        case Route.OnRing(Ring ring) -> new Route.OnRing(ring.restored(clusterId));
                    };
            ever.add(new KeyspaceLocation(home.group(), home.keyspace(), route));
        }
        editions.add(List.copyOf(ever));
        lastGroup += RestoreGap.GROUPS;
    }

    /** The last membership that the log has applied; none before the first. */
    public Members members() {
        return members;
    }

    void membersAre(Members applied) {
        members = applied;
    }

    /** The rules of one ring are those of production. Its oracle judges what comes of them. */
    void changed(Command.ChangeRing change) {
        List<KeyspaceLocation> next = current().after(change, members).locations();
        if (!next.equals(now())) editions.add(next);
    }

    void altered(Keyspace keyspace, Optional<Ring.Target> target) {
        List<KeyspaceLocation> next = current().altered(keyspace, target).locations();
        if (!next.equals(now())) editions.add(next);
    }

    public Sites sites() {
        return sites;
    }

    /** The majorities of a site before and after a change must meet. */
    void sitesAre(Sites next) {
        if (next.version() != sites.version() + 1) return;
        for (String site : sites.names()) {
            var changed = new TreeSet<>(sites.members(site));
            changed.addAll(next.members(site));
            changed.removeIf(node -> sites.of(node).equals(next.of(node)));
            InvariantViolation.require(
                    changed.size() <= 1, "%s change at once in %s", changed, site);
        }
        sites = next;
        editions.add(now());
    }

    public void requireMatchesModel(NodeId node, Directory shown) {
        int version = Math.toIntExact(shown.version());
        InvariantViolation.require(
                version < editions.size() && editions.get(version).equals(shown.locations()),
                "%s has %s, and the editions are %s",
                node,
                shown,
                editions);
    }
}
