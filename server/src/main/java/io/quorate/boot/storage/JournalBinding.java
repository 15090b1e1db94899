package io.quorate.boot.storage;

import io.quorate.core.NodeId;
import io.quorate.replica.node.DataDirStatus;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of the file named {@code ties}, which binds a data directory to its journal and
 * records whether the cluster has accepted the directory. The file is written when the journal is
 * created, before the node sends a message. It is missing if an earlier release last used the
 * directory, or if the first start was interrupted.
 *
 * @param journal the id of the journal that holds this node's votes and log
 * @param status whether the cluster has confirmed that this node has not lost a disk
 */
public record JournalBinding(long journal, DataDirStatus status) {

    public static final String FILE = "ties";

    private static final Pattern TEXT =
            Pattern.compile("journal: ([0-9a-f]{16})\nfooting: (\\S+)(?: by (\\S+))?\n");

    public void write(Path directory) throws IOException {
        String word =
                switch (status) {
                    case DataDirStatus.Confirmed _ -> "sure";
                    case DataDirStatus.New _, DataDirStatus.Blocked _ -> "new";
                    case DataDirStatus.Unconfirmed _ -> "unconfirmed";
                    case DataDirStatus.Refused(NodeId by) -> "refused by " + by;
                };
        ChecksummedFile.write(
                directory.resolve(FILE), "journal: %016x\nfooting: %s\n".formatted(journal, word));
    }

    public static Optional<JournalBinding> read(Path directory) throws IOException {
        Optional<Matcher> found =
                ChecksummedFile.readMatching(
                        directory.resolve(FILE), TEXT, () -> corrupt(directory));
        if (found.isEmpty()) return Optional.empty();
        Matcher parts = found.get();
        long journal = Long.parseUnsignedLong(parts.group(1), 16);
        Optional<NodeId> by =
                Optional.ofNullable(parts.group(3)).filter(NodeId::isValid).map(NodeId::new);
        DataDirStatus status =
                switch (parts.group(2)) {
                    case "sure" -> new DataDirStatus.Confirmed();
                    case "new" -> new DataDirStatus.New();
                    case "unconfirmed" -> new DataDirStatus.Unconfirmed();
                    case "refused" ->
                            new DataDirStatus.Refused(by.orElseThrow(() -> corrupt(directory)));
                    default -> throw corrupt(directory);
                };
        return Optional.of(new JournalBinding(journal, status));
    }

    private static DataDirectoryException corrupt(Path directory) {
        String consequence =
                "and without it kvd cannot check that the journal belongs to this node";
        return DataDirectoryException.corruptFile(directory, FILE, consequence);
    }
}
