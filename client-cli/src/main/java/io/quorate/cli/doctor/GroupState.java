package io.quorate.cli.doctor;

import io.quorate.cli.status.ClusterHealth;
import io.quorate.client.Groups;
import io.quorate.v1.Group;
import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.LocationFacts;
import io.quorate.v1.Role;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One consensus group, as its replicas describe it. */
final class GroupState {

    final LocationFacts location;
    final List<String> keyspaces;
    private final ClusterView cluster;

    /**
     * The group's replicas on the nodes that answered and still take part in replication, by node
     * id.
     */
    private final SortedMap<String, GroupReplicaFacts> replicas = new TreeMap<>();

    /** The group's membership according to the replica with the most up-to-date log. */
    private final Group latest;

    GroupState(ClusterView cluster, LocationFacts location, List<String> keyspaces) {
        this.cluster = cluster;
        this.location = location;
        this.keyspaces = keyspaces;
        for (Node node : cluster.where(cluster::takesPart)) {
            if (!location.getLost())
                node.replica(number()).ifPresent(replica -> replicas.put(node.id(), replica));
        }
        latest =
                replicas.values().stream()
                        .filter(replica -> replica.getGroup().getVotersCount() > 0)
                        .max(Census.BY_LOG)
                        .map(GroupReplicaFacts::getGroup)
                        .orElseGet(this::plannedMembership);
    }

    private Group plannedMembership() {
        List<String> voters =
                new ArrayList<>(
                        isPlaced()
                                ? location.getReplicasList()
                                : Node.ids(cluster.where(Node::isVoter)));
        voters.removeAll(location.getLearnersList());
        return Group.newBuilder().addAllVoters(voters).build();
    }

    int number() {
        return location.getGroup();
    }

    boolean isFirst() {
        return number() == Groups.FIRST;
    }

    /**
     * The index, from 0, of the keyspace partition that this group holds; empty if the keyspace is
     * not partitioned.
     */
    Optional<String> partition() {
        if (!location.getPartition()) return Optional.empty();
        int index = cluster.groups(group -> group.keyspaces.equals(keyspaces)).indexOf(this);
        return Optional.of(Integer.toString(index));
    }

    boolean isPlaced() {
        return location.getCopies() > 0;
    }

    Map<String, GroupReplicaFacts> replicas() {
        return replicas;
    }

    List<String> where(Predicate<GroupReplicaFacts> holds) {
        return replicas.keySet().stream().filter(id -> holds.test(replicas.get(id))).toList();
    }

    /** The group's voters. During joint consensus, both the old and the new voters. */
    List<String> voters() {
        return voterSets().flatMap(List::stream).distinct().toList();
    }

    private Stream<List<String>> voterSets() {
        return Stream.<List<String>>of(latest.getVotersList(), latest.getJointVotersList())
                .filter(set -> !set.isEmpty());
    }

    /**
     * The ids of the nodes that should have a replica of this group, plus any other nodes that are
     * still voters in the group.
     */
    List<String> holders() {
        List<String> planned =
                isPlaced() ? location.getReplicasList() : Node.ids(cluster.where(Node::isMember));
        return Stream.concat(planned.stream(), voters().stream()).distinct().sorted().toList();
    }

    /** Why this group has not yet adopted the cluster's latest membership; empty if it has. */
    String whyBehind() {
        return latest.getWhyBehind();
    }

    Optional<String> leader() {
        return where(replica -> replica.getGroup().getRole() == Role.LEADER).stream()
                .max(Comparator.comparingLong(id -> replicas.get(id).getGroup().getTerm()))
                .or(() ->
                        replicas.values().stream()
                                .map(replica -> replica.getGroup().getLeader())
                                .filter(this::runsUnseen)
                                .findAny());
    }

    /**
     * Whether a member is running but has not reported its replica of this group, because it is
     * unreachable or runs an older release.
     */
    private boolean runsUnseen(String id) {
        return !replicas.containsKey(id)
                && cluster.node(id)
                        .filter(node ->
                                node.is(Node.State.OLDER_RELEASE)
                                        || node.is(Node.State.UNREACHABLE))
                        .isPresent();
    }

    private int writeQuorum(List<String> voters) {
        int majority = voters.size() / 2 + 1;
        boolean isFlexible = latest.getWriteQuorum() > 0 && latest.getJointVotersCount() == 0;
        return isFlexible ? Math.min(majority, latest.getWriteQuorum()) : majority;
    }

    /**
     * Whether the voters that match {@code counts} form a write quorum, and so could have
     * acknowledged a write without the others.
     */
    boolean hasWriteQuorum(Predicate<String> counts) {
        return voterSets().anyMatch(set -> set.stream().filter(counts).count() >= writeQuorum(set));
    }

    /**
     * Whether no election can start because none of the running voters knows that it belongs to the
     * group. This happens if all those voters were added after the group was created, and have not
     * received its log yet.
     */
    boolean hasOnlyOutsiders() {
        List<String> running = voters().stream().filter(this::canVote).toList();
        return !running.isEmpty()
                && where(replica -> replica.getLastIndex() > 0 || replica.getCorrupt()).isEmpty()
                && where(replica -> replica.getGroup().getRole() == Role.OUTSIDER)
                        .containsAll(running);
    }

    private boolean canElect() {
        return !hasOnlyOutsiders()
                && voterSets()
                        .allMatch(set ->
                                set.stream().filter(this::canVote).count()
                                        >= Math.max(set.size() / 2, set.size() - writeQuorum(set))
                                                + 1);
    }

