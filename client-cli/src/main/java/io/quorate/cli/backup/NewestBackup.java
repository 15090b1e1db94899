package io.quorate.cli.backup;

import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.client.Lineage.History;
import io.quorate.client.Lineage.Origin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Finds the backup at a destination that continues all the others. */
final class NewestBackup {

    /** How far the clock that saved a backup may be ahead before its time counts as wrong. */
    private static final Duration CLOCK_OFFSET_MAX = Duration.ofMinutes(5);

    private NewestBackup() {}

    /**
     * The last backup; empty if there are unrelated or forked histories, or if only a wrong time
     * says that it is the last.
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
            // Only its time shows that such a backup is from before the upgrade.
            return isUpgraded(newest)
                    && all.stream()
                            .filter(entry -> entry.manifest().isPresent())
                            .allMatch(entry -> backup.time().isBefore(entry.time()));
        }
        BackupManifest earlier = backup.manifest().get();
        return earlier.hasId() ? precedes(earlier, newest) : precedesWithoutId(earlier, newest);
    }

    /** Whether the cluster has run with a release that gave histories no ids. */
    private static boolean isUpgraded(BackupManifest backup) {
        return backup.lineage().isEmpty() || backup.lineage().getFirst().origin() == Origin.UPGRADE;
    }

    /**
     * An ancestor has forked off if it went on saving, or if its backup has writes that a restore
     * left out. A failover may have lost writes too, but there the same cluster went on.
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

    /** Without an id, only the cluster's id and the revisions can tell histories apart. */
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
