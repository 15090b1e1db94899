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
 * Decides which backups at a destination are a cluster's own, and which of those have expired. All
 * others are foreign: a save neither counts nor deletes them.
 */
final class Retention {

    private final Lineage cluster;
    private final List<Entry> entries;
    private final List<Entry> own;

    /**
     * The manifests that record a rollback of the cluster's disks. Their {@code forks} list the
     * earlier backups that hold writes which the rollback lost.
     */
    private final List<BackupManifest> afterForks;

    /**
     * @param cluster the cluster's histories and current revision; that revision must be at least
     *     the revision of the cluster's newest backup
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

    /** Whether the cluster's history has an id. Without one, no backup is provably its own. */
    boolean hasId() {
        return !history().equals(BackupManifest.UNKNOWN);
    }

    /**
     * Whether a backup belongs to the cluster's current history (timeline). A backup with a higher
     * revision than the cluster's does not: the cluster's disks must have been reverted to an older
     * state since it was saved.
     */
    private boolean isCurrent(Entry entry) {
        return hasId()
                && entry.history().equals(history())
                && entry.revision() <= cluster.header().revision()
                && !isForked(entry);
    }

    /**
     * Whether a backup is from before a failover of this cluster, and so counts as the cluster's
     * own and may expire. A failover (a standby's promotion, a recovery, or the loss of a group or
     * of replicas) begins a new history (timeline). For a backup of an old history, all of these
     * must hold:
     *
     * <ul>
     *   <li>Every later history began with a failover.
     *   <li>The backup is not its history's last one, which may hold writes that the failover lost.
     *   <li>The old history has no backup newer than the current history's first. Such a backup
     *       shows that the old history still runs, as a separate cluster.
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

    /** The manifest for the cluster's next backup, which has these revisions of its groups. */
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
     * The earlier backups of this history that have writes which the next backup lacks, because the
     * cluster's disks were rolled back. Such a backup is recognized by a revision above the
     * cluster's, but only until the cluster catches up. So each manifest also copies this list from
     * the earlier manifests.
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
     * The complete backups of the cluster's current history. Only these decide when the next
     * scheduled backup is due.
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
     * The history ids of the backups that are not this cluster's own. Omits the current history's
     * id, since deleting by that id would delete current backups too.
     */
    List<String> foreignHistories() {
        return foreign().stream()
                .map(Entry::history)
                .filter(other -> !other.equals(history()))
                .distinct()
                .toList();
    }

    /**
     * The entries to delete in order to keep {@code count} backups, of which {@code newest} is the
     * last. These are this cluster's backups and leftovers of failed uploads that are older than
     * the oldest backup to keep.
     */
    List<Entry> expired(int count, Entry newest) {
        List<Entry> backups = own.stream().filter(Entry::isComplete).toList();
        int oldestKept = backups.indexOf(newest) + 1 - count;
        return oldestKept < 0 ? List.of() : own.subList(0, own.indexOf(backups.get(oldestKept)));
    }
}
