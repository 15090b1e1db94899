package io.quorate.cli.doctor;

import io.quorate.client.Groups;
import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.Role;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the groups that cannot elect a leader, and ranks the ways to recover without their missing
 * voters.
 */
final class LostMajority {

    /**
     * The first cluster version in which disaster recovery keeps uncommitted log entries. From this
     * version on, every cluster supports online recovery, in which the running members drop the
     * lost members. Older clusters support it only if they use automatic replica placement.
     */
    static final int VERSION_WITH_SAFE_RECOVERY = 10;

    private final ClusterView cluster;
    private final Commands commands;

    private LostMajority(ClusterView cluster) {
        this.cluster = cluster;
        this.commands = new Commands(cluster);
    }

    static List<Finding> of(ClusterView cluster) {
        List<GroupState> stopped =
                cluster.groups(
                        group -> group.lacksMajority() && (group.isFirst() || !group.hasNoCopy()));
        if (stopped.isEmpty() && !cluster.first().hasNoCopy() && !hasOnlyEmptyMembers(cluster))
            return List.of();
        List<Step> ways = new LostMajority(cluster).ways();
        var silent = SilentEndpoints.of(cluster);
        if (ways.isEmpty() && cluster.where(node -> node.is(Node.State.SILENT)).isEmpty()) {
            Optional<String> rescue = exportBeforeRestore(cluster);
            Step restore = Restores.ofCluster(cluster);
            return List.of(
                    new Finding(
                            Finding.Kind.LOST_CLUSTER,
                            "No member is left from whose data the cluster can go on.",
                            rescue.isEmpty()
                                    ? "Only a backup has the data."
                                    : "No keyspace takes writes, and backups fail.",
                            Node.ids(cluster.nodes()),
                            ClusterView.keyspaces(cluster.groups, cluster.rings),
                            silent.guard(List.of(rescue.map(restore::after).orElse(restore)))));
        }
        List<String> keyspaces =
                ClusterView.keyspaces(stopped.isEmpty() ? List.of(cluster.first()) : stopped);
        List<String> unable =
                stopped.stream()
                        .flatMap(group -> group.voters().stream().filter(id -> !group.canVote(id)))
                        .distinct()
                        .sorted()
                        .toList();
        List<Step> steps = new ArrayList<>(ways);
        if (Restores.keepsMost(cluster)) steps.addFirst(Restores.ofCluster(cluster));
        else if (ways.isEmpty()
                || cluster.facts.backups().isPresent()
                || hasMetDamageAgain(cluster)) steps.add(Restores.ofCluster(cluster));
        return List.of(
                new Finding(
                        Finding.Kind.LOST_MAJORITY,
                        "Too few voters are left to elect a leader, without "
                                + String.join(", ", unable)
                                + ".",
                        "No writes and no linearizable reads work in "
                                + Words.keyspaces(keyspaces)
                                + ".",
                        unable,
                        keyspaces,
                        silent.guard(steps)));
    }

    /**
     * The advice to export keys from a damaged member before restoring a backup. Empty if no
     * running member can serve the export.
     *
     * <p>The export needs a member whose corrupt replica of the metadata group (group 1) can still
     * be opened. After a restart, that replica works until a read hits the damaged data.
     */
    private static Optional<String> exportBeforeRestore(ClusterView cluster) {
        List<String> holders = cluster.first().where(Survivors::servesAfterRestart);
        if (holders.isEmpty()) return Optional.empty();
        return Optional.of(
                ("First save the keys that are newer than the backup: copy the data directory"
                                + " of %s, restart it with --scrub-rate 0, and run 'kvctl export"
                                + " FILE --keyspace NAME --stale' against it for each keyspace."
                                + " Import the files into the new cluster.")
                        .formatted(holders.getFirst()));
    }

    /**
     * Whether a running member has hit damaged data even with {@code --scrub-rate 0}, which turns
     * off the background scan for damage.
     *
     * <p>Disaster recovery relies on that flag to keep a damaged member from hitting the damage
     * again. If the flag has not helped, the recovery could fail.
     */
    private static boolean hasMetDamageAgain(ClusterView cluster) {
        return cluster.in(Node.State.UP).stream()
                .anyMatch(node -> node.facts().getNeverScrubs() && !isIntact(node));
    }

