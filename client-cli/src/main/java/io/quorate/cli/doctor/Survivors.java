package io.quorate.cli.doctor;

import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.Role;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * One candidate for disaster recovery after a cluster has lost its majority: the members that would
 * stay in the cluster, and an estimate of the data that would be lost.
 */
final class Survivors {

    /**
     * Orders the candidate sets of survivors by avoidable loss, least first. A loss is avoidable if
     * a reachable node still has the data, but disaster recovery would discard that data.
     */
    private static final Comparator<Survivors> BY_AVOIDABLE_LOSS =
            Comparator.comparingInt((Survivors way) -> way.abandonedGroups)
                    .thenComparingLong(way -> way.abandonedChanges)
                    .thenComparingInt(way -> way.rescuedGroups.size());

    static final Comparator<Survivors> BEST_FIRST =
            BY_AVOIDABLE_LOSS
                    .thenComparingInt(way -> way.losses.size())
                    .thenComparing(way -> !way.site().equals(way.cluster.primarySite()))
                    .thenComparingInt(way -> way.staleLogs)
                    .thenComparingInt(way -> -way.kept.size());

    private final ClusterView cluster;
    private final Step.Kind kind;
    private final List<Node> kept;
    private final List<Loss> losses = new ArrayList<>();
    private final List<GroupState> cut = new ArrayList<>();
    private final List<RingState> rescuedRings = new ArrayList<>();
    private final SequencedMap<GroupState, Node> rescuedGroups = new LinkedHashMap<>();
    private int abandonedGroups;
    private long abandonedChanges;
    private boolean needsForce;
    private boolean awaitsStandby;

    /**
     * The number of replicas that disaster recovery would discard although their log is ahead of
     * every survivor's log. This count breaks ties between candidates that lose equally many
     * revisions. Such candidates can still differ in the log entries that they lose, because not
     * every entry creates a revision.
     */
    private int staleLogs;

    /**
     * Estimates what data is lost if the cluster continues with only the nodes in {@code kept}.
     *
     * @param kind the method of disaster recovery: {@code PROMOTE_SITE}, {@code RECOVER_MEMBERS} or
     *     {@code SOLE_SURVIVOR}
     */
    Survivors(ClusterView cluster, Step.Kind kind, List<Node> kept) {
        this.cluster = cluster;
        this.kind = kind;
        this.kept = kept;
        cluster.groups(group -> !group.location.getLost()).forEach(this::estimate);
        cluster.rings.forEach(this::estimate);
    }

    Step.Kind kind() {
        return kind;
    }

    List<Node> kept() {
        return kept;
    }

    String site() {
        return cluster.siteOf(kept.getFirst());
    }

    List<Loss> losses() {
        return losses;
    }

    /**
     * The quorum (leaderless) keyspaces that would start empty after disaster recovery with these
     * survivors, but whose keys can be exported beforehand.
     */
    List<RingState> rescuedRings() {
        return rescuedRings;
    }

    /**
     * The consensus groups that would lose all their keys in disaster recovery with these
     * survivors, unless the keys are exported first. Each group maps to the member to export from.
     */
    SequencedMap<GroupState, Node> rescuedGroups() {
        return rescuedGroups;
    }

    /**
     * Whether the command for disaster recovery or standby promotion needs {@code --force}, for
     * example because another site has newer data than the survivors.
     */
    boolean needsForce() {
        return needsForce;
    }

    /**
     * Whether the operator should leave this node running during disaster recovery, although the
     * cluster continues without it. True for a running node in a standby site other than the
     * survivors' site. The disaster recovery command asks such nodes whether they have newer data
     * than the survivors.
     */
    boolean keepsRunning(Node node) {
        String nodeSite = cluster.siteOf(node);
        return node.isUp()
                && !node.isVoter()
                && !nodeSite.equals(site())
                && !nodeSite.equals(cluster.primarySite());
    }

    boolean keepsMoreThan(Survivors other) {
        return BY_AVOIDABLE_LOSS.compare(this, other) < 0;
    }

    /**
     * Whether the operator should let the standby site catch up before promoting it. True if some
     * group still has a working leader that replicates to that site. After the wait, the promotion
     * loses none of that group's writes.
     */
    boolean awaitsStandby() {
        return awaitsStandby;
    }

    boolean hasIntactFirstGroup() {
        return cluster.first().where(replica -> !replica.getCorrupt()).stream()
                .anyMatch(this::keeps);
    }

    private boolean keeps(String id) {
        return kept.stream().anyMatch(node -> node.id().equals(id));
    }

