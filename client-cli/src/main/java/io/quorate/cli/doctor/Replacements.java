package io.quorate.cli.doctor;

import io.quorate.v1.Standing;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the members that the operator should replace (one at a time) or add. Applies only while the
 * cluster's metadata group (group 1) has a majority.
 */
final class Replacements {

    /** The fewest voters with which a group keeps its majority after losing one voter. */
    static final int VOTERS_MIN = 3;

    private static final Step WAIT_FOR_CHANGE =
            Step.waiting("Wait for the change of the members that is under way.");

    private static final Step WAIT_FOR_REPAIR =
            Step.waiting("Wait until the damaged replicas are repaired: the change needs them.");

    private Replacements() {}

    static List<Finding> of(ClusterView cluster) {
        // Sort the lost members so that those that were still joining the cluster come first. They
        // must be replaced first, because they block the membership change in progress.
        List<Node> lost =
                cluster
                        .where(node -> node.stays() && (node.isLost() || isStranded(cluster, node)))
                        .stream()
                        .sorted(
                                Comparator.comparing(node ->
                                        node.listing().getStanding() == node.listing().getNext()))
                        .toList();
        if (lost.isEmpty()) return tooFewMembers(cluster).stream().toList();
        Node next = lost.getFirst();
        boolean waits =
                cluster.isChanging() && next.listing().getStanding() == next.listing().getNext();
        String cause =
                lost.stream()
                        .map(node ->
                                node.id()
                                        + " is "
                                        + Words.state(node)
                                        + (node.detail().isEmpty()
                                                ? "."
                                                : " (" + node.detail() + ")."))
                        .collect(Collectors.joining(" "));
        List<String> stopped =
                ClusterView.keyspaces(
                        cluster.groups(GroupState::hasNoCopy),
                        cluster.rings(RingState::lacksQuorum));
        Step step = waits ? WAIT_FOR_CHANGE : ofLost(cluster, next);
        List<Step> steps = new ArrayList<>(List.of(step));
        if (!step.losses().isEmpty()) withoutPeersFile(cluster, next).ifPresent(steps::addFirst);
        if (!waits && !cluster.groups(GroupState::needsRepairForMajority).isEmpty())
            steps.addFirst(WAIT_FOR_REPAIR);
        return List.of(
                new Finding(
                        Finding.Kind.MEMBER_LOST,
                        cause,
                        stopped.isEmpty()
                                ? "The cluster has fewer copies of its data than it should."
                                : "Too few replicas are left in " + Words.keyspaces(stopped) + ".",
                        Node.ids(lost),
                        stopped,
                        steps));
    }

    /**
     * If the file {@code peers} is the only reason that a node cannot start, advises moving the
     * file out of the data directory. The file stores the disk ids of the other members. Removing
     * it is low-risk, because the replicated log stores these ids too. The node forgets only the
     * ids that have not reached the log yet.
     */
    private static Optional<Step> withoutPeersFile(ClusterView cluster, Node node) {
        return cluster.reportOn(node)
                .filter(report ->
                        report.getObstaclesCount() == 1
                                && report.getObstacles(0).getFile().equals("peers"))
                .map(report ->
                        Step.manual(
                                ("Move the file 'peers' out of %s, start %s,"
                                                + " and ask again without its report.")
                                        .formatted(report.getPath(), node.id()),
                                List.of(node.id())));
    }

    /**
     * Whether a member is stuck waiting for a failover to a standby site, and must be replaced. To
     * prepare for the failover, the member has stopped accepting log entries. But the cluster still
     * has a majority, so the failover will never happen.
     */
    private static boolean isStranded(ClusterView cluster, Node node) {
        return node.facts().getFrozen()
                && !cluster.first().lacksMajority()
                && node.facts().getGroups(0).getEpoch()
                        == cluster.census.reference().getGroups(0).getEpoch();
    }

