package io.quorate.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Groups;
import io.quorate.client.Lineage.History;
import io.quorate.client.Lineage.Origin;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Identifies the cluster and the history that a backup comes from. A history is a timeline of the
 * cluster's data; each restore or failover begins a new history. The manifest is stored beside the
 * backup as plain text, even if the backup is encrypted.
 *
 * @param sequence this backup's number. The backups at one destination are numbered in order: a new
 *     backup gets the highest existing number plus one
 * @param firstSequence the sequence number of this history's first backup at the destination, even
 *     if that backup has been deleted since
 * @param revision the backup's revision in consensus group 1, which stores the default keyspace
 * @param lineage the cluster's histories, oldest first. Empty if the cluster version (the feature
 *     level that all members support) was below 10
 * @param revisions the revisions of the other groups in the backup, by group number
 * @param forks the earlier backups of this history that contain writes which the cluster later
 *     lost, because its disks were reverted to an older state
 */
record BackupManifest(
        long sequence,
        long firstSequence,
        long clusterId,
        long revision,
        List<History> lineage,
        SortedMap<Integer, Long> revisions,
        List<Fork> forks) {

    /**
     * A range of backups that contain writes which the cluster later lost, because its disks were
     * reverted to an older state. Both ends are sequence numbers of backups, and are inclusive.
     */
    record Fork(long first, long last) {

        boolean contains(long sequence) {
            return first <= sequence && sequence <= last;
        }
    }

    /**
     * The placeholder that users see instead of a history (timeline) id, if the history has no id
     * or the backup has no manifest.
     */
    static final String UNKNOWN = "unknown";

    /** The size limit for reading a manifest: about six times the size of the largest valid one. */
    static final int BYTES_MAX = 256 << 10;

    private static final Pattern HEAD =
            Pattern.compile(
                    """
                    quorate backup manifest 1
                    sequence: (\\d+)
                    first sequence: (\\d+)
                    cluster: (\\p{XDigit}{16})
                    revision: (\\d+)
                    """);

    private static final Pattern HISTORY =
            Pattern.compile("history: (\\p{XDigit}{16}) (\\w+) (\\d+)\n");

    private static final Pattern GROUP = Pattern.compile("group: (\\d+) (\\d+)\n");

    private static final Pattern FORK = Pattern.compile("fork: (\\d+) (\\d+)\n");

    /**
     * The id of the last history (timeline) in the list, in hexadecimal. Returns {@link #UNKNOWN}
     * if the list is empty or that history has no id.
     */
    static String historyOf(List<History> lineage) {
        boolean hasId = !lineage.isEmpty() && lineage.getLast().id() != 0;
        return hasId ? HexFormat.of().toHexDigits(lineage.getLast().id()) : UNKNOWN;
    }

    String history() {
        return historyOf(lineage);
    }

    /** The cluster id in hexadecimal. */
    String cluster() {
        return HexFormat.of().toHexDigits(clusterId);
    }

    boolean hasId() {
        return !history().equals(UNKNOWN);
    }

    /**
     * Whether two backups come from the same timeline ("history") of a cluster's data. Each restore
     * or failover begins a new timeline. The cluster ids are compared too, because timelines from
     * old releases have no id.
     */
    boolean isOfSameHistory(BackupManifest other) {
        return clusterId == other.clusterId && history().equals(other.history());
    }

    /** The highest revision of any group. */
    long highestRevision() {
        return revisions.values().stream().reduce(revision, Math::max);
    }

    /**
     * Finds this backup's history in the list {@code other}, and returns its index. Empty if the
     * history is not in the list, or has no id. A history is a timeline of a cluster's data; each
     * restore or failover begins a new one.
     */
    OptionalInt positionIn(List<History> other) {
        if (!hasId()) return OptionalInt.empty();
        return IntStream.range(0, other.size())
                .filter(i -> other.get(i).id() == lineage.getLast().id())
                .findFirst();
    }

    /**
     * Whether any consensus group has a higher revision in this backup than in {@code other}.
     *
     * @param other a revision for each group, keyed by group number
     */
    boolean isAheadOf(SortedMap<Integer, Long> other) {
        return revision > other.get(Groups.FIRST)
                || revisions.entrySet().stream()
                        .anyMatch(entry ->
                                entry.getValue()
                                        > other.getOrDefault(entry.getKey(), Long.MAX_VALUE));
    }

    /**
     * Whether this backup is known to lack some writes of the backup {@code earlier}, because the
     * cluster's disks were reverted to an older state between the two backups.
     */
    boolean hasForkedFrom(BackupManifest earlier) {
        return history().equals(earlier.history())
                && forks.stream().anyMatch(fork -> fork.contains(earlier.sequence));
    }

    String encode() {
        var text = new StringBuilder("quorate backup manifest 1\n");
        text.append("sequence: " + sequence + "\n");
        text.append("first sequence: " + firstSequence + "\n");
        text.append("cluster: " + cluster() + "\n");
        text.append("revision: " + revision + "\n");
        for (History history : lineage) {
            text.append("history: " + HexFormat.of().toHexDigits(history.id()));
            text.append(" " + history.origin().name().toLowerCase(Locale.ROOT));
            text.append(" " + history.baseRevision() + "\n");
        }
        revisions.forEach(
                (group, revision) -> text.append("group: " + group + " " + revision + "\n"));
        for (Fork fork : forks) text.append("fork: " + fork.first() + " " + fork.last() + "\n");
        var checksum = new CRC32C();
        checksum.update(text.toString().getBytes(UTF_8));
        return text + "crc32c: " + HexFormat.of().toHexDigits((int) checksum.getValue()) + "\n";
    }

    /** Parses a manifest; empty if the lines are corrupt or in an unknown format. */
    static Optional<BackupManifest> decode(List<String> lines) {
        String text = String.join("\n", lines) + "\n";
        Matcher head = HEAD.matcher(text);
        if (!head.lookingAt()) return Optional.empty();
        try {
            List<History> lineage = new ArrayList<>();
            for (Matcher matcher = HISTORY.matcher(text); matcher.find(); ) {
                lineage.add(
                        new History(
                                HexFormat.fromHexDigitsToLong(matcher.group(1)),
                                Origin.valueOf(matcher.group(2).toUpperCase(Locale.ROOT)),
                                Long.parseLong(matcher.group(3))));
            }
            SortedMap<Integer, Long> revisions = new TreeMap<>();
            for (Matcher matcher = GROUP.matcher(text); matcher.find(); )
                revisions.put(Integer.parseInt(matcher.group(1)), Long.parseLong(matcher.group(2)));
            List<Fork> forks = new ArrayList<>();
            for (Matcher matcher = FORK.matcher(text); matcher.find(); )
                forks.add(
                        new Fork(
                                Long.parseLong(matcher.group(1)),
                                Long.parseLong(matcher.group(2))));
            var manifest =
                    new BackupManifest(
                            Long.parseLong(head.group(1)),
                            Long.parseLong(head.group(2)),
                            HexFormat.fromHexDigitsToLong(head.group(3)),
                            Long.parseLong(head.group(4)),
                            List.copyOf(lineage),
                            revisions,
                            List.copyOf(forks));
            return Optional.of(manifest)
                    .filter(backupManifest -> backupManifest.encode().equals(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
