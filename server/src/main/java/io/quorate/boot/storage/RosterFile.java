package io.quorate.boot.storage;

import io.quorate.adapter.file.FileStateDisk;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.GroupId;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The file {@code roster}: a node's own copy of the keyspace directory. With it, the node starts
 * its groups without asking group 1. It is made durable before a new group sends a message, and
 * before a removed group's files are deleted.
 *
 * @param epoch the number of restores and disaster failovers that group 1 has gone through
 */
public record RosterFile(Directory directory, long epoch) {

    public static final String FILE = "roster";

    static final String GROUPS = "groups";
    private static final Pattern TEXT =
            Pattern.compile("epoch: ([0-9]{1,18})\ndirectory: ([0-9a-f]+)\n");

    /**
     * The epoch that the cluster had when a group was created. The epoch is a number that rises at
     * each restore or promotion of a standby site.
     */
    public long firstEpoch(Route.InGroup route) {
        return directory.firstEpoch(route, epoch);
    }

    /** The replicas that a node holds by this file. */
    public Roster of(NodeId node) {
        return new Roster(directory, node);
    }

    /** The directory that holds the states of all replicas but that of group 1. */
    public static Path statesPath(Path dataDir) {
        return dataDir.resolve(GROUPS);
    }

    /** The directory that holds a replica's state, by the number of its log. Not for group 1. */
    public static Path statePath(Path dataDir, GroupId log) {
        return dataDir.resolve(GROUPS).resolve(Integer.toString(log.value()));
    }

    public void write(Path dataDir) throws IOException {
        if (!Files.exists(dataDir.resolve(FILE)))
            IdentityFile.raiseFormat(dataDir, IdentityFile.FORMAT_WITH_GROUPS);
        String encoded = HexFormat.of().formatHex(directory.encode().toArray());
        ChecksummedFile.write(
                dataDir.resolve(FILE), "epoch: " + epoch + "\ndirectory: " + encoded + "\n");
        FileStateDisk.open(dataDir.resolve(GROUPS));
    }

    /**
     * Reads the roster file. Throws if the file is corrupt, or if the disk holds a group that was
     * created after the file was written.
     */
    public static RosterFile read(Path dataDir, NodeId self) throws IOException {
        RosterFile roster =
                ChecksummedFile.readMatching(dataDir.resolve(FILE), TEXT, () -> corrupt(dataDir))
                        .map(RosterFile::parse)
                        .orElse(new RosterFile(Directory.EMPTY, 0));
        for (GroupId group : onDisk(dataDir)) {
            if (roster.of(self).isOlderThan(group)) throw corrupt(dataDir);
        }
        return roster;
    }

    private static RosterFile parse(Matcher parts) {
        Bytes encoded = Bytes.wrap(HexFormat.of().parseHex(parts.group(2)));
        return new RosterFile(Directory.decode(encoded), Long.parseLong(parts.group(1)));
    }

    /** The logs of deleted groups and retired replicas whose files are still on the disk. */
    public List<GroupId> retiredOnDisk(Path dataDir, NodeId self) throws IOException {
        return onDisk(dataDir).stream().filter(of(self)::isRetired).toList();
    }

    /** Deletes a group's directory. Its stores must be closed. */
    public static void delete(Path dataDir, GroupId group) throws IOException {
        FileStateDisk.open(dataDir.resolve(GROUPS))
                .deleteDirectory(Integer.toString(group.value()));
    }

    private static List<GroupId> onDisk(Path dataDir) throws IOException {
        if (!Files.isDirectory(dataDir.resolve(GROUPS))) return List.of();
        try (Stream<Path> found = Files.list(dataDir.resolve(GROUPS))) {
            return found.map(path -> path.getFileName().toString())
                    .filter(name -> name.matches("[1-9][0-9]{0,8}|1[0-9]{9}"))
                    .map(name -> new GroupId(Integer.parseInt(name)))
                    .toList();
        }
    }

    private static DataDirectoryException corrupt(Path dataDir) {
        String consequence =
                "missing or too old, and without it kvd cannot tell in which groups this node has"
                        + " voted";
        return DataDirectoryException.corruptFile(dataDir, FILE, consequence);
    }
}
