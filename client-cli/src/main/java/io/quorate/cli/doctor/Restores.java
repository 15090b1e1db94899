package io.quorate.cli.doctor;

import io.quorate.cli.backup.StoredBackups;
import io.quorate.client.Groups;
import io.quorate.v1.DirectoryReport;
import io.quorate.v1.Group;
import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.MemberFacts;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Chooses a backup, and says what a restore from it would keep. */
final class Restores {

    private Restores() {}

    /**
     * Chooses the backup to restore: the latest backup from this cluster's past. That past is the
     * cluster's current timeline and the timelines from which it descends. Each restore or loss of
     * data starts a new timeline (a "history" in the code).
     *
     * <p>If no node has a log, the cluster cannot be identified. This method then chooses the
     * newest backup of any cluster.
     */
    static Optional<StoredBackups.Summary> choose(ClusterView cluster) {
        if (cluster.facts.backups().isEmpty()) return Optional.empty();
        StoredBackups stored = cluster.facts.backups().get().stored();
        if (!cluster.hasLog()) return stored.newest();
        List<Long> histories = cluster.census.reference().getHistoriesList();
        long own = cluster.status.getHeader().getClusterId();
        // Backups are normally matched to the cluster by timeline id (a "history"). But the doctor
        // does not know the cluster's timeline ids if it works from 'kvd --inspect' reports. It
        // then falls back on the cluster id, and accepts the newest backup if that id matches.
        // A matching cluster id is weak evidence, because a wiped and recreated cluster keeps its
        // id. So one more check applies: a backup with timeline ids cannot come from a cluster
        // whose version is too old to have timeline ids.
        boolean mayHaveHistory =
                cluster.status.getClusterVersion() >= LostMajority.VERSION_WITH_SAFE_RECOVERY;
        if (histories.isEmpty())
            return stored.newest()
                    .filter(summary ->
                            summary.source().stream()
                                    .allMatch(of ->
                                            of.clusterId() == own
                                                    && (mayHaveHistory || of.lineage().isEmpty())));
        return stored.all().stream()
                .filter(summary -> summary.source().filter(of -> precedes(of, cluster)).isPresent())
                .sorted(
                        Comparator.comparingInt(summary ->
                                histories.indexOf(historyOf(summary.source().orElseThrow()))))
                .reduce((_, later) -> later);
    }

    /** The id of the cluster timeline (history) in which a backup was taken; 0 if it has none. */
    private static long historyOf(StoredBackups.Source backup) {
        return backup.lineage().isEmpty() ? 0 : backup.lineage().getLast().id();
    }

    /**
     * Whether a backup is from this cluster's own past. For example, if this cluster was restored
     * from Monday's backup of a cluster that kept running, Monday's backup qualifies, but that
     * other cluster's Tuesday backup does not.
     */
    private static boolean precedes(StoredBackups.Source backup, ClusterView cluster) {
        MemberFacts own = cluster.census.reference();
        long history = historyOf(backup);
        return !backup.lineage().isEmpty()
                && own.getHistoriesList().contains(history)
                && backup.revisions().get(Groups.FIRST)
                        <= own.getRestoredRevisionsOrDefault(history, Long.MAX_VALUE);
    }

    /** What a restore would keep, as a sentence; empty without {@code --backups}. */
    static Optional<String> describe(ClusterView cluster) {
        return choose(cluster)
                .map(backup ->
                        ("A restore of %s would keep the writes up to %s,"
                                        + " if 'kvctl backup verify %s' passes it.")
                                .formatted(backup.name(), backup.time(), destination(cluster)));
    }

    /**
     * The number of revisions by which the chosen backup is ahead of a replica; negative if the
     * replica might be ahead. The calculation assumes that each log entry that the replica has not
     * applied yet will add one revision.
     */
    static long changesBeyond(ClusterView cluster, GroupReplicaFacts replica) {
        Group own = replica.getGroup();
        long unapplied = Math.max(0, replica.getLastIndex() - own.getAppliedIndex());
        return choose(cluster)
                        .flatMap(StoredBackups.Summary::source)
                        .map(source -> source.revisions().get(own.getNumber()))
                        .orElse(0L)
                - (own.getRevision() + unapplied);
    }