    /**
     * Whether the remaining members all have new, empty data directories, and so could only start
     * an empty cluster. True only after the operator has used {@code --gone} to declare that the
     * members which had the data are lost.
     */
    private static boolean hasOnlyEmptyMembers(ClusterView cluster) {
        return !cluster.hasLog()
                && !cluster.in(Node.State.GONE).isEmpty()
                && cluster.nodes().stream()
                        .allMatch(node -> node.isLost() || node.facts().getUnconfirmed());
    }

    private List<Step> ways() {
        if (!cluster.groups(this::isBeingRepaired).isEmpty())
            return List.of(
                    Step.waiting(
                            "Wait until the damaged replicas of the other groups are"
                                    + " repaired, so that their members can take part in a"
                                    + " recovery."));
        List<Survivors> ways = onlineWays();
        Optional<Survivors> alone =
                cluster.where(node -> canBeSoleSurvivor(node, ways.isEmpty())).stream()
                        .filter(node -> ways.stream().noneMatch(way -> isBetterFor(node, way)))
                        .map(node -> new Survivors(cluster, Step.Kind.SOLE_SURVIVOR, List.of(node)))
                        .min(Survivors.BEST_FIRST);
        if (alone.isPresent()) {
            ways.removeIf(way ->
                    way.kept().equals(alone.get().kept()) && !way.keepsMoreThan(alone.get()));
            ways.add(alone.get());
        }
        ways.sort(Survivors.BEST_FIRST);
        return ways.stream().map(way -> new RecoverySteps(cluster, commands, way).step()).toList();
    }

    /**
     * The possible disaster recoveries that use running members. The members of a site (data
     * center) can drop the lost members from the cluster. The members of a standby site can instead
     * promote their site to primary.
     */
    private List<Survivors> onlineWays() {
        List<Survivors> ways = new ArrayList<>();
        for (String site :
                cluster.in(Node.State.UP).stream().map(cluster::siteOf).distinct().toList()) {
            Optional<Survivors> intact = inSite(site, LostMajority::isIntact);
            intact.ifPresent(ways::add);
            inSite(site, node -> isIntact(node) || (opensAgain(node) && !isLastAndDamaged(node)))
                    .filter(Survivors::hasIntactFirstGroup)
                    .filter(more -> intact.stream().allMatch(more::keepsMoreThan))
                    .ifPresent(ways::add);
        }
        return ways;
    }

    /**
     * Whether the recovery plan {@code way} is better than restarting {@code node} as a one-member
     * cluster with {@code kvd --sole-survivor}.
     *
     * <p>A plan that drops the node from the cluster never counts as better. A plan that keeps the
     * node is usually better, because the restart is more work: the operator must run three
     * commands on the node's machine.
     *
     * @param way a plan to drop the lost members, or to promote a standby site
     */
    private boolean isBetterFor(Node node, Survivors way) {
        if (!way.kept().contains(node)) return false;
        return cluster.status.getClusterVersion() >= VERSION_WITH_SAFE_RECOVERY
                || way.kept().size() > 1
                || way.kind() == Step.Kind.PROMOTE_SITE
                || node.facts().getFrozen();
    }

    /**
     * Whether a group has a damaged replica that the group's other replicas will repair. A repair
     * needs a leader, so the group must have a leader or be expected to elect one. An election is
     * expected if both this group and the metadata group (group 1) have a majority of their voters.
     */
    private boolean isBeingRepaired(GroupState group) {
        return (group.leader().isPresent() || !cluster.first().lacksMajority())
                && !group.lacksMajority()
                && !group.hasNoCopy()
                && !group.isDivided()
                && !group.where(LostMajority::isDamaged).isEmpty();
    }

    private static boolean isDamaged(GroupReplicaFacts replica) {
        return replica.getCorrupt() || replica.getGroup().getRole() == Role.MENDING;
    }

    /**
     * Whether a member has a log and no damaged replica. Such a member can take part in a recovery
     * from a lost majority, or in the promotion of a standby site.
     */
    private static boolean isIntact(Node node) {
        return hasLog(node)
                && node.facts().getGroupsList().stream().noneMatch(LostMajority::isDamaged);
    }