    private void estimate(GroupState group) {
        Optional<GroupReplicaFacts> source =
                kept.stream()
                        .flatMap(node -> node.replica(group.number()).stream())
                        .filter(this::canGoOn)
                        .max(Census.BY_LOG);
        if (group.isPlaced())
            needsForce |=
                    promotes()
                            ? !keepsMajorityInSite(group)
                            : source.isEmpty() && group.location.getLearnersCount() > 0;
        if (promotes()
                && !dropsUncommitted()
                && source.filter(replica -> follows(group, replica)).isPresent()) {
            awaitsStandby = true;
            return;
        }
        if (source.isEmpty() && rescues(group)) return;
        if (source.isPresent() && leavesOutEveryIntactCopy(group)) abandonedGroups++;
        long changes = compareOthers(group, source.orElse(GroupReplicaFacts.getDefaultInstance()));
        long inBackup = source.map(replica -> Restores.changesBeyond(cluster, replica)).orElse(0L);
        boolean mayLack = group.hasWriteQuorum(id -> !keepsLogOf(group, id));
        boolean mayLackUnseen =
                group.hasWriteQuorum(id -> !keepsLogOf(group, id) && !hasToldWholeLog(group, id));
        if (source.isEmpty() && (mayLack || group.hasNoCopy() || group.hasOnlyOutsiders())) {
            if (changes > 0) abandonedGroups++;
            lose(group, Loss.Extent.ALL, 0);
        } else if (mayLack && Math.max(changes, inBackup) > 0) {
            abandonedChanges += changes;
            lose(group, Loss.Extent.KNOWN, Math.max(changes, inBackup));
        } else if (dropsUncommitted() || mayLackUnseen || (mayLack && group.leader().isPresent())) {
            lose(group, Loss.Extent.UNREPLICATED, 0);
        }
    }

    /**
     * Plans to save a consensus group's keys by exporting them before disaster recovery. Called
     * when no surviving member has a usable replica of the group. Returns false if no export is
     * possible.
     *
     * <p>The keys are read from a member that still runs but cannot stay in the cluster, for
     * example because its write-ahead log has a gap. The export misses any writes that this member
     * has not applied.
     */
    private boolean rescues(GroupState group) {
        if (dropsUncommitted() || kind != Step.Kind.RECOVER_MEMBERS || group.isFirst())
            return false;
        List<Node> sources =
                group.servedBy(
                        cluster.membersOf(site()).stream()
                                .filter(node -> node.is(Node.State.UP))
                                .toList());
        if (sources.isEmpty()) return false;
        GroupReplicaFacts replica = sources.getFirst().replica(group.number()).orElseThrow();
        long unapplied = replica.getLastIndex() - replica.getGroup().getAppliedIndex();
        abandonedChanges += unapplied + compareOthers(group, replica);
        rescuedGroups.put(group, sources.getFirst());
        lose(group, Loss.Extent.UNREPLICATED, 0);
        return true;
    }

    /**
     * Whether the group has intact replicas, but none of them is among the survivors. After
     * disaster recovery, the group would then have only damaged replicas, and no intact copy from
     * which to repair them.
     */
    private boolean leavesOutEveryIntactCopy(GroupState group) {
        List<String> intact =
                group.where(replica -> !replica.getCorrupt() && replica.getLastIndex() > 0);
        return !intact.isEmpty() && intact.stream().noneMatch(this::keeps);
    }

    private boolean promotes() {
        return kind == Step.Kind.PROMOTE_SITE;
    }

    /**
     * Whether a consensus group can restart from this replica after disaster recovery. That needs a
     * non-empty log. Disaster recovery by {@code kvd --sole-survivor} also needs a RocksDB store
     * that can be opened; otherwise the group would stay stopped.
     */
    private boolean canGoOn(GroupReplicaFacts replica) {
        boolean opens =
                !replica.getCorrupt()
                        || (replica.getGroup().getDamaged() && !replica.getUnopened());
        return replica.getLastIndex() > 0 && (opens || kind != Step.Kind.SOLE_SURVIVOR);
    }

    /**
     * Whether the group has a leader and a majority, and this replica keeps up with that leader.
     * The replica will then have all writes shortly after the clients stop writing.
     */
    private static boolean follows(GroupState group, GroupReplicaFacts replica) {
        return !group.lacksMajority()
                && group.leader().equals(Optional.of(replica.getGroup().getLeader()))
                && !group.isBehind(replica);
    }

    /**
     * Compares the replicas that disaster recovery would discard with {@code source}, the replica
     * from which the group would restart. Returns how many revisions the newest discarded replica
     * is ahead. Also updates {@link #staleLogs} and {@link #needsForce}.
     */
    private long compareOthers(GroupState group, GroupReplicaFacts source) {
        long most = 0;
        for (String id :
                group.where(replica ->
                        !replica.getCorrupt() && Census.BY_LOG.compare(replica, source) > 0)) {
            if (keeps(id)) continue;
            long changes = changesBeyond(source, group.replicas().get(id));
            staleLogs++;
            needsForce |= changes > 0 && cluster.node(id).filter(this::keepsRunning).isPresent();
            most = Math.max(most, changes);
        }
        return most;
    }