    /**
     * Whether restoring the chosen backup keeps more data than a disaster recovery from the
     * surviving replicas. True if no replica is ahead of the backup, and in at least one group the
     * backup is ahead of every replica.
     */
    static boolean keepsMost(ClusterView cluster) {
        List<Node> holders = cluster.where(node -> node.facts().getGroupsCount() > 0);
        LongSummaryStatistics leads =
                holders.stream()
                        .flatMap(node -> node.facts().getGroupsList().stream())
                        .collect(
                                Collectors.toMap(
                                        replica -> replica.getGroup().getNumber(),
                                        replica -> changesBeyond(cluster, replica),
                                        Math::min))
                        .values()
                        .stream()
                        .collect(Collectors.summarizingLong(Long::longValue));
        // If any node holds a leaderless (quorum) keyspace, the result is false. Such a keyspace
        // has no revision, so there is no way to show that the backup is newer than its replicas.
        return leads.getMin() >= 0
                && leads.getMax() > 0
                && holders.stream().allMatch(node -> node.facts().getRingsCount() == 0);
    }

    static Step ofCluster(ClusterView cluster) {
        Optional<StoredBackups.Summary> backup = choose(cluster);
        List<String> argv = new ArrayList<>(List.of("backup", "restore", destination(cluster)));
        backup.ifPresent(summary -> argv.addAll(flags(summary)));
        if (cluster.status.getEngine().equals("paxos"))
            Collections.addAll(argv, "--engine", "paxos");
        cluster.facts.inspected().stream()
                .map(DirectoryReport::getClusterName)
                .filter(name -> !name.isEmpty() && !name.equals("quorate"))
                .findFirst()
                .ifPresent(name -> Collections.addAll(argv, "--cluster-name", name));
        String which =
                describe(cluster)
                        .orElse(
                                cluster.facts.backups().isEmpty()
                                        ? "With --backups DEST, the doctor says what that keeps."
                                        : "The doctor finds none there that is surely the"
                                                + " last of this cluster: see 'kvctl backup"
                                                + " list "
                                                + destination(cluster)
                                                + "', and choose with --name.");
        List<Loss> losses = new ArrayList<>();
        cluster.groups.forEach(group -> losses.addAll(lossesOf(group, backup)));
        // The doctor may not know all keyspaces if the metadata group (group 1) has an empty log or
        // no leader. In both cases, warn that the restore can lose data in any keyspace ("*").
        if (!cluster.hasLog()) losses.replaceAll(Restores::ofEveryKeyspace);
        else if (cluster.first().leader().isEmpty()) losses.add(Loss.IN_EVERY_KEYSPACE);
        cluster.rings.forEach(ring ->
                losses.add(
                        ring.loss(
                                lacks(backup, ring.location().getGroup())
                                        ? Loss.Extent.ALL
                                        : Loss.Extent.UNREPLICATED)));
        if (cluster.groups.isEmpty())
            losses.add(new Loss(Loss.EVERY_KEYSPACE, Loss.Extent.UNREPLICATED, 0, false));
        return Step.of(
                        Step.Kind.RESTORE_CLUSTER,
                        "Begin a new cluster from a backup. "
                                + which
                                + " The command checks it, and prints how to start each node."
                                + " Stop any old node before you do that."
                                + " For other machines"
                                + " than before, add --initial-cluster ID=HOST:PEER_PORT,..."
                                + " Ask about the new cluster without --gone.",
                        List.of(new Action.Restore(argv)))
                .losing(losses);
    }

    /**
     * Extends the summary of a step that empties leaderless (quorum) keyspaces. The added text
     * explains how to copy their keys back from a backup. Other steps are returned unchanged.
     */
    static Step withRingsFromBackup(ClusterView cluster, Step step) {
        Optional<StoredBackups.Summary> backup = choose(cluster);
        List<RingState> emptied =
                cluster.rings(ring ->
                        step.losses().contains(ring.loss(Loss.Extent.ALL))
                                && !lacks(backup, ring.location().getGroup()));
        if (emptied.isEmpty()) return step;
        String names = Words.keyspaces(ClusterView.keyspaces(List.of(), emptied));
        return step.withSummary(step.summary() + " " + copyOut(cluster, names, "--r 1"));
    }