    private static boolean hasLog(Node node) {
        return node.facts().getStatus().getMembersCount() > 0
                && node.facts().getGroups(0).getLastIndex() > 0;
    }

    /**
     * Whether a damaged member could take part in a disaster recovery after a restart. That is the
     * case if all its damaged stores can be reopened. A reopened store works until a read hits the
     * damaged data.
     */
    private static boolean opensAgain(Node node) {
        return hasLog(node)
                && node.facts().getGroupsList().stream()
                        .filter(LostMajority::isDamaged)
                        .allMatch(replica ->
                                Survivors.servesAfterRestart(replica)
                                        && replica.getGroup().getRole() != Role.MENDING);
    }

    /**
     * Whether {@code node} is the only running member, and has a corrupt replica in some group,
     * while its replica of the metadata group (group 1) is intact.
     *
     * <p>The usual disaster recovery needs the node to keep running. The corrupt replica could make
     * that recovery fail, even if the node is restarted first. So the doctor instead advises {@code
     * kvd --sole-survivor}, which starts the node as a one-member cluster.
     */
    private boolean isLastAndDamaged(Node node) {
        return cluster.in(Node.State.UP).equals(List.of(node))
                && cluster.status.getClusterVersion() >= VERSION_WITH_SAFE_RECOVERY
                && hasCorruptOtherGroup(node);
    }

    private static boolean hasCorruptOtherGroup(Node node) {
        return node.facts().getGroupsList().stream().anyMatch(GroupReplicaFacts::getCorrupt)
                && node.replica(Groups.FIRST).filter(LostMajority::isDamaged).isEmpty();
    }

    /**
     * How the members of {@code site} (a data center) can continue the cluster: by dropping the
     * lost members, or by promoting the site from standby to primary. Empty if neither is possible.
     *
     * @param takesPart selects which of the site's running members stay in the cluster
     */
    private Optional<Survivors> inSite(String site, Predicate<Node> takesPart) {
        List<Node> members = cluster.membersOf(site);
        List<Node> kept =
                members.stream()
                        .filter(node -> node.is(Node.State.UP) && takesPart.test(node))
                        .toList();
        if (kept.isEmpty()) return Optional.empty();
        if (members.stream().noneMatch(Node::isVoter) && 2 * kept.size() > members.size())
            return Optional.of(new Survivors(cluster, Step.Kind.PROMOTE_SITE, kept));
        boolean isAccepted =
                cluster.directory.getUsesPlacement()
                        || cluster.status.getClusterVersion() >= VERSION_WITH_SAFE_RECOVERY;
        return isAccepted
                ? Optional.of(new Survivors(cluster, Step.Kind.RECOVER_MEMBERS, kept))
                : Optional.empty();
    }

    /**
     * Whether the node can be restarted as a one-member cluster, with {@code kvd --sole-survivor}.
     *
     * <p>An extra rule applies if the cluster has a keyspace that is not replicated on every
     * member. kvd then allows the restart only as a last resort: the node must be too damaged for
     * online disaster recovery, which is done on running members.
     *
     * @param isLastWay true if no online disaster recovery is possible
     */
    private boolean canBeSoleSurvivor(Node node, boolean isLastWay) {
        if (node.is(Node.State.DAMAGED))
            return cluster.facts.inspected().stream()
                    .anyMatch(report ->
                            PartialFacts.idOf(report).equals(node.id())
                                    && report.getCanBeSoleSurvivor());
        boolean isPlaced =
                !cluster.groups(GroupState::isPlaced).isEmpty()
                        || (cluster.directory.getUsesPlacement() && !cluster.rings.isEmpty());
        return node.is(Node.State.UP)
                && (!isPlaced
                        || (isLastWay
                                && cluster.status.getClusterVersion() >= VERSION_WITH_SAFE_RECOVERY
                                && (hasCorruptOtherGroup(node)
                                        || node.facts().getGroupsList().stream()
                                                .anyMatch(Survivors::hasLostEntries))))
                && node.facts().getStatus().getMembersCount() > 0
                && node.replica(Groups.FIRST)
                        .filter(replica -> !replica.getCorrupt() && replica.getLastIndex() > 0)
                        .isPresent();
    }
}