    private void lose(GroupState group, Loss.Extent extent, long changes) {
        cut.add(group);
        losses.addAll(group.losses(extent, changes));
        // The metadata group (group 1) stores the list of keyspaces. If no survivor has that
        // group's complete log, keyspaces may exist that the survivors have never heard of. The
        // doctor cannot name those, so it reports a possible loss in every keyspace.
        if (group.isFirst() && kept.stream().noneMatch(node -> keepsLogOf(group, node.id())))
            losses.add(Loss.IN_EVERY_KEYSPACE);
    }

    private boolean dropsUncommitted() {
        return kind != Step.Kind.SOLE_SURVIVOR
                && cluster.status.getClusterVersion() < LostMajority.VERSION_WITH_SAFE_RECOVERY;
    }

    /**
     * Whether every entry that voter {@code id} acknowledged survives: the voter is among the
     * survivors, and its log has no gap.
     */
    private boolean keepsLogOf(GroupState group, String id) {
        return keeps(id)
                && cluster.node(id)
                        .flatMap(node -> node.replica(group.number()))
                        .filter(Survivors::hasLostEntries)
                        .isEmpty();
    }

    private static boolean hasToldWholeLog(GroupState group, String id) {
        GroupReplicaFacts replica = group.replicas().get(id);
        return replica != null && !replica.getCorrupt() && !hasLostEntries(replica);
    }

    /**
     * Whether a corrupt replica would serve again if its node were restarted with {@code
     * --scrub-rate 0}, which turns off the background scan for corruption. True if the replica's
     * store can still be opened, and has not been permanently marked as corrupt.
     */
    static boolean servesAfterRestart(GroupReplicaFacts replica) {
        return replica.getCorrupt() && !replica.getUnopened() && !replica.getStaysQuarantined();
    }

    static boolean hasLostEntries(GroupReplicaFacts replica) {
        return replica.getUnopened() || replica.getGroup().getRole() == Role.MENDING;
    }

    /**
     * How many revisions replica {@code other} is ahead of {@code source}. Each unapplied log entry
     * counts as one revision.
     */
    private static long changesBeyond(GroupReplicaFacts source, GroupReplicaFacts other) {
        long revisions = other.getGroup().getRevision() - source.getGroup().getRevision();
        long common = other.getLastTerm() == source.getLastTerm() ? source.getLastIndex() : 0;
        long unapplied =
                other.getLastIndex() - Math.max(common, other.getGroup().getAppliedIndex());
        return Math.max(0, revisions) + Math.max(0, unapplied);
    }

    private boolean keepsMajorityInSite(GroupState group) {
        List<String> here =
                Node.ids(cluster.membersOf(site())).stream()
                        .filter(group.location.getReplicasList()::contains)
                        .toList();
        return 2 * here.stream().filter(id -> keeps(id) && group.replicas().containsKey(id)).count()
                > here.size();
    }

    private void estimate(RingState ring) {
        Optional<Loss> loss = ring.lossWithOnly(kept);
        if (loss.isEmpty()) return;
        boolean othersServe = !ring.serving().stream().allMatch(this::keeps);
        boolean beginsEmpty =
                kind != Step.Kind.SOLE_SURVIVOR && ring.holders().stream().noneMatch(this::keeps);
        if (othersServe && beginsEmpty) {
            rescuedRings.add(ring);
            ring.lossWithOnly(cluster.where(Node::isUp)).ifPresent(losses::add);
            return;
        }
        losses.add(loss.get());
        if (othersServe && loss.get().extent() == Loss.Extent.ALL) abandonedGroups++;
        else if (othersServe) abandonedChanges++;
    }

    /**
     * The keyspaces in which disaster recovery with these survivors might leave a transaction only
     * partly applied. That can happen if the transaction spans two consensus groups and either
     * group loses log entries. The keyspaces of both groups are then listed.
     *
     * <p>The doctor cannot see all the transactions of a survivor that is damaged or has unapplied
     * log entries. For such a replica, the doctor assumes the worst: that its group shares a
     * transaction with every other group.
     */
    List<String> torn() {
        Set<Integer> torn = new TreeSet<>();
        Set<Integer> isCut = cut.stream().map(GroupState::number).collect(Collectors.toSet());
        List<Integer> all = cluster.groups.stream().map(GroupState::number).toList();
        for (Node node : kept) {
            for (GroupReplicaFacts replica : node.facts().getGroupsList()) {
                int own = replica.getGroup().getNumber();
                boolean hasTail =
                        replica.getLastIndex() > replica.getGroup().getAppliedIndex()
                                || node.is(Node.State.DAMAGED);
                for (int other : hasTail ? all : replica.getTransactionPartnersList()) {
                    if (other != own && (isCut.contains(own) || isCut.contains(other)))
                        Collections.addAll(torn, own, other);
                }
            }
        }
        return ClusterView.keyspaces(cluster.groups(group -> torn.contains(group.number())));
    }
}
