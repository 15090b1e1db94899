package io.quorate.cli.doctor;

import io.quorate.v1.GroupReplicaFacts;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Builds the doctor's advice for disaster recovery: one step with all the commands that bring the
 * cluster back into service on a chosen set of surviving members.
 */
record RecoverySteps(ClusterView cluster, Commands commands, Survivors way) {

    Step step() {
        Step step = way.kind() == Step.Kind.SOLE_SURVIVOR ? soleSurvivor() : online();
        step = step.losing(way.losses()).tearing(way.torn());
        // Disaster recovery can leave quorum (leaderless) keyspaces empty, so advise refilling them
        // from a backup. After 'kvd --sole-survivor', the operator must run 'kvctl keyspace
        // recover' before the refill. So in that case, leave the advice to a later doctor run.
        return way.kind() == Step.Kind.SOLE_SURVIVOR
                ? step
                : Restores.withRingsFromBackup(cluster, step);
    }

    private List<Node> leftOut() {
        return cluster.where(node -> node.isMember() && !way.kept().contains(node));
    }

    private String consequences() {
        String removed =
                leftOut().isEmpty() ? "" : " That removes " + Node.names(leftOut()) + " for good.";
        return removed + " Revisions jump, and sessions end.";
    }

    private Step soleSurvivor() {
        String id = way.kept().getFirst().id();
        List<Action> actions = new ArrayList<>(Commands.stop(leftOut()));
        actions.addAll(Commands.stop(way.kept()));
        actions.add(new Action.Kvd(id, List.of("--sole-survivor")));
        actions.add(new Action.Start(id, List.of()));
        List<String> corrupt =
                ClusterView.keyspaces(
                        cluster.groups(
                                group -> group.where(Survivors::servesAfterRestart).contains(id)));
        String rescue =
                corrupt.isEmpty()
                        ? ""
                        : (" To save what is intact of %s, first restart %s"
                                        + " with --scrub-rate 0, and try 'kvctl export"
                                        + " FILE --keyspace NAME --stale'.")
                                .formatted(Words.keyspaces(corrupt), id);
        return Step.of(
                way.kind(), "Go on with " + id + " alone." + consequences() + rescue, actions);
    }

    private static boolean hasWrongRows(GroupReplicaFacts replica) {
        return replica.getCorrupt() && !replica.getGroup().getDamaged();
    }

    /**
     * The actions that restart surviving members with the given {@code flags}. A member is
     * restarted if any of its replicas matches {@code needsRestart}.
     */
    private List<Action> restarts(Predicate<GroupReplicaFacts> needsRestart, String... flags) {
        List<Action> actions = new ArrayList<>();
        for (Node node : way.kept()) {
            if (node.facts().getGroupsList().stream().noneMatch(needsRestart)) continue;
            actions.add(new Action.Stop(node.id()));
            actions.add(new Action.Start(node.id(), List.of(flags)));
        }
        return actions;
    }

