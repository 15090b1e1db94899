package io.quorate.cli.backup;

import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.client.Lineage.History;
import io.quorate.client.Lineage.Origin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Finds the newest of the backups stored in one place. A backup counts as the newest only if every
 * other backup holds an earlier state of the same data.
 */
final class NewestBackup {

    /**
     * How far in the future a backup's timestamp can lie and still be trusted. This allows for
     * clock skew between machines.
     */
    private static final Duration CLOCK_OFFSET_MAX = Duration.ofMinutes(5);

    private NewestBackup() {}

    /**
     * Returns the last backup of the list, if that backup is certainly the newest. The result is
     * empty in two cases:
     *
     * <ul>
     *   <li>Another backup is not an earlier state of the same data. For example, it comes from
     *       another cluster, or has writes that a restore discarded.
     *   <li>There are several backups, and the age of the last is unknown: it has no manifest, and
     *       its timestamp is in the future.
     * </ul>
     *
     * @param backups oldest first, and at least one
     */
    static Optional<Entry> among(List<Entry> backups, Instant now) {
        Entry last = backups.getLast();
        List<Entry> others = backups.subList(0, backups.size() - 1);
        boolean isNewest =
                last.manifest().isPresent()
                        ? others.stream().allMatch(backup -> precedes(backup, last, backups))
                        : others.isEmpty() || last.time().isBefore(now.plus(CLOCK_OFFSET_MAX));
        return isNewest ? Optional.of(last) : Optional.empty();
    }

    private static boolean precedes(Entry backup, Entry last, List<Entry> all) {
        BackupManifest newest = last.manifest().orElseThrow();
        if (backup.manifest().isEmpty()) {
            // This backup has no manifest, so an old release saved it. It counts as an earlier
            // state of 'last' only if both conditions hold: the cluster was upgraded from an old
            // release, and this backup is older than every backup that has a manifest.
            return isUpgraded(newest)
                    && all.stream()
                            .filter(entry -> entry.manifest().isPresent())
                            .allMatch(entry -> backup.time().isBefore(entry.time()));
        }
        BackupManifest earlier = backup.manifest().get();
        return earlier.hasId() ? precedes(earlier, newest) : precedesWithoutId(earlier, newest);
    }

    /**
     * Whether the backup's cluster ever ran a release that predates timeline ids. A timeline id
     * identifies one history of the data, and changes with each restore or failover.
     */
    private static boolean isUpgraded(BackupManifest backup) {
        return backup.lineage().isEmpty() || backup.lineage().getFirst().origin() == Origin.UPGRADE;
    }

    /**
     * Whether the backup {@code newest} holds a later state of the same data as the backup {@code
     * earlier}, and is therefore the better one to restore.
     *
     * <p>Each restore or failover begins a new timeline of the data, which branches off the old
     * timeline. If {@code earlier} is from an old timeline and {@code newest} is from the new
     * timeline, the result is true, except in two cases:
     *
     * <ul>
     *   <li>{@code earlier} was saved after the first backup of the new timeline. This shows that
     *       the old cluster kept running.
     *   <li>A restore went back to a lower revision, and so discarded writes that {@code earlier}
     *       contains. Writes lost in a failover do not count, because the same cluster continued.
     * </ul>
     */
    private static boolean precedes(BackupManifest earlier, BackupManifest newest) {
        OptionalInt at = earlier.positionIn(newest.lineage());
        if (at.isEmpty()) return false;
        if (at.getAsInt() == newest.lineage().size() - 1)
            return earlier.revision() <= newest.revision() && !newest.hasForkedFrom(earlier);
        History next = newest.lineage().get(at.getAsInt() + 1);
        return earlier.sequence() < newest.firstSequence()
                && (next.origin() == Origin.FAILOVER || earlier.revision() <= next.baseRevision());
    }

    /**
     * Whether the backup {@code newest} holds a later state of the same data as the backup {@code
     * earlier}, judged by their cluster ids and revisions.
     *
     * <p>Backups are normally compared by their timeline ids, which change with each restore or
     * failover. This method is the fallback for an {@code earlier} backup without such an id.
     */
    private static boolean precedesWithoutId(BackupManifest earlier, BackupManifest newest) {
        List<History> lineage = newest.lineage();
        boolean isRestoredSince =
                lineage.stream()
                        .skip(earlier.lineage().size())
                        .anyMatch(history -> history.origin() == Origin.RESTORE);
        boolean isBeforeIds = earlier.lineage().isEmpty() && !lineage.isEmpty();
        long revisionMax = isBeforeIds ? lineage.getFirst().baseRevision() : newest.revision();
        return (earlier.clusterId() == newest.clusterId() || isRestoredSince)
                && earlier.revision() <= revisionMax;
    }
}
