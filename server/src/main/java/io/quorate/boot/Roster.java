package io.quorate.boot;

import io.quorate.adapter.file.FileStates;
import io.quorate.boot.DataDirectoryRefused.Reason;
import io.quorate.boot.SealedFile.Content;
import io.quorate.core.Bytes;
import io.quorate.core.directory.Directory;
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
 * The file {@code roster}: a node's own copy of the keyspace directory, from which it starts its groups without asking group 1. It is
 * durable before a new group sends a message, and before an ended one is deleted.
 *
 * @param epoch that of group 1, with which groups begin
 */
record Roster(Directory directory, long epoch) {

    static final String FILE = "roster";

    static final String GROUPS = "groups";
    private static final Pattern TEXT =
            Pattern.compile("epoch: ([0-9]{1,18})\ndirectory: ([0-9a-f]+)\n");

    /** Where the states of a group other than 1 lie. */
    static Path states(Path dataDir, GroupId group) {
        return dataDir.resolve(GROUPS).resolve(Integer.toString(group.value()));
    }

    /** Opens such a directory durably, also if an earlier process made it and ended at once. */
    static FileStates open(Path states) throws IOException {
        FileStates opened = FileStates.open(states);
        SealedFile.syncDirectory(states.toAbsolutePath().getParent());
        return opened;
    }

    void write(Path dataDir) throws IOException {
        if (!Files.exists(dataDir.resolve(FILE))) Identity.raiseFormat(dataDir);
        String encoded = HexFormat.of().formatHex(directory.encode().toArray());
        SealedFile.write(
                dataDir.resolve(FILE), "epoch: " + epoch + "\ndirectory: " + encoded + "\n");
        FileStates.open(dataDir.resolve(GROUPS));
    }

    /**
     * @throws DataDirectoryRefused if the roster is corrupt, or older than the groups on the disk
     */
    static Roster read(Path dataDir) throws IOException {
        Roster roster =
                switch (SealedFile.read(dataDir.resolve(FILE))) {
                    case Content.Missing _ -> new Roster(Directory.EMPTY, 0);
                    case Content.Broken _ -> throw damaged(dataDir);
                    case Content.Sound(String text) -> {
                        Matcher parts = TEXT.matcher(text);
                        if (!parts.matches()) throw damaged(dataDir);
                        Bytes encoded = Bytes.wrap(HexFormat.of().parseHex(parts.group(2)));
                        yield new Roster(Directory.decode(encoded), Long.parseLong(parts.group(1)));
                    }
                };
        for (GroupId group : onDisk(dataDir)) {
            if (group.compareTo(roster.directory.last()) > 0) throw damaged(dataDir);
        }
        return roster;
    }

    /** The groups that have ended, and still have files. */
    List<GroupId> endedOnDisk(Path dataDir) throws IOException {
        return onDisk(dataDir).stream().filter(directory::hasEnded).toList();
    }

    /** Deletes the states of a group. They must be closed. */
    static void delete(Path dataDir, GroupId group) throws IOException {
        FileStates.open(dataDir.resolve(GROUPS)).deleteDirectory(Integer.toString(group.value()));
    }

    private static List<GroupId> onDisk(Path dataDir) throws IOException {
        if (!Files.isDirectory(dataDir.resolve(GROUPS))) return List.of();
        try (Stream<Path> found = Files.list(dataDir.resolve(GROUPS))) {
            return found.map(path -> path.getFileName().toString())
                    .filter(name -> name.matches("[1-9][0-9]{0,8}"))
                    .map(name -> new GroupId(Integer.parseInt(name)))
                    .toList();
        }
    }

    private static DataDirectoryRefused damaged(Path dataDir) {
        return new DataDirectoryRefused(
                Reason.DAMAGED,
                dataDir,
                "its file '"
                        + FILE
                        + "' is damaged, missing or too old, and without it kvd cannot tell"
                        + " in which groups this node has voted");
    }
}
