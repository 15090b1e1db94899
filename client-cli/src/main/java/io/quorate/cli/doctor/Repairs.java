package io.quorate.cli.doctor;

import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.LocationFacts;
import io.quorate.v1.OpenTransaction;
import io.quorate.v1.PlacedGroup;
import io.quorate.v1.PlacementStatusResponse;
import io.quorate.v1.Role;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the problems that the cluster resolves by itself, such as elections, repairs and replica
 * moves, and reports those that are stuck.
 */
final class Repairs {

    private static final Duration MOVE_AGE_MAX = Duration.ofMinutes(30);
    private static final Duration TRANSACTION_AGE_MAX = Duration.ofSeconds(30);

    private final ClusterView cluster;
    private final List<Finding> findings = new ArrayList<>();

    private Repairs(ClusterView cluster) {
        this.cluster = cluster;
    }

    static List<Finding> of(ClusterView cluster) {
        var repairs = new Repairs(cluster);
        repairs.addLeaderless();
        repairs.addDamaged();
        repairs.addBehind();
        repairs.addMemberChange();
        repairs.addCopies();
        repairs.addStuckMoves();
        repairs.addStuckTransactions();
        repairs.addStandbyTimeout();
        return repairs.findings;
    }

    /**
     * The status of replica placement for a consensus group or leaderless keyspace, as reported by
     * the leader of the cluster's metadata group (group 1).
     */
    static Optional<PlacedGroup> placed(ClusterView cluster, int group) {
        return allPlaced(cluster).filter(placedGroup -> placedGroup.getNumber() == group).findAny();
    }

    /**
     * Whether the leader of the metadata group (group 1) would refuse to move a replica to {@code
     * node}. That leader plans all replica moves, and refuses while it believes that the node is
     * down or has a full disk.
     */
    static boolean leaderRefusesAsTarget(ClusterView cluster, Node node) {
        return placementAtLeader(cluster).stream()
                .flatMap(placement -> placement.getMembersList().stream())
                .filter(member -> member.getId().equals(node.id()))
                .anyMatch(member -> !member.getUp() || member.getDiskPercent() == 100);
    }

    private static Optional<PlacementStatusResponse> placementAtLeader(ClusterView cluster) {
        return cluster.first()
                .leader()
                .flatMap(cluster::node)
                .map(node -> node.facts().getPlacement());
    }

    private static Stream<PlacedGroup> allPlaced(ClusterView cluster) {
        return placementAtLeader(cluster).stream()
                .flatMap(response ->
                        Stream.concat(
                                response.getGroupsList().stream(),
                                response.getRingsList().stream()));
    }

    private void addWaiting(
            Finding.Kind kind,
            String cause,
            String cost,
            List<String> members,
            List<String> keyspaces,
            String summary) {
        findings.add(
                new Finding(kind, cause, cost, members, keyspaces, List.of(Step.waiting(summary))));
    }

    private List<GroupState> working() {
        return cluster.groups(group -> !group.hasNoCopy() && !group.lacksMajority());
    }

    private void addLeaderless() {
        List<String> keyspaces =
                ClusterView.keyspaces(
                        working().stream().filter(group -> group.leader().isEmpty()).toList());
        if (keyspaces.isEmpty()) return;
        List<Node> unconfirmed =
                cluster.where(node -> node.isUp() && node.facts().getUnconfirmed());
        String waits =
                unconfirmed.isEmpty()
                        ? ""
                        : " The new data directories of "
                                + Node.names(unconfirmed)
                                + " may still wait to be accepted.";
        addWaiting(
                Finding.Kind.NO_LEADER,
                "Enough voters are up, but no leader is elected yet." + waits,
                "No writes and no linearizable reads work in " + Words.keyspaces(keyspaces) + ".",
                List.of(),
                keyspaces,
                "Wait for the election.");
    }

    private static List<String> members(
            List<GroupState> groups, Function<GroupState, List<String>> of) {
        return groups.stream()
                .flatMap(group -> of.apply(group).stream())
                .distinct()
                .sorted()
                .toList();
    }