    boolean canVote(String id) {
        if (runsUnseen(id)) return true;
        if (cluster.node(id)
                .filter(node -> cluster.takesPart(node) && !node.facts().getFrozen())
                .isEmpty()) return false;
        GroupReplicaFacts replica = replicas.get(id);
        // Two kinds of member count as able to vote, although they cannot vote just yet:
        // 1. A member that is about to create its replica of a new group.
        // 2. A member whose database failed to open, if a voter with intact data can repair it.
        return replica == null
                || (replica.getGroup().getRole() != Role.MENDING
                        && (!replica.getUnopened() || hasIntactVoter()));
    }

    /**
     * Whether the group has too few voters left to work: it cannot elect a leader, and has no
     * current leader that can still commit writes.
     */
    boolean lacksMajority() {
        boolean goesOn =
                leader().isPresent()
                        && latest.getJointVotersCount() == 0
                        && hasWriteQuorum(id -> replicas.containsKey(id) || runsUnseen(id));
        return !location.getLost() && !canElect() && !goesOn;
    }

    /**
     * Whether the group has too few intact voters for a write quorum, but will have enough after an
     * intact voter has repaired the corrupt replicas.
     */
    boolean needsRepairForMajority() {
        List<String> damaged = where(GroupReplicaFacts::getCorrupt);
        return !damaged.isEmpty()
                && !lacksMajority()
                && hasIntactVoter()
                && !isDivided()
                && !hasWriteQuorum(id -> canVote(id) && !damaged.contains(id));
    }

    /**
     * Whether the group has no usable replica: no running node has an undamaged replica or is about
     * to open one.
     */
    boolean hasNoCopy() {
        if (location.getLost()) return true;
        if (holders().stream().anyMatch(this::runsUnseen)) return false;
        // Check all replicas, not only those of holders(). When a replica is being moved, the
        // destination node can have the data before holders() lists that node.
        if (!where(replica -> !replica.getCorrupt() && replica.getLastIndex() > 0).isEmpty())
            return false;
        return !where(GroupReplicaFacts::getCorrupt).isEmpty()
                || holders().stream()
                        .noneMatch(id -> cluster.node(id).filter(cluster::takesPart).isPresent());
    }

    /**
     * The nodes that were removed from the cluster but still have an intact replica of this group,
     * most up-to-date log first. The group's keys can be rescued from these nodes. Empty if a
     * current member still has the data.
     */
    List<Node> formerHolders() {
        if (isFirst() || !hasNoCopy() || location.getDeleting()) return List.of();
        return servedBy(
                cluster.in(Node.State.REMOVED).stream()
                        .filter(node -> node.facts().getRemoved())
                        .toList());
    }

    /** The given nodes that can serve this group's keys, most up-to-date log first. */
    List<Node> servedBy(List<Node> nodes) {
        return nodes.stream()
                .filter(node -> hasIntact(node, Groups.FIRST) && hasIntact(node, number()))
                .sorted(
                        Comparator.comparing(
                                node -> node.replica(number()).orElseThrow(),
                                Census.BY_LOG.reversed()))
                .toList();
    }

    private static boolean hasIntact(Node node, int group) {
        return node.replica(group)
                .filter(replica ->
                        !replica.getCorrupt() && replica.getGroup().getAppliedIndex() > 0)
                .isPresent();
    }

    boolean sharesTransactionsWith(GroupState other) {
        return !where(replica -> replica.getTransactionPartnersList().contains(other.number()))
                .isEmpty();
    }

    /**
     * Whether a replica lags behind the leader by more than in-flight writes can explain. Also true
     * if the replica knows no leader, or does not know yet that it belongs to the group.
     */
    boolean isBehind(GroupReplicaFacts replica) {
        Group own = replica.getGroup();
        long revision =
                leader().map(replicas()::get)
                        .map(facts -> facts.getGroup().getRevision())
                        .orElse(0L);
        return replica.getBehind()
                || own.getLeader().isEmpty()
                || own.getRole() == Role.OUTSIDER
                || revision - own.getRevision() > ClusterHealth.LAG_REVISIONS_MAX;
    }

    /**
     * Whether the replicas have diverged so far that no majority of them has the same data. Trusts
     * only the member that has applied the most log entries, because a lagging or removed replica
     * might still report a divergence that has since been resolved.
     */
    boolean isDivided() {
        return where(replica -> !replica.getCorrupt()).stream()
                .filter(cluster::isMember)
                .map(replicas::get)
                .max(Comparator.comparingLong(replica -> replica.getGroup().getAppliedIndex()))
                .filter(GroupReplicaFacts::getDivided)
                .isPresent();
    }

    /**
     * Whether some voter has an intact replica, from which a broken replica (one whose database
     * failed to open) can be repaired. The broken replica requests a snapshot only from a node that
     * contacts it. While the group has no leader, only voters make contact, to ask for votes. So an
     * intact non-voter is not enough.
     */
    private boolean hasIntactVoter() {
        return !hasNoCopy()
                && !Collections.disjoint(voters(), where(replica -> !replica.getCorrupt()));
    }

    List<Loss> losses(Loss.Extent extent, long changes) {
        return keyspaces.stream()
                .map(name -> new Loss(name, extent, changes, location.getPartition()))
                .toList();
    }
}
