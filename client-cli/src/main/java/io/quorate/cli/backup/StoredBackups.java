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
 * @param all oldest first
 * @param newest the backup that a restore takes without {@code --name}; empty if there is no
 *     backup, or if the backups come from unrelated or forked histories (timelines)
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
     * @param lineage the cluster's histories (timelines), oldest first. Each restore or failover
     *     begins a new history, and the backup belongs to the last. Empty before cluster version 10
     * @param revisions the revision of each group in the backup, by the group's number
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
