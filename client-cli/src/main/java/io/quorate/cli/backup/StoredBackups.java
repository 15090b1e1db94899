package io.quorate.cli.backup;

import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.cli.base.LibraryLogs;
import io.quorate.client.Groups;
import io.quorate.client.Lineage.History;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The backups at a destination, as their names and manifests describe them. Listing the backups
 * neither downloads nor checks their data.
 *
 * @param all the backups, oldest first
 * @param newest the backup that a restore uses if {@code --name} is not given. Empty if there is no
 *     backup. Also empty if the backups are not all on one timeline, because they come from
 *     unrelated clusters or from timelines that have diverged
 */
public record StoredBackups(List<Summary> all, Optional<Summary> newest) {

    /**
     * One backup at the destination.
     *
     * @param time the backup has every write that was acknowledged before this time
     * @param source empty if the backup has no readable manifest; release 0.4.0 wrote no manifests
     */
    public record Summary(
            String name, Instant time, boolean isEncrypted, Optional<Source> source) {}

    /**
     * The cluster that a backup was taken from.
     *
     * @param lineage the timelines of the cluster's data, oldest first. Each restore or failover
     *     begins a new timeline, and the backup belongs to the last one. The list is empty if the
     *     cluster version (the feature level that all members support) was below 10
     * @param revisions the revision of each consensus group in the backup, keyed by group number
     */
    public record Source(
            long clusterId, List<History> lineage, SortedMap<Integer, Long> revisions) {}

    /**
     * Lists a directory or {@code s3://BUCKET/PREFIX}.
     *
     * @throws IllegalArgumentException if the destination is neither
     * @throws IOException if it cannot be listed
     */
    public static StoredBackups at(String destination, Map<String, String> environment)
            throws IOException {
        LibraryLogs.silence();
        try (var store = new BackupStore(Destination.of(destination, environment))) {
            List<Entry> backups = store.list();
            Optional<Entry> newest =
                    backups.isEmpty()
                            ? Optional.empty()
                            : NewestBackup.among(backups, Instant.now());
            return new StoredBackups(
                    backups.stream().map(StoredBackups::summary).toList(),
                    newest.map(StoredBackups::summary));
        }
    }

    private static Summary summary(Entry backup) {
        Optional<Source> source = backup.manifest().map(StoredBackups::source);
        return new Summary(backup.name(), backup.time(), backup.isEncrypted(), source);
    }

    private static Source source(BackupManifest manifest) {
        var revisions = new TreeMap<>(manifest.revisions());
        revisions.put(Groups.FIRST, manifest.revision());
        return new Source(manifest.clusterId(), manifest.lineage(), revisions);
    }
}