    /**
     * The leaderless (quorum) keyspaces that a disaster recovery or a standby promotion might have
     * emptied. A keyspace is listed if it has no keys now, but exists in the chosen backup, and
     * that backup is older than the disaster recovery or promotion.
     */
    static List<RingState> emptiedRings(ClusterView cluster) {
        List<Long> histories = cluster.census.reference().getHistoriesList();
        Optional<StoredBackups.Source> backup =
                choose(cluster).flatMap(StoredBackups.Summary::source);
        if (!cluster.hasRecovered()
                || backup.isEmpty()
                || histories.isEmpty()
                || historyOf(backup.get()) == histories.getLast()) return List.of();
        return cluster.rings(ring -> {
            int group = ring.location().getGroup();
            return backup.get().revisions().containsKey(group)
                    && cluster.where(Node::isUp).stream()
                            .flatMap(node -> node.ringReplica(group).stream())
                            .allMatch(replica -> replica.getKeys() == 0);
        });
    }

    /** The groups that are in the backup chosen for a restore, but no longer in the cluster. */
    static List<Integer> missingGroups(ClusterView cluster) {
        Set<Integer> saved =
                choose(cluster)
                        .flatMap(StoredBackups.Summary::source)
                        .map(source -> source.revisions().keySet())
                        .orElse(Set.of());
        Set<Integer> present = new TreeSet<>(Set.of(Groups.FIRST));
        cluster.directory.getLocationsList().stream()
                .filter(location -> !location.getDeleting())
                .forEach(location -> present.add(location.getGroup()));
        if (!cluster.hasLog()) return List.of();
        return saved.stream().filter(group -> !present.contains(group)).toList();
    }

    /**
     * Instructions for copying keys out of a backup through a temporary node, for data that {@code
     * keyspace restore} cannot extract: a quorum keyspace or a single partition.
     */
    static String copyOut(ClusterView cluster, String what, String exportFlags) {
        return ("If a backup has %s, copy its keys once the cluster works again. 'kvctl backup"
                        + " restore %s --initial-cluster tmp=127.0.0.1:7299' prints how to"
                        + " start a temporary node. Run 'kvctl export FILE --keyspace NAME"
                        + " %s' against that node, 'kvctl import FILE --keyspace NAME'"
                        + " against the cluster, and stop the node.")
                .formatted(what, destination(cluster), exportFlags);
    }

    static String destination(ClusterView cluster) {
        return cluster.facts.backups().map(Facts.Backups::destination).orElse("DEST");
    }

    /**
     * Advice on getting a lost group's keys back from a backup. Empty if {@link #ofKeyspace}
     * already offers a step that restores them.
     */
    static String hint(ClusterView cluster, GroupState group) {
        if (cluster.facts.backups().isEmpty())
            return "With --backups DEST, the doctor looks for a backup.";
        Optional<StoredBackups.Summary> backup = choose(cluster);
        if (group.location.getPartition())
            return copyOut(cluster, "a lost partition", "--partition N");
        if (backup.flatMap(StoredBackups.Summary::source).isPresent()
                && !lacks(backup, group.number())) return "";
        return ("No backup is known to have its group. If one has an earlier keyspace of that"
                        + " name, as before a restore, 'kvctl backup fetch' and 'kvctl keyspace"
                        + " restore FILE --from %s --as NEW' bring that back.")
                .formatted(group.location.getKeyspace());
    }

    /**
     * A copy of {@code loss} whose keyspace name is the wildcard "*" (all keyspaces). Used when the
     * nodes' logs are empty, because the doctor then cannot tell which keyspaces existed.
     */
    private static Loss ofEveryKeyspace(Loss loss) {
        return new Loss(Loss.EVERY_KEYSPACE, loss.extent(), loss.changes(), false);
    }