    private void addDamaged() {
        Function<GroupState, List<String>> damaged =
                group ->
                        group
                                .where(replica ->
                                        replica.getCorrupt()
                                                || replica.getGroup().getRole() == Role.MENDING)
                                .stream()
                                .filter(cluster::isMember)
                                .toList();
        List<GroupState> groups =
                working().stream().filter(group -> !damaged.apply(group).isEmpty()).toList();
        if (groups.isEmpty()) return;
        List<String> members = members(groups, damaged);
        List<String> keyspaces = ClusterView.keyspaces(groups);
        addWaiting(
                Finding.Kind.DAMAGED_REPLICA,
                "The data of "
                        + Words.keyspaces(keyspaces)
                        + " is damaged on "
                        + String.join(", ", members)
                        + ".",
                "Nothing is lost, but these replicas do not count until they are repaired.",
                members,
                keyspaces,
                "Wait while the other members repair them. Check those disks.");
    }

    private List<String> behind(GroupState group) {
        Predicate<GroupReplicaFacts> lags =
                replica -> !replica.getCorrupt() && group.isBehind(replica);
        return cluster.where(Node::replicates).stream()
                .filter(node -> node.replica(group.number()).stream().allMatch(lags))
                .map(Node::id)
                .filter(group.holders()::contains)
                .toList();
    }

    private List<String> joining(RingState ring) {
        return ring.replicas().stream()
                .filter(id ->
                        !ring.serving().contains(id)
                                && cluster.node(id).filter(Node::isUp).isPresent())
                .toList();
    }

    private void addBehind() {
        List<GroupState> groups =
                working().stream()
                        .filter(group -> group.leader().isPresent() && !behind(group).isEmpty())
                        .toList();
        List<RingState> rings =
                cluster.rings(ring ->
                        !joining(ring).isEmpty()
                                && !ring.awaitsRecovery()
                                && !ring.waitsForLeavers());
        if (groups.isEmpty() && rings.isEmpty()) return;
        var members = new TreeSet<>(members(groups, this::behind));
        rings.forEach(ring -> members.addAll(joining(ring)));
        List<String> keyspaces = ClusterView.keyspaces(groups, rings);
        addWaiting(
                Finding.Kind.CATCHING_UP,
                "Replicas of "
                        + Words.keyspaces(keyspaces)
                        + " are catching up on "
                        + String.join(", ", members)
                        + ".",
                "They do not count as copies yet.",
                List.copyOf(members),
                keyspaces,
                "Wait until they have caught up.");
    }

    private void addMemberChange() {
        List<Node> changing =
                cluster.where(node -> node.listing().getStanding() != node.listing().getNext());
        List<GroupState> groups =
                working().stream().filter(group -> !group.whyBehind().isEmpty()).toList();
        if (changing.isEmpty() && groups.isEmpty()) return;
        String cause =
                changing.isEmpty()
                        ? "Group "
                                + groups.getFirst().number()
                                + " has not followed the last change of the members: it "
                                + groups.getFirst().whyBehind()
                                + "."
                        : "A change of the members is under way, for " + Node.names(changing) + ".";
        addWaiting(
                Finding.Kind.MEMBER_CHANGE,
                cause,
                "Until it is complete, removed members may still be needed.",
                Node.ids(changing),
                ClusterView.keyspaces(groups),
                "Wait until the change is complete.");
    }

    private boolean lacksCopies(LocationFacts location) {
        long present =
                location.getReplicasList().stream()
                        .filter(id ->
                                cluster.isMember(id) && !location.getLearnersList().contains(id))
                        .count();
        return present < location.getCopies()
                || !location.getReplicasList().stream().allMatch(cluster::isMember)
                || location.getRing().getLeavingCount() > 0;
    }

