package io.quorate.cli.backup;

import io.quorate.cli.backup.BackupManifest.Fork;
import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.client.Groups;
import io.quorate.client.Lineage;
import io.quorate.client.Lineage.History;
import io.quorate.client.Lineage.Origin;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Decides which backups at a destination belong to a given cluster, and which of that cluster's
 * backups have expired. All other backups are called foreign: {@code kvctl backup save --keep}
 * neither counts nor deletes foreign backups.
 */
final class Retention {

    private final Lineage cluster;
    private final List<Entry> entries;
    private final List<Entry> own;

    /**
     * The manifests of the backups that were saved after the cluster's disks were rolled back to an
     * older state. The {@code forks} field of such a manifest lists the earlier backups whose
     * writes the cluster lost.
     */
    private final List<BackupManifest> afterForks;

    /**
     * @param cluster the cluster's revision and its timelines (each restore or failover begins a
     *     new timeline). The revision must not be older than the cluster's newest backup. Otherwise
     *     this class wrongly concludes that the cluster has lost writes since that backup
     * @param entries the backups and the leftovers of failed uploads, oldest first
     */
    Retention(Lineage cluster, List<Entry> entries) {
        this.cluster = cluster;
        this.entries = entries;
        this.afterForks = manifests().filter(manifest -> !manifest.forks().isEmpty()).toList();
        this.own =
                entries.stream()
                        .filter(backup -> isCurrent(backup) || isBeforeFailover(backup))
                        .toList();
    }

    private Stream<BackupManifest> manifests() {
        return entries.stream().flatMap(backup -> backup.manifest().stream());
    }

    private boolean isForked(BackupManifest backup) {
        return afterForks.stream().anyMatch(later -> later.hasForkedFrom(backup));
    }

    private boolean isForked(Entry entry) {
        return entry.manifest().filter(this::isForked).isPresent();
    }

    private String history() {
        return BackupManifest.historyOf(cluster.histories());
    }

    /**
     * Whether the cluster has a history id, which identifies the timeline of its data since the
     * last restore or failover. Backups are matched to the cluster by that id, so without an id no
     * backup counts as the cluster's own.
     */
    boolean hasId() {
        return !history().equals(BackupManifest.UNKNOWN);
    }

    /**
     * Whether a backup was saved from this cluster since its last restore or failover, and the
     * cluster still has all of the backup's writes. A cluster loses writes if its disks are rolled
     * back to an older state. One sign of a rollback is a backup with a higher revision than the
     * cluster's.
     */
    private boolean isCurrent(Entry entry) {
        return hasId()
                && entry.history().equals(history())
                && entry.revision() <= cluster.header().revision()
                && !isForked(entry);
    }

    /**
     * Whether a backup was taken before a failover, and still counts as this cluster's own. This
     * matters because {@code kvctl backup save --keep} deletes only the cluster's own backups.
     *
     * <p>Each failover ends one timeline of the data (a {@code History}) and begins a new one.
     * Here, a failover is any of these: a standby site is promoted, the cluster recovers from a
     * lost majority, or a consensus group or replicas are lost.
     *
     * <p>A backup from an old timeline is the cluster's own only if all of these hold:
     *
     * <ul>
     *   <li>Every later timeline began with a failover, and not, for example, with a restore.
     *   <li>The old timeline has a later backup. The last backup of a timeline must be kept,
     *       because it might hold writes that the failover lost.
     *   <li>All backups of the old timeline are older than the first backup of the current
     *       timeline. Otherwise the old timeline is still running, as a separate cluster.
     *   <li>No rollback of the cluster's disks has undone writes that the backup holds.
     * </ul>
     */
    private boolean isBeforeFailover(Entry entry) {
        List<History> lineage = cluster.histories();
        int at =
                entry.manifest()
                        .map(manifest -> manifest.positionIn(lineage).orElse(-1))
                        .orElse(-1);
        if (at < 0 || at == lineage.size() - 1) return false;
        List<History> since = lineage.subList(at + 1, lineage.size());
        long last =
                entries.stream()
                        .filter(backup ->
                                backup.isComplete() && backup.history().equals(entry.history()))
                        .mapToLong(Entry::sequence)
                        .max()
                        .orElse(0);
        return since.stream().allMatch(history -> history.origin() == Origin.FAILOVER)
                && !isForked(entry)
                && entry.sequence() < last
                && last < firstSequence();
    }

