package io.quorate.cli.doctor;

import io.quorate.client.Groups;
import io.quorate.v1.DirectoryFacts;
import io.quorate.v1.DirectoryReport;
import io.quorate.v1.LocationFacts;
import io.quorate.v1.MemberFacts;
import io.quorate.v1.StatusResponse;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The doctor's model of the cluster, built from the collected facts: its nodes, consensus groups
 * and rings (leaderless, Dynamo-style keyspaces).
 */
final class ClusterView {

    private static final String DEFAULT_SITE = "default";

    final Facts facts;
    final Census census;
    final StatusResponse status;
    final DirectoryFacts directory;
    final long epoch;

    /** All consensus groups, group 1 first. Empty if no node knows the membership. */
    final List<GroupState> groups = new ArrayList<>();

    final List<RingState> rings = new ArrayList<>();
    private final SortedMap<String, Node> nodes;

    ClusterView(Facts facts) {
        this.facts = facts;
        census = new Census(facts);
        status = census.reference().getStatus();
        epoch = Node.epochOf(census.reference());
        nodes = census.nodes();
        directory =
                Stream.concat(
                                Stream.of(census.reference()),
                                in(Node.State.UP).stream().map(Node::facts))
                        .filter(MemberFacts::hasDirectory)
                        .max(
                                Comparator.comparingLong(Node::epochOf)
                                        .thenComparingLong(
                                                member -> member.getDirectory().getVersion())
                                        .thenComparingLong(
                                                member -> member.getStatus().getAppliedIndex()))
                        .map(MemberFacts::getDirectory)
                        .orElse(DirectoryFacts.getDefaultInstance());
        if (status.getMembersCount() == 0) return;
        var first = new TreeSet<>(directory.getFirstKeyspacesList());
        first.add("default");
        groups.add(
                new GroupState(
                        this,
                        LocationFacts.newBuilder().setGroup(Groups.FIRST).build(),
                        List.copyOf(first)));
        for (LocationFacts location : directory.getLocationsList()) {
            if (location.hasRing()) rings.add(new RingState(this, location));
            else groups.add(new GroupState(this, location, List.of(location.getKeyspace())));
        }
    }

    GroupState first() {
        return groups.getFirst();
    }

    Collection<Node> nodes() {
        return nodes.values();
    }

    Optional<Node> node(String id) {
        return Optional.ofNullable(nodes.get(id));
    }

    /**
     * The {@code kvd --inspect} report of a damaged node. Empty unless the node is too damaged to
     * start.
     */
    Optional<DirectoryReport> reportOn(Node node) {
        return facts.inspected().stream()
                .filter(report ->
                        node.is(Node.State.DAMAGED) && PartialFacts.idOf(report).equals(node.id()))
                .findAny();
    }

    List<Node> where(Predicate<Node> holds) {
        return nodes.values().stream().filter(holds).toList();
    }

    List<Node> in(Node.State state) {
        return where(node -> node.is(state));
    }

    List<GroupState> groups(Predicate<GroupState> holds) {
        return groups.stream().filter(holds).toList();
    }

    List<RingState> rings(Predicate<RingState> holds) {
        return rings.stream().filter(holds).toList();
    }

    boolean isMember(String id) {
        return node(id).filter(Node::isMember).isPresent();
    }

    /**
     * Whether a node has answered the doctor and still takes part in replication.
     *
     * <p>A node that was removed from the cluster counts too, because it can still vote and
     * transfer its data. A removed node does not count in two cases:
     *
     * <ul>
     *   <li>It is fenced, which means that it serves only eventually consistent reads.
     *   <li>It has missed a disaster recovery or the promotion of a standby site.
     * </ul>
     */
    boolean takesPart(Node node) {
        return node.isUp()
                || (node.is(Node.State.REMOVED)
                        && node.facts().getFence().isEmpty()
                        && Node.epochOf(node.facts()) == epoch);
    }

    /** The ids of the removed members that still hold data needed by an unavailable keyspace. */
    List<String> neededFormerMembers() {
        return Stream.concat(
                        groups(GroupState::lacksMajority).stream()
                                .flatMap(group -> group.holders().stream()),
                        rings(RingState::waitsForLeavers).stream()
                                .flatMap(ring -> ring.leavers().stream()))
                .filter(id -> !isMember(id))
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Whether the leader will refuse membership changes because some group has no intact replica
     * left.
     */
    boolean refusesMemberChanges() {
        return !groups(group -> !group.location.getLost() && group.hasNoCopy()).isEmpty();
    }

    /** Whether a change of the cluster's membership is in progress. */
    boolean isChanging() {
        return nodes().stream()
                .anyMatch(node -> node.listing().getStanding() != node.listing().getNext());
    }

    /**
     * Whether the metadata group (group 1) has any log entries on the node with the newest member
     * list. Membership changes are stored in that log, so a node with an empty log knows only the
     * cluster's initial members.
     */
    boolean hasLog() {
        return !groups.isEmpty() && census.reference().getGroups(0).getLastIndex() > 0;
    }

    /**
     * Whether the cluster has been through a recovery from a lost majority, or a promotion of a
     * standby site.
     */
    boolean hasRecovered() {
        return census.reference().getGroups(0).getEpoch() > 0;
    }

    /** The site with the most voters. */
    String primarySite() {
        List<String> sites =
                where(Node::isVoter).stream().flatMap(node -> knownSite(node).stream()).toList();
        return sites.stream()
                .max(Comparator.comparingInt(site -> Collections.frequency(sites, site)))
                .orElse(DEFAULT_SITE);
    }

    String siteOf(Node node) {
        return knownSite(node).orElseGet(this::primarySite);
    }

    private Optional<String> knownSite(Node node) {
        return Optional.of(directory.getSitesOrDefault(node.id(), node.facts().getSite()))
                .filter(site -> !site.isEmpty());
    }

    List<Node> membersOf(String site) {
        return where(node -> node.isMember() && siteOf(node).equals(site));
    }

    /** The flag that puts a new node into a site; none for the default site. */
    static List<String> siteFlag(String site) {
        return site.equals(DEFAULT_SITE) ? List.of() : List.of("--site", site);
    }

    /**
     * The sorted names of the keyspaces that the given consensus groups and rings store. A ring is
     * the replica set of one quorum (leaderless) keyspace.
     */
    static List<String> keyspaces(Collection<GroupState> groups, Collection<RingState> rings) {
        return Stream.concat(
                        groups.stream().flatMap(group -> group.keyspaces.stream()),
                        rings.stream().map(RingState::keyspace))
                .distinct()
                .sorted()
                .toList();
    }

    static List<String> keyspaces(Collection<GroupState> groups) {
        return keyspaces(groups, List.of());
    }
}