    private void addCopies() {
        List<GroupState> groups =
                working().stream().filter(group -> lacksCopies(group.location)).toList();
        List<RingState> rings =
                cluster.rings(ring ->
                        lacksCopies(ring.location())
                                && !ring.awaitsRecovery()
                                && !ring.waitsForLeavers());
        if (groups.isEmpty() && rings.isEmpty()) return;
        List<String> keyspaces = ClusterView.keyspaces(groups, rings);
        Optional<String> obstacle =
                allPlaced(cluster)
                        .filter(group ->
                                group.hasObstacle() && keyspaces.contains(group.getKeyspace()))
                        .map(group -> group.getObstacle().getWhy())
                        .findFirst();
        var commands = new Commands(cluster);
        List<Step> steps = new ArrayList<>();
        if (!groups.isEmpty()
                && cluster.nodes().stream()
                        .anyMatch(node -> node.facts().getPlacement().getPaused()))
            steps.add(
                    Step.of(
                            Step.Kind.RESUME_PLANNER,
                            "Let the planner go on, which is paused.",
                            List.of(commands.kvctl("placement", "resume"))));
        else steps.add(Step.waiting("Wait while the cluster makes the replicas."));
        if (obstacle.isPresent())
            steps.add(commands.addMembers(cluster.primarySite(), 1, "--learner"));
        findings.add(
                new Finding(
                        Finding.Kind.TOO_FEW_COPIES,
                        "Replicas are missing in "
                                + Words.keyspaces(keyspaces)
                                + obstacle.map(why -> ", and " + why).orElse("")
                                + ".",
                        "These keyspaces survive fewer failures.",
                        List.of(),
                        keyspaces,
                        steps));
    }

    private void addStuckMoves() {
        allPlaced(cluster)
                .filter(group -> group.getMove().getAgeMs() > MOVE_AGE_MAX.toMillis())
                .forEach(this::addStuckMove);
    }

    private void addStuckMove(PlacedGroup group) {
        var move = group.getMove();
        List<Step> steps = new ArrayList<>();
        steps.add(Step.waiting("Wait, if 'kvctl placement' shows that the copy grows."));
        boolean isOfRing =
                !cluster.rings(ring -> ring.location().getGroup() == group.getNumber()).isEmpty();
        Action cancel =
                new Commands(cluster)
                        .kvctl("group", "move", Integer.toString(group.getNumber()), "--cancel");
        if (!isOfRing && !move.getCancelled() && !move.getTo().isEmpty())
            steps.add(Step.of(Step.Kind.CANCEL_MOVE, "Call off the move.", List.of(cancel)));
        long minutes = Duration.ofMillis(move.getAgeMs()).toMinutes();
        findings.add(
                new Finding(
                        Finding.Kind.STUCK_MOVE,
                        "A move in '%s' has lasted %s minutes, and is at the stage '%s'."
                                .formatted(group.getKeyspace(), minutes, move.getStage()),
                        "The group gets no other move meanwhile, not even a repair.",
                        Stream.of(move.getFrom(), move.getTo())
                                .filter(id -> !id.isEmpty())
                                .toList(),
                        List.of(group.getKeyspace()),
                        steps));
    }

    private void addStuckTransactions() {
        Set<Integer> involved = new TreeSet<>();
        Set<Integer> waitedFor = new TreeSet<>();
        for (Node node : cluster.in(Node.State.UP)) {
            for (OpenTransaction open : node.facts().getTransactionsList()) {
                if (open.getAgeMs() <= TRANSACTION_AGE_MAX.toMillis()) continue;
                involved.addAll(open.getGroupsList());
                waitedFor.addAll(open.getWaitsForList());
            }
        }
        if (involved.isEmpty()) return;
        List<String> awaited = keyspacesOf(waitedFor);
        addWaiting(
                Finding.Kind.STUCK_TRANSACTION,
                "Transactions across groups have been open for over "
                        + TRANSACTION_AGE_MAX.toSeconds()
                        + " seconds"
                        + (awaited.isEmpty()
                                ? "."
                                : ", and wait for " + Words.keyspaces(awaited) + "."),
                "Their keys stay locked.",
                List.of(),
                keyspacesOf(involved),
                "They end by themselves once all their groups take writes. 'kvctl"
                        + " transactions list' shows them.");
    }

    private List<String> keyspacesOf(Set<Integer> groups) {
        return ClusterView.keyspaces(cluster.groups(group -> groups.contains(group.number())));
    }

    private void addStandbyTimeout() {
        List<Node> fenced =
                cluster.where(node ->
                        node.isUp()
                                && !node.facts().getFrozen()
                                && !node.facts().getFence().isEmpty());
        if (fenced.isEmpty()) return;
        addWaiting(
                Finding.Kind.STANDBY_TIMEOUT,
                fenced.getFirst().id() + " " + fenced.getFirst().facts().getFence() + ".",
                "Only eventual reads work on " + Node.names(fenced) + ".",
                Node.ids(fenced),
                List.of(),
                "Wait until a majority of each site has answered.");
    }
}