    private long nextSequence() {
        return entries.stream().mapToLong(Entry::sequence).max().orElse(0) + 1;
    }

    private long firstSequence() {
        return entries.stream()
                .filter(this::isCurrent)
                .flatMap(backup -> backup.manifest().stream())
                .mapToLong(BackupManifest::firstSequence)
                .min()
                .orElseGet(this::nextSequence);
    }

    /**
     * The manifest for the cluster's next backup. {@code revisions} holds that backup's revision in
     * each group, by group number.
     */
    BackupManifest nextManifest(SortedMap<Integer, Long> revisions) {
        return new BackupManifest(
                nextSequence(),
                firstSequence(),
                cluster.header().clusterId(),
                revisions.get(Groups.FIRST),
                cluster.histories(),
                revisions.tailMap(Groups.FIRST + 1),
                hasId() ? forks(revisions) : List.of());
    }

    /**
     * Finds the backups that hold writes which the cluster has lost. The cluster loses writes if
     * its disks are rolled back to an older state. Considers only backups saved since the last
     * restore or failover.
     *
     * <p>Right after a rollback, these backups have a higher revision than the cluster. That
     * evidence disappears as new writes raise the cluster's revision. So each new manifest records
     * this method's result, and later calls include the recorded results.
     */
    private List<Fork> forks(SortedMap<Integer, Long> revisions) {
        List<BackupManifest> earlier =
                manifests().filter(manifest -> manifest.history().equals(history())).toList();
        Set<Fork> forks = new LinkedHashSet<>();
        for (BackupManifest backup : earlier) forks.addAll(backup.forks());
        forks.removeIf(
                fork -> earlier.stream().noneMatch(manifest -> fork.contains(manifest.sequence())));
        LongSummaryStatistics ahead =
                earlier.stream()
                        .filter(manifest -> manifest.isAheadOf(revisions) && !isForked(manifest))
                        .mapToLong(BackupManifest::sequence)
                        .summaryStatistics();
        if (ahead.getCount() > 0) forks.add(new Fork(ahead.getMin(), ahead.getMax()));
        return List.copyOf(forks);
    }

    /**
     * The complete backups of the cluster's current history (timeline). Only these backups decide
     * when the next scheduled backup is due.
     */
    List<Entry> current() {
        return entries.stream().filter(backup -> backup.isComplete() && isCurrent(backup)).toList();
    }

    List<Entry> foreign() {
        return entries.stream()
                .filter(backup -> backup.isComplete() && !own.contains(backup))
                .toList();
    }

    /**
     * The timeline ids of the foreign backups. A timeline is a cluster's data from one restore or
     * failover to the next. kvctl suggests these ids for {@code kvctl backup delete --history}.
     * This cluster's current timeline is left out, so that the suggested command cannot delete
     * current backups.
     */
    List<String> foreignHistories() {
        return foreign().stream()
                .map(Entry::history)
                .filter(other -> !other.equals(history()))
                .distinct()
                .toList();
    }

    /**
     * The cluster's expired backups, and its expired leftovers of failed uploads. This method keeps
     * {@code count} complete backups, counting back from and including {@code newest}. Everything
     * older than the kept backups has expired.
     */
    List<Entry> expired(int count, Entry newest) {
        List<Entry> backups = own.stream().filter(Entry::isComplete).toList();
        int oldestKept = backups.indexOf(newest) + 1 - count;
        return oldestKept < 0 ? List.of() : own.subList(0, own.indexOf(backups.get(oldestKept)));
    }
}
