package io.quorate.cli.doctor;

import io.quorate.v1.DirectoryReport;
import io.quorate.v1.GroupReplicaFacts;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the keyspaces that have no complete, undamaged replica left. Keyspaces stored in the
 * cluster's metadata group (group 1) are not checked here.
 */
final class LostData {

    private LostData() {}

    static List<Finding> of(ClusterView cluster) {
        List<Finding> findings = new ArrayList<>();
        SortedMap<String, List<GroupState>> byKeyspace = new TreeMap<>();
        for (GroupState group : cluster.groups(group -> !group.isFirst() && group.hasNoCopy())) {
            // A member that is down might still have its replica. So report the group as lost only
            // if all members that should have a replica are up. Until then, the doctor advises the
            // operator to start or replace the member that is down.
            boolean isFinal =
                    group.holders().stream()
                            .allMatch(id ->
                                    cluster.node(id).stream()
                                            .allMatch(node -> !node.isMember() || node.isUp()));
            if (isFinal && !(group.location.getLost() && group.location.getDeleting()))
                byKeyspace
                        .computeIfAbsent(group.location.getKeyspace(), _ -> new ArrayList<>())
                        .add(group);
        }
        byKeyspace.forEach((name, groups) -> findings.add(ofGroups(cluster, name, groups)));
        for (RingState ring :
                cluster.rings(ring -> ring.awaitsRecovery() || ring.waitsForLeavers())) {
            if (ring.replicas().stream()
                    .allMatch(id -> cluster.node(id).filter(Node::isUp).isPresent()))
                findings.add(ofRing(cluster, ring));
        }
        return findings;
    }

    private static Action recover(ClusterView cluster, String keyspace) {
        return new Commands(cluster).recover(keyspace, cluster.where(Node::isUp));
    }

    private static Finding ofGroups(ClusterView cluster, String name, List<GroupState> groups) {
        GroupState group = groups.getFirst();
        List<String> damaged =
                groups.stream()
                        .flatMap(state -> state.where(GroupReplicaFacts::getCorrupt).stream())
                        .distinct()
                        .toList();
        String what =
                group.location.getPartition()
                        ? Words.count(groups.size(), "partition") + " of '" + name + "'"
                        : "'" + name + "'";
        List<Step> steps = new ArrayList<>();
        boolean opensAgain =
                groups.stream()
                        .anyMatch(state -> !state.where(Survivors::servesAfterRestart).isEmpty());
        String rescue =
                opensAgain
                        ? " To export the intact keys before, restart a member with"
                                + " --scrub-rate 0. An export stops at damage, so save the"
                                + " later keys by their --prefix, after another restart."
                        : "";
        Restores.ofKeyspace(cluster, group, recover(cluster, name)).ifPresent(steps::add);
        if (groups.stream().anyMatch(state -> !state.formerHolders().isEmpty())) {
            boolean backupHasMore =
                    group.formerHolders().stream()
                            .limit(1)
                            .flatMap(source -> source.replica(group.number()).stream())
                            .anyMatch(replica -> Restores.changesBeyond(cluster, replica) > 0);
            steps.add(backupHasMore ? steps.size() : 0, copyFromFormerHolders(cluster, groups));
        }
        steps.replaceAll(step -> step.withSummary(step.summary() + rescue));
        String elsewhere = otherCopies(cluster, groups) + " " + Restores.hint(cluster, group);
        steps.add(
                Step.of(
                                Step.Kind.RECOVER_KEYSPACE,
                                "Begin "
                                        + what
                                        + " again, empty."
                                        + rescue
                                        + elsewhere.stripTrailing(),
                                List.of(recover(cluster, name)))
                        .losing(group.losses(Loss.Extent.ALL, 0))
                        .tearing(partners(cluster, groups)));
        return new Finding(
                Finding.Kind.LOST_GROUP,
                damaged.isEmpty()
                        ? "No member has a replica of " + what + "."
                        : "Every replica of " + what + " is damaged.",
                "Calls for these keys fail, and so do backups.",
                damaged,
                List.of(name),
                steps);
    }

    /**
     * The repair step that recreates lost consensus groups, and refills them from nodes that were
     * removed from the cluster but still have the groups' keys. The keys can be exported because a
     * removed node still serves eventually consistent reads.
     */
    private static Step copyFromFormerHolders(ClusterView cluster, List<GroupState> groups) {
        var commands = new Commands(cluster);
        String name = groups.getFirst().location.getKeyspace();
        List<Action> actions = new ArrayList<>(List.of(new Action.StopClients(List.of(name))));
        List<Action> imports = new ArrayList<>();
        List<Loss> losses = new ArrayList<>();
        var sources = new TreeSet<String>();
        for (GroupState group : groups) {
            Optional<Node> source = group.formerHolders().stream().findFirst();
            losses.addAll(
                    group.losses(source.isEmpty() ? Loss.Extent.ALL : Loss.Extent.UNREPLICATED, 0));
            if (source.isEmpty()) continue;
            sources.add(source.get().id());
            actions.add(commands.export(group, source.get()));
            imports.add(commands.reimport(group, cluster.where(Node::isUp)));
        }
        Collections.addAll(actions, recover(cluster, name), new Action.MustFinish());
        actions.addAll(imports);
        String summary =
                "Begin '%s' again with the keys that are left on the removed %s."
                        .formatted(name, String.join(", ", sources));
        return Step.of(Step.Kind.RECOVER_KEYSPACE, summary + Commands.EXPORT_LIMITS, actions)
                .losing(losses)
                .tearing(Restores.tornByRestore(cluster, groups));
    }

