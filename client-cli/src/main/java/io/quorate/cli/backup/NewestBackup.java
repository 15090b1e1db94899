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
 * Finds the newest of the backups stored in one place. A backup is the newest if its data is a
 * later state of the data in each of the other backups.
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
     *   <li>The backups come from unrelated or forked histories (timelines of a cluster's data).
     *   <li>There are several backups, and the last has no manifest and a timestamp in the future.
     *       Without a manifest, only the timestamp can order a backup.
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
            // A backup without a manifest comes from an old release. Such a backup counts as older
            // than the last backup only if the cluster once ran an old release, and the backup's
            // timestamp is earlier than that of every backup with a manifest.
            return isUpgraded(newest)
                    && all.stream()
                            .filter(entry -> entry.manifest().isPresent())
                            .allMatch(entry -> backup.time().isBefore(entry.time()));
        }
        BackupManifest earlier = backup.manifest().get();
        return earlier.hasId() ? precedes(earlier, newest) : precedesWithoutId(earlier, newest);
    }

    /** Whether the backup's cluster ever ran an old release that had no history (timeline) ids. */
    private static boolean isUpgraded(BackupManifest backup) {
        return backup.lineage().isEmpty() || backup.lineage().getFirst().origin() == Origin.UPGRADE;
    }

    /**
     * Whether {@code newest} is a later state of the same data as {@code earlier}, so that a
     * restore should prefer {@code newest}.
     *
     * <p>Each restore or failover begins a new timeline of the data, which branches off the old
     * timeline at some revision. If {@code earlier} is from an old timeline, the result is false in
     * two cases:
     *
     * <ul>
     *   <li>{@code earlier} was saved after the new timeline's first backup, which shows that the
     *       old cluster kept running.
     *   <li>The old timeline ended with a restore, and {@code earlier} has writes from after the
     *       restored revision. This does not apply to a failover, because there the same cluster
     *       continued, even if it lost writes.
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
     * Whether {@code newest} is a later state of the same data as {@code earlier}, whose history
     * (timeline) has no id. Only the cluster ids and the revisions can decide that.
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
