package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Sites;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.GroupReplica;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the parts of the {@link StandbyDriver} share: the node, and its consensus groups. */
final class StandbyContext {

    /** This node's replica of one group. {@code self} is its id there. */
    record Group(
            GroupId id,
            NodeId self,
            EngineView engine,
            KeyValueMachine state,
            GroupReplica replica,
            LagProbe lag) {

        /** The nodes of the voters before and after any membership change in progress. */
        Stream<NodeId> voters() {
            Members members = engine.members();
            return Stream.concat(members.voters().stream(), members.nextVoters().stream())
                    .map(NodeId::node);
        }
    }

    final StandbyConfig config;
    final NodeId self;
    final StandbyHost host;
    final SortedMap<GroupId, Group> groups = new TreeMap<>();

    StandbyContext(StandbyConfig config, StandbyHost host) {
        this.config = config;
        this.self = config.self();
        this.host = host;
    }

    /** The membership in force, and those of group 1's uncommitted entries. */
    Stream<Members> memberships() {
        return Stream.concat(
                Stream.of(members()),
                first().engine().tail().entries().stream()
                        .map(LogTail.Accepted::entry)
                        .filter(entry -> entry.kind() == Entry.Kind.MEMBERSHIP)
                        .map(Members::of));
    }

    boolean allGroups(Predicate<Group> holds) {
        return groups.values().stream().allMatch(holds);
    }

    boolean allPlaced(BiPredicate<GroupId, ReplicaSet> holds) {
        return host.directory().replicaSets().entrySet().stream()
                .allMatch(its -> holds.test(its.getKey(), its.getValue()));
    }

    Group first() {
        return groups.get(GroupId.FIRST);
    }

    /** The cluster's members, from the latest membership in group 1's log, even if uncommitted. */
    Members members() {
        return first().engine.members();
    }

    Sites sites() {
        return host.directory().sites();
    }

    /** All consensus groups: group 1, and those that the keyspace directory lists. */
    static List<GroupId> groupsOf(Directory directory) {
        return directory.consensusGroups();
    }

    /** The nodes of a site that hold a group, without one that a move is filling. */
    SortedSet<NodeId> holders(String site, GroupId group) {
        SortedSet<NodeId> nodes = sites().members(site);
        host.directory()
                .replicasOf(group)
                .ifPresent(set -> nodes.retainAll(NodeId.nodesOf(set.replicas())));
        return nodes;
    }

    /** The site that a node has announced, or else the one recorded for it. */
    Optional<String> siteOf(NodeId node) {
        if (node.equals(self)) return Optional.of(config.site());
        return Optional.ofNullable(host.announcedSites().get(node))
                .or(() -> Optional.ofNullable(sites().byNode().get(node)));
    }

    boolean isIn(String site, NodeId node) {
        return siteOf(node).equals(Optional.of(site));
    }

    /** The nodes outside a site that vote in any group. */
    SortedSet<NodeId> votersOutside(String site) {
        var voters = new TreeSet<NodeId>();
        groups.values().forEach(group -> group.voters().forEach(voters::add));
        host.directory()
                .replicaSets()
                .forEach((group, set) -> voters.addAll(host.reports().voters(group, set)));
        voters.removeIf(voter -> sites().of(voter).equals(site) || isIn(site, voter));
        return voters;
    }

    /** An error message if no site has this name; otherwise empty. */
    Optional<String> whyNoSite(String site) {
        SortedSet<String> names = sites().names();

        if (names.contains(site)) return Optional.empty();
        if (names.isEmpty())
            return Optional.of("the cluster has no sites: start its members with --site");
        String all = String.join(", ", names);
        return Optional.of("no member is in site '" + site + "'; the sites are " + all);
    }

    void send(NodeId to, StandbyMessage message) {
        host.send(GroupId.FIRST, to, message);
    }
}