    static List<String> flags(StoredBackups.Summary backup) {
        return backup.isEncrypted()
                ? List.of("--name", backup.name(), "--identity", "KEY_FILE")
                : List.of("--name", backup.name());
    }

    private static boolean lacks(Optional<StoredBackups.Summary> backup, int group) {
        return backup.flatMap(StoredBackups.Summary::source)
                .filter(source -> !source.revisions().containsKey(group))
                .isPresent();
    }

    private static List<Loss> lossesOf(GroupState group, Optional<StoredBackups.Summary> backup) {
        if (lacks(backup, group.number())) return group.losses(Loss.Extent.ALL, 0);
        long now =
                group.replicas().values().stream()
                        .mapToLong(replica -> replica.getGroup().getRevision())
                        .max()
                        .orElse(0);
        long changes =
                backup.flatMap(StoredBackups.Summary::source)
                        .map(source -> now - source.revisions().get(group.number()))
                        .orElse(0L);
        return changes > 0
                ? group.losses(Loss.Extent.KNOWN, changes)
                : group.losses(Loss.Extent.UNREPLICATED, 0);
    }

    /**
     * The step that restores an unpartitioned keyspace from the backup after its group has lost all
     * keys; empty if the backup lacks that group.
     */
    static Optional<Step> ofKeyspace(ClusterView cluster, GroupState group, Action recover) {
        Optional<StoredBackups.Summary> backup =
                choose(cluster).filter(summary -> summary.source().isPresent());
        if (backup.isEmpty() || group.location.getPartition() || lacks(backup, group.number()))
            return Optional.empty();
        var commands = new Commands(cluster);
        String name = group.location.getKeyspace();
        String file = commands.file(name, "qs");
        List<String> fetch =
                new ArrayList<>(List.of("backup", "fetch", destination(cluster), file));
        fetch.addAll(flags(backup.get()));
        List<String> restore =
                new ArrayList<>(List.of("keyspace", "restore", file, "--from", name));
        int members = cluster.membersOf(cluster.primarySite()).size();
        if (group.isPlaced())
            Collections.addAll(
                    restore,
                    "--copies",
                    Integer.toString(Math.min(members, group.location.getCopies())));
        List<Action> actions = new ArrayList<>(List.of(new Action.Kvctl(fetch)));
        String number = Integer.toString(group.number());
        Action delete = commands.kvctl("keyspace", "delete", name, "--if-group", number);
        if (group.replicas().isEmpty()) {
            Collections.addAll(actions, delete, new Action.MustFinish());
        } else {
            // Stop the clients, recover the damaged group, and then delete it. The delete works
            // only after 'keyspace recover' has replaced the group with an empty one. Running
            // clients could write to that empty group, and the delete would discard their writes.
            var stopClients = new Action.StopClients(List.of(name));
            Collections.addAll(actions, stopClients, recover, new Action.MustFinish(), delete);
        }
        actions.add(commands.kvctl(cluster.where(Node::isUp), restore));
        String summary =
                "Restore '"
                        + name
                        + "' as it was at "
                        + backup.get().time()
                        + ". Its grants end with its deletion, so give them again."
                        + " Add --owner USER to the restore if it was a user's home,"
                        + " and --engine if it had its own."
                        + Commands.AS_ROOT;
        return Optional.of(
                Step.of(Step.Kind.RESTORE_KEYSPACE, summary, actions)
                        .losing(group.losses(Loss.Extent.UNREPLICATED, 0))
                        .tearing(tornByRestore(cluster, List.of(group))));
    }

    /**
     * The keyspaces in which restoring {@code groups} could leave a cross-group transaction partly
     * applied.
     *
     * <p>The cluster records which consensus groups have shared a transaction, and the result
     * normally comes from that record. If the cluster's epoch is above 0, however, an earlier
     * restore, disaster recovery or standby promotion has erased the record. The result is then the
     * keyspaces of all consensus groups.
     */
    static List<String> tornByRestore(ClusterView cluster, List<GroupState> groups) {
        return cluster.epoch > 0
                ? ClusterView.keyspaces(cluster.groups)
                : LostData.partners(cluster, groups);
    }
}
