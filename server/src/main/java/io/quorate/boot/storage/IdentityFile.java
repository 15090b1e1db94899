package io.quorate.boot.storage;

import io.quorate.boot.storage.ChecksummedFile.Content;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.EngineKind;
import io.quorate.replica.snapshot.ContentHash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code identity}, which says to which node and cluster a data directory belongs. Only
 * its format number ever changes.
 *
 * @param clusterId the cluster's id
 * @param node the node's name
 * @param incarnation a random disk id, chosen when the directory is created, so a wiped disk gets a
 *     new one
 * @param engine the engine of group 1, recorded because neither engine can continue the other's log
 * @param restoreId the id of the backup that the cluster was restored from, if any
 */
record IdentityFile(
        long clusterId,
        NodeId node,
        long incarnation,
        EngineKind engine,
        Optional<Bytes> restoreId) {

    /** The layout of a directory with one group under Raft, which every version reads. */
    private static final int FIRST_FORMAT = 1;

    /** The layout with another engine, more groups or zones. Versions without those refuse it. */
    private static final int FORMAT_WITH_GROUPS = 2;

    /** The newest format that this release reads. */
    static final int FORMAT = formatOf(ClusterVersion.NEWEST);

    static final String FILE = "identity";

    /** Serializes format changes, which a new roster and a new cluster version can both cause. */
    private static final Object WRITING = new Object();

    private static final Pattern FORMAT_LINE =
            Pattern.compile("quorate data directory, format ([0-9]{1,9})\n.*", Pattern.DOTALL);
    private static final Pattern BODY =
            Pattern.compile(
                    """
                    [^\n]*
                    cluster-id: ([0-9a-f]{16})
                    node-id: ([^\n]*)
                    incarnation: ([0-9a-f]{16})
                    (?:restored: ([0-9a-f]{64})
                    )?(?:engine: ([a-z]+)
                    )?\
                    """);

    void write(Path directory) throws IOException {
        boolean isPlain =
                engine == EngineKind.RAFT && !Files.exists(directory.resolve(RosterFile.FILE));
        write(directory, isPlain ? FIRST_FORMAT : FORMAT_WITH_GROUPS);
    }

    /**
     * Raises the format, so that releases without groups refuse the directory. Does nothing if it
     * has no identity file yet.
     */
    static void raiseFormat(Path directory) throws IOException {
        raiseFormat(directory, FORMAT_WITH_GROUPS);
    }

    /** Raises the directory's format, so that older releases refuse it. Thread-safe. */
    static void raiseFormat(Path directory, int format) throws IOException {
        synchronized (WRITING) {
            Optional<IdentityFile> identity = read(directory);
            if (identity.isEmpty()) return;
            Matcher now = FORMAT_LINE.matcher(Files.readString(directory.resolve(FILE)));
            if (!now.matches() || Integer.parseInt(now.group(1)) < format)
                identity.get().write(directory, format);
        }
    }

    /**
     * The directory format for a cluster version. Each version after {@code WITH_SITES} has its
     * own, so that an older release refuses the directory before it meets data that it cannot
     * decode.
     */
    static int formatOf(int clusterVersion) {
        return clusterVersion <= ClusterVersion.WITH_SITES
                ? FIRST_FORMAT
                : FORMAT_WITH_GROUPS + clusterVersion - ClusterVersion.WITH_SITES;
    }

    /** Refuses the directory to a node with another engine. */
    void requireEngine(Path directory, EngineKind wanted) throws DataDirectoryException {
        if (wanted == engine) return;
        throw new DataDirectoryException(
                directory,
                "was made with --engine "
                        + engine.word()
                        + ", and this node has --engine "
                        + wanted.word()
                        + "; to change the engine, restore a snapshot into a new cluster");
    }

    private void write(Path directory, int format) throws IOException {
        ChecksummedFile.write(
                directory.resolve(FILE),
                String.format(
                        Locale.ROOT,
                        """
                        quorate data directory, format %d
                        cluster-id: %016x
                        node-id: %s
                        incarnation: %016x
                        %s%s\
                        """,
                        format,
                        clusterId,
                        node,
                        incarnation,
                        restoreId
                                .map(name -> "restored: " + ContentHash.hex(name) + "\n")
                                .orElse(""),
                        format == FIRST_FORMAT ? "" : "engine: " + engine.word() + "\n"));
    }

    /** Reads a directory's identity; empty if it has none yet. */
    static Optional<IdentityFile> read(Path directory) throws IOException {
        return switch (ChecksummedFile.read(directory.resolve(FILE))) {
            case Content.Missing _ -> Optional.empty();
            case Content.Corrupt invalid -> {
                refuseNewer(directory, invalid.text());
                throw corrupt(directory);
            }
            case Content.Valid valid -> {
                refuseNewer(directory, valid.text());
                Matcher body = BODY.matcher(valid.text());
                if (!body.matches() || !NodeId.isValid(body.group(2))) throw corrupt(directory);
                EngineKind engine =
                        body.group(5) == null
                                ? EngineKind.RAFT
                                : EngineKind.named(body.group(5))
                                        .orElseThrow(() -> corrupt(directory));
                yield Optional.of(
                        new IdentityFile(
                                Long.parseUnsignedLong(body.group(1), 16),
                                new NodeId(body.group(2)),
                                Long.parseUnsignedLong(body.group(3), 16),
                                engine,
                                Optional.ofNullable(body.group(4))
                                        .map(HexFormat.of()::parseHex)
                                        .map(Bytes::wrap)));
            }
        };
    }

    /** Refuses a newer format, even with a bad checksum: that format may use another checksum. */
    private static void refuseNewer(Path directory, String text) throws DataDirectoryException {
        Matcher format = FORMAT_LINE.matcher(text);
        if (!format.matches() || Integer.parseInt(format.group(1)) <= FORMAT) return;
        throw new DataDirectoryException(
                directory,
                "has format "
                        + format.group(1)
                        + " of a later version; this version reads up to format "
                        + FORMAT);
    }

    private static DataDirectoryException corrupt(Path directory) {
        return new DataDirectoryException(
                directory,
                "its file '" + FILE + "' is damaged, so kvd cannot tell which node it belongs to");
    }
}