    private Step online() {
        List<Action> actions = new ArrayList<>();
        List<String> emptied =
                ClusterView.keyspaces(way.rescuedGroups().keySet(), way.rescuedRings());
        List<String> quiet =
                way.awaitsStandby()
                        ? ClusterView.keyspaces(cluster.groups, cluster.rings)
                        : emptied;
        if (!quiet.isEmpty()) actions.add(new Action.StopClients(quiet));
        if (way.awaitsStandby()) actions.add(new Action.Wait());
        way.rescuedGroups().forEach((group, source) -> actions.add(commands.export(group, source)));
        for (RingState ring : way.rescuedRings())
            actions.add(commands.export(ring, cluster.where(Node::isUp), ring.serving().size()));
        List<Node> stopped = leftOut().stream().filter(node -> !way.keepsRunning(node)).toList();
        actions.addAll(Commands.stop(stopped));
        actions.addAll(restarts(GroupReplicaFacts::getCorrupt, "--scrub-rate", "0"));
        boolean promotes = way.kind() == Step.Kind.PROMOTE_SITE;
        List<String> words =
                new ArrayList<>(
                        promotes
                                ? List.of("standby", "promote", way.site())
                                : List.of("placement", "recover"));
        if (!promotes) {
            words.addAll(lostNames(stopped));
            words.addAll(neverAdded());
        }
        if (way.needsForce()) words.add("--force");
        if (!way.torn().isEmpty()) words.add("--allow-torn");
        actions.add(commands.kvctl(coordinators(), words));
        // The restart above turned off the scrub (the background scan for corruption). Only the
        // scrub detects rows that have wrong contents but valid checksums. So restart each member
        // with such rows once more, with the scrub on, or the member would serve those rows.
        actions.addAll(restarts(RecoverySteps::hasWrongRows));
        if (!emptied.isEmpty()) actions.add(new Action.MustFinish());
        for (String keyspace : ClusterView.keyspaces(way.rescuedGroups().keySet()))
            actions.add(commands.recover(keyspace, way.kept()));
        for (GroupState group : way.rescuedGroups().keySet())
            actions.add(commands.reimport(group, way.kept()));
        for (RingState ring : way.rescuedRings()) actions.add(commands.reimport(ring, way.kept()));
        String summary =
                promotes
                        ? "Promote the site " + way.site() + "."
                        : "Go on with " + Node.names(way.kept()) + ".";
        String rescue =
                emptied.isEmpty()
                        ? ""
                        : " It empties "
                                + Words.keyspaces(emptied)
                                + ", so export the keys first, and import them afterwards.";
        if (!way.rescuedGroups().isEmpty()) rescue += Commands.EXPORT_LIMITS;
        if (!promotes && !neverAdded().isEmpty())
            summary +=
                    " The addition of "
                            + String.join(", ", neverAdded())
                            + " was not finished, and is given up.";
        if (way.awaitsStandby())
            summary +=
                    " Some groups still work, so stop the clients first, and wait until"
                            + " 'kvctl standby status' shows a lag shorter than the time since.";
        return Step.of(way.kind(), summary + consequences() + rescue, actions);
    }

    /**
     * The ids of the nodes that were still being added to the cluster when it failed. Such a node
     * appears in an uncommitted membership change in a surviving member's log, and has not answered
     * the doctor.
     */
    private List<String> neverAdded() {
        return way.kept().stream()
                .flatMap(node -> node.facts().getProposedMembersList().stream())
                .filter(id -> cluster.node(id).isEmpty())
                .filter(id ->
                        cluster.facts.answers().stream()
                                .noneMatch(answer -> answer.id().equals(id)))
                .distinct()
                .toList();
    }

    /**
     * The surviving members to send the disaster recovery command to. The command names the nodes
     * that were still joining the cluster ({@link #neverAdded}), and a member refuses the command
     * if it does not know one of those nodes. So this method prefers members that know them all.
     */
    private List<Node> coordinators() {
        List<Node> informed =
                way.kept().stream()
                        .filter(node ->
                                node.facts().getProposedMembersList().containsAll(neverAdded()))
                        .toList();
        return informed.isEmpty() ? way.kept() : informed;
    }

    /**
     * The ids of the nodes that the disaster recovery command declares lost. Normally these are the
     * nodes in {@code stopped}, which the operator is told to stop first.
     *
     * <p>If {@code stopped} is empty, falls back to nodes that have already left the cluster, but
     * are still voters in a group that has lost its majority.
     *
     * <p>There is no fallback if the cluster has been recovered before. The earlier recovery might
     * have named the same nodes, and the cluster would then mistake the new command for a retry.
     */
    private List<String> lostNames(List<Node> stopped) {
        if (!stopped.isEmpty() || cluster.hasRecovered()) return Node.ids(stopped);
        return cluster.groups(GroupState::lacksMajority).stream()
                .flatMap(group -> group.voters().stream())
                .filter(id -> !cluster.isMember(id))
                .distinct()
                .toList();
    }
}
