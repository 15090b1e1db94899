package io.quorate.boot;

import io.quorate.boot.DataDirectoryRefused.Reason;
import io.quorate.boot.SealedFile.Content;
import io.quorate.core.NodeId;
import io.quorate.replica.Footing;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code ties}. It binds a data directory to its journal, and stores whether the cluster has accepted the directory. It is
 * written when the journal begins, before the node sends a message. If a directory has none, an
 * earlier release has used it last, or its first start was interrupted.
 *
 * @param journal the identity of the journal that has this node's promises
 * @param footing how certain it is that the node has kept all its promises
 */
record Ties(long journal, Footing footing) {

    static final String FILE = "ties";

    private static final Pattern TEXT =
            Pattern.compile("journal: ([0-9a-f]{16})\nfooting: (\\S+)(?: by (\\S+))?\n");

    void write(Path directory) throws IOException {
        SealedFile.write(
                directory.resolve(FILE),
                String.format(
                        Locale.ROOT, "journal: %016x\nfooting: %s\n", journal, word(footing)));
    }

    private static String word(Footing footing) {
        return switch (footing) {
            case Footing.Sure _ -> "sure";
            case Footing.New _ -> "new";
            case Footing.Unconfirmed _ -> "unconfirmed";
            case Footing.Refused(NodeId by) -> "refused by " + by;
        };
    }

    static Optional<Ties> read(Path directory) throws IOException {
        return switch (SealedFile.read(directory.resolve(FILE))) {
            case Content.Missing _ -> Optional.empty();
            case Content.Broken _ -> throw damaged(directory);
            case Content.Sound(String text) -> {
                Matcher parts = TEXT.matcher(text);
                if (!parts.matches()) throw damaged(directory);
                long journal = Long.parseUnsignedLong(parts.group(1), 16);
                Optional<NodeId> by =
                        Optional.ofNullable(parts.group(3))
                                .filter(NodeId::isValid)
                                .map(NodeId::new);
                yield Optional.of(new Ties(journal, footing(directory, parts.group(2), by)));
            }
        };
    }

    private static Footing footing(Path directory, String word, Optional<NodeId> by)
            throws DataDirectoryRefused {
        return switch (word) {
            case "sure" -> new Footing.Sure();
            case "new" -> new Footing.New();
            case "unconfirmed" -> new Footing.Unconfirmed();
            case "refused" -> new Footing.Refused(by.orElseThrow(() -> damaged(directory)));
            default -> throw damaged(directory);
        };
    }

    private static DataDirectoryRefused damaged(Path directory) {
        return new DataDirectoryRefused(
                Reason.DAMAGED,
                directory,
                "its file '"
                        + FILE
                        + "' is damaged, and without it kvd cannot check that the journal belongs"
                        + " to this node");
    }
}