    private static Step ofLost(ClusterView cluster, Node old) {
        List<GroupState> lostGroups =
                cluster.groups(group ->
                        !group.location.getLost()
                                && group.hasNoCopy()
                                && group.holders().contains(old.id()));
        List<Loss> losses = new ArrayList<>();
        lostGroups.forEach(group -> losses.addAll(group.losses(Loss.Extent.ALL, 0)));
        boolean forces = cluster.refusesMemberChanges();
        List<Node> others = cluster.where(node -> cluster.takesPart(node) && !node.equals(old));
        for (RingState ring :
                cluster.rings(
                        ring -> ring.holders().contains(old.id()) || !ring.leavers().isEmpty())) {
            if (ring.holders().contains(old.id())) ring.lossWithOnly(others).ifPresent(losses::add);
            // Add --force if at least W replicas of this quorum keyspace are missing, where W is
            // its write quorum. An acknowledged write might exist only on the missing replicas, so
            // the leader refuses the membership change without --force.
            forces |=
                    ring.w() > 1
                            && ring.location().getCopies() - ring.complete().size() >= ring.w();
        }
        var commands = new Commands(cluster);
        List<Action> actions = new ArrayList<>(Commands.stop(List.of(old)));
        // A consensus group that runs on all members may have no intact replica left. In that case,
        // remove the lost member instead of replacing it. The operator must later discard the group
        // with 'keyspace recover', which works only if all the group's replicas are damaged. A new
        // member would add an empty, undamaged replica, and so block that command.
        boolean removes = lostGroups.stream().anyMatch(group -> !group.isPlaced());
        String id = commands.newName(old.id());
        String address = old.listing().getPeerAddress();
        List<String> words =
                new ArrayList<>(
                        removes
                                ? List.of("member", "remove", old.id())
                                : List.of("member", "replace", old.id(), id + "=" + address));
        if (forces || !losses.isEmpty()) words.add("--force");
        actions.add(commands.kvctl(others.stream().filter(Node::isUp).toList(), words));
        if (!removes)
            actions.add(commands.join(id, address, cluster.siteOf(old), old.listing().getZone()));
        Step step =
                removes
                        ? Step.of(Step.Kind.REMOVE_MEMBER, "Remove " + old.id() + ".", actions)
                        : Step.of(
                                Step.Kind.REPLACE_MEMBER,
                                "Replace "
                                        + old.id()
                                        + " by a new member, "
                                        + id
                                        + ". On another machine, put its address in place of "
                                        + address
                                        + ".",
                                actions);
        return step.losing(losses).tearing(LostData.partners(cluster, lostGroups));
    }

    /**
     * The step that replaces a live member. The old member must keep running during the
     * replacement, so that it can hand over its keys.
     */
    static Step ofRunning(ClusterView cluster, Node old) {
        var commands = new Commands(cluster);
        String id = commands.newName(old.id());
        List<String> words =
                new ArrayList<>(
                        List.of("member", "replace", old.id(), id + "=" + Commands.NEW_ADDRESS));
        if (cluster.refusesMemberChanges()) words.add("--force");
        return Step.of(
                Step.Kind.REPLACE_MEMBER,
                "Replace "
                        + old.id()
                        + " by a new member, "
                        + id
                        + ", and keep "
                        + old.id()
                        + " running meanwhile. Put the new machine's address in place of NEW_HOST.",
                List.of(
                        commands.kvctl(cluster.where(Node::isUp), words),
                        commands.join(
                                id,
                                Commands.NEW_ADDRESS,
                                cluster.siteOf(old),
                                old.listing().getZone())));
    }

    /** Whether the cluster has lost members to a disaster, rather than being shrunk on purpose. */
    private static boolean hasLostMembers(ClusterView cluster) {
        List<String> removed = cluster.status.getRemovedIdsList();
        return (cluster.hasRecovered()
                        && removed.size() + cluster.status.getMembersCount() >= VOTERS_MIN)
                || !Collections.disjoint(cluster.facts.gone(), removed);
    }

    private static Optional<Finding> tooFewMembers(ClusterView cluster) {
        String site = cluster.primarySite();
        long voters =
                cluster.where(node -> node.listing().getNext() == Standing.STANDING_VOTER).size();
        long members = cluster.membersOf(site).stream().filter(Node::stays).count();
        long ringHosts = cluster.directory.getUsesPlacement() ? members : voters;
        List<GroupState> groups =
                cluster.groups(
                        group -> !group.location.getLost() && group.location.getCopies() > members);
        List<RingState> rings = cluster.rings(ring -> ring.location().getCopies() > ringHosts);
        long missing = hasLostMembers(cluster) ? VOTERS_MIN - voters : 0;
        for (GroupState group : groups)
            missing = Math.max(missing, group.location.getCopies() - members);
        for (RingState ring : rings)
            missing = Math.max(missing, ring.location().getCopies() - ringHosts);
        if (missing <= 0) return Optional.empty();
        List<String> lacking = ClusterView.keyspaces(groups, rings);
        List<String> stopped =
                ClusterView.keyspaces(
                        List.of(), rings.stream().filter(RingState::lacksQuorum).toList());
        String cost =
                stopped.isEmpty()
                        ? "The cluster survives fewer failures."
                        : "Too few replicas are left for the reads or writes of "
                                + Words.keyspaces(stopped)
                                + ".";
        return Optional.of(
                new Finding(
                        Finding.Kind.TOO_FEW_MEMBERS,
                        lacking.isEmpty()
                                ? "The cluster is left with " + Words.count(voters, "voter") + "."
                                : "The cluster has too few members for the copies of "
                                        + Words.keyspaces(lacking)
                                        + ".",
                        lacking.isEmpty() ? "The next failure stops it." : cost,
                        List.of(),
                        lacking,
                        List.of(
                                cluster.isChanging()
                                        ? WAIT_FOR_CHANGE
                                        : new Commands(cluster).addMembers(site, missing))));
    }
}
