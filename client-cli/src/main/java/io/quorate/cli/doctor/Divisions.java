package io.quorate.cli.doctor;

import com.google.protobuf.ByteString;

import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.PlacedGroup;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the groups whose replicas have diverged so that no majority agrees on the state, and
 * advises the next step to resolve the divergence.
 */
record Divisions(ClusterView cluster, GroupState group) {

    static List<Finding> of(ClusterView cluster) {
        return cluster.groups(GroupState::isDivided).stream()
                .map(group -> new Divisions(cluster, group).finding())
                .toList();
    }

    private Finding finding() {
        List<List<String>> states = states();
        Optional<String> chosen =
                group.replicas().values().stream()
                        .max(
                                Comparator.comparingLong(
                                        replica -> replica.getGroup().getAppliedIndex()))
                        .map(GroupReplicaFacts::getChosenMember)
                        .filter(id -> states.stream().anyMatch(holders -> holders.contains(id)));
        List<Step> steps;
        // The divergence ends once a majority of voters agree on a state, even if that is not the
        // state that the operator chose.
        if (states.stream().anyMatch(this::isMajority))
            steps = List.of(Step.waiting("Most voters agree now. Wait until they compare again."));
        else if (chosen.isPresent()) steps = List.of(spread(chosen.get(), states));
        else steps = states.stream().map(this::choose).toList();
        if (!steps.isEmpty() && group.holders().stream().anyMatch(this::isCatchingUp)) {
            steps = new ArrayList<>(steps);
            steps.addFirst(
                    Step.waiting(
                            "Wait until all replicas have applied the same entries. If one stays"
                                    + " behind, take the next way."));
        }
        String sides =
                states.stream()
                        .map(holders -> String.join(", ", holders))
                        .collect(Collectors.joining(" against "));
        return new Finding(
                Finding.Kind.DIVISION,
                "The replicas of group "
                        + group.number()
                        + " differ, and no majority agrees: "
                        + sides
                        + ".",
                "No writes work in " + Words.keyspaces(group.keyspaces) + ".",
                List.copyOf(group.replicas().keySet()),
                group.keyspaces,
                steps.isEmpty() ? List.of(Restores.ofCluster(cluster)) : steps);
    }

    /**
     * For each distinct state hash, the ids of the members whose replica has that hash. The longest
     * list comes first. Ignores corrupt and empty replicas, and any hash that no voter has.
     */
    private List<List<String>> states() {
        Map<ByteString, List<String>> byDigest = new LinkedHashMap<>();
        for (String id :
                group.where(replica ->
                        !replica.getCorrupt() && replica.getGroup().getAppliedIndex() > 0)) {
            if (cluster.isMember(id))
                byDigest.computeIfAbsent(
                                group.replicas().get(id).getDigest(), _ -> new ArrayList<>())
                        .add(id);
        }
        String leader = group.leader().orElse("");
        return byDigest.values().stream()
                .filter(ids -> !Collections.disjoint(ids, group.voters()))
                .sorted(
                        Comparator.comparingInt((List<String> ids) -> -ids.size())
                                .thenComparing(ids -> !ids.contains(leader)))
                .toList();
    }

    /**
     * Whether a member's replica is behind, and can catch up from the leader's log. The group's
     * replicas have diverged, but a lagging replica may match another one once it has caught up.
     *
     * <p>False for a replica that needs a snapshot to catch up. The leader sends no snapshots until
     * the operator has chosen which of the diverged states to keep.
     */
    private boolean isCatchingUp(String id) {
        Optional<GroupReplicaFacts> leader = group.leader().map(group.replicas()::get);
        // A member that has not opened its replica yet begins with an empty log.
        GroupReplicaFacts replica =
                group.replicas().getOrDefault(id, GroupReplicaFacts.getDefaultInstance());
        boolean replicates = cluster.node(id).filter(Node::replicates).isPresent();
        if (leader.isEmpty() || !replicates || replica.getCorrupt()) return false;
        long applied = replica.getGroup().getAppliedIndex();
        // If the replica's last entry has the same term as the leader's last entry, its whole log
        // matches the leader's log. Otherwise only its applied entries are known to match.
        long matching =
                replica.getLastTerm() == leader.get().getLastTerm()
                        ? replica.getLastIndex()
                        : applied;
        return applied < leader.get().getGroup().getAppliedIndex()
                && matching + 1 >= leader.get().getFirstIndex();
    }

    private boolean isMajority(List<String> ids) {
        return 2 * ids.stream().filter(group.voters()::contains).count() > group.voters().size();
    }

    private Step choose(List<String> holders) {
        String id =
                group.leader()
                        .filter(holders::contains)
                        .orElseGet(() ->
                                holders.stream()
                                        .filter(group.voters()::contains)
                                        .findFirst()
                                        .orElseThrow());
        var commands = new Commands(cluster);
        Action choice =
                group.isFirst()
                        ? commands.kvctl("transfer-leader", id)
                        : commands.kvctl(
                                "group", "transfer-leader", Integer.toString(group.number()), id);
        return Step.of(
                        Step.Kind.CHOOSE_STATE,
                        "Keep the state of "
                                + id
                                + ". The doctor cannot tell which is right: compare your keys"
                                + " there with --consistency eventual.",
                        List.of(choice))
                .losing(group.losses(Loss.Extent.UNREPLICATED, 0));
    }

    /**
     * Advises the next step after the operator has decided to keep the state of member {@code
     * chosen}. The goal is to copy that state to a majority of the voters.
     */
    private Step spread(String chosen, List<List<String>> states) {
        List<String> agreeing =
                states.stream().filter(holders -> holders.contains(chosen)).findAny().orElseThrow();
        List<String> differing =
                group.voters().stream().filter(id -> !agreeing.contains(id)).toList();
        boolean isUnderWay =
                cluster.isChanging()
                        || !group.whyBehind().isEmpty()
                        || Repairs.placed(cluster, group.number())
                                .filter(PlacedGroup::hasMove)
                                .isPresent()
                        || !cluster.where(node -> node.isMember() && node.isLost()).isEmpty()
                        || !differing.stream().allMatch(cluster::isMember);
        if (isUnderWay)
            return Step.waiting(
                    "The state of " + chosen + " is chosen. Wait until most voters have it.");
        var commands = new Commands(cluster);
        Node old = cluster.node(differing.getFirst()).orElseThrow();
        String site = cluster.siteOf(old);
        // If the number of voters is even, add a member instead of replacing one. A new member
        // sometimes rebuilds its state from the log, and so may not get the chosen state. After a
        // replacement, the voters could then be split evenly between two states.
        if (!group.isPlaced())
            return cluster.directory.getUsesPlacement() || group.voters().size() % 2 == 0
                    ? commands.addMembers(site, 1)
                    : Replacements.ofRunning(cluster, old);
        Optional<Node> free =
                cluster.membersOf(site).stream()
                        .filter(node -> node.isUp() && !group.holders().contains(node.id()))
                        .findFirst();
        if (free.isEmpty()) return commands.addMembers(site, 1, "--learner");
        if (Repairs.leaderRefusesAsTarget(cluster, free.get()))
            return Step.waiting(
                    "Wait until the leader knows that " + free.get().id() + " can take a replica.");
        return Step.of(
                Step.Kind.MOVE_REPLICA,
                "Replace the replica on " + old.id() + " by a copy of the state of " + chosen + ".",
                List.of(
                        commands.kvctl(
                                "group",
                                "move",
                                Integer.toString(group.number()),
                                old.id(),
                                free.get().id())));
    }
}