    /**
     * Advises the operator to start each stopped node that still has a replica of a lost group,
     * because keys can be exported only from a running node. The reports of {@code kvd --inspect}
     * show which nodes have such a replica. Returns an empty string if no node does.
     */
    private static String otherCopies(ClusterView cluster, List<GroupState> groups) {
        var text = new StringBuilder();
        List<Integer> lost = groups.stream().map(GroupState::number).toList();
        for (DirectoryReport report : cluster.facts.inspected()) {
            if (cluster.node(PartialFacts.idOf(report)).filter(Node::isUp).isEmpty()
                    && report.getGroupsList().stream()
                            .anyMatch(group ->
                                    lost.contains(group.getGroup())
                                            && group.getStoreDamage().isEmpty()))
                text.append(
                        " The disk of %s has a replica: first start that node, and ask again."
                                .formatted(PartialFacts.idOf(report)));
        }
        return text.toString();
    }

    /**
     * The keyspaces that could contain a partly applied cross-group transaction, now that the
     * {@code lost} consensus groups have lost their data.
     *
     * <p>Looks for "partners": surviving groups that shared a transaction with a lost group. If
     * there are none, the result is empty. Otherwise it lists the keyspaces of the partners and of
     * all lost groups.
     */
    static List<String> partners(ClusterView cluster, List<GroupState> lost) {
        List<GroupState> partners =
                cluster.groups(group ->
                        !lost.contains(group)
                                && lost.stream().anyMatch(group::sharesTransactionsWith));
        if (partners.isEmpty()) return List.of();
        return ClusterView.keyspaces(Stream.concat(partners.stream(), lost.stream()).toList());
    }

    private static Finding ofRing(ClusterView cluster, RingState ring) {
        String name = "'" + ring.keyspace() + "'";
        String cause =
                ring.waitsForLeavers()
                        ? "Only the removed "
                                + String.join(", ", ring.leavers())
                                + " had all keys of "
                                + name
                                + "."
                        : "Every replica of " + name + " has lost data.";
        return new Finding(
                Finding.Kind.LOST_RING,
                cause,
                "The quorum keyspace serves nothing.",
                ring.holders(),
                List.of(ring.keyspace()),
                List.of(Restores.withRingsFromBackup(cluster, recover(cluster, ring))));
    }

    /**
     * The repair step that puts a leaderless (quorum) keyspace back into service after data loss.
     *
     * <p>When a replica moves, the old node must hand its keys over to the new node. A disaster
     * recovery, for example, can cut the old node off from the cluster before the handover. The
     * keyspace then keeps waiting for the handover until the old node is stopped. So the step:
     *
     * <ol>
     *   <li>exports the old node's keys, if possible;
     *   <li>stops the old node;
     *   <li>recovers the keyspace;
     *   <li>imports the exported keys.
     * </ol>
     */
    private static Step recover(ClusterView cluster, RingState ring) {
        var commands = new Commands(cluster);
        List<Node> fenced =
                cluster.where(
                        node -> ring.leavers().contains(node.id()) && !cluster.takesPart(node));
        Optional<Node> source = fenced.stream().filter(ring::canBeExportedFrom).findFirst();
        List<Action> actions = new ArrayList<>();
        source.ifPresent(node -> actions.add(commands.export(ring, List.of(node), 1)));
        actions.addAll(Commands.stop(fenced));
        if (!fenced.isEmpty()) actions.add(new Action.Wait());
        actions.add(recover(cluster, ring.keyspace()));
        if (source.isEmpty())
            return Step.of(
                            Step.Kind.RECOVER_KEYSPACE,
                            "Let it go on with the keys that its replicas have left.",
                            actions)
                    .losing(ring.lossWithOnly(cluster.where(Node::isUp)).stream().toList());
        actions.addFirst(new Action.StopClients(List.of(ring.keyspace())));
        actions.add(new Action.MustFinish());
        actions.add(
                commands.reimport(
                        ring, cluster.where(node -> ring.replicas().contains(node.id()))));
        return Step.of(
                        Step.Kind.RECOVER_KEYSPACE,
                        "Let it go on with the keys of " + source.get().id() + ".",
                        actions)
                .losing(List.of(ring.loss(Loss.Extent.UNREPLICATED)));
    }
}
