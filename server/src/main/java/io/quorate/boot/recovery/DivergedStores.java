package io.quorate.boot.recovery;

import io.quorate.adapter.file.FileDisk;
import io.quorate.adapter.file.FileStateDisk;
import io.quorate.boot.storage.RosterFile;
import io.quorate.core.engine.GroupId;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Keeps the files of a diverged replica, which the next start would delete with its lost group. */
final class DivergedStores {

    private DivergedStores() {}

    /**
     * Hard-links or copies a replica's files into a directory that kvd never opens or deletes, and
     * returns that directory. The replica's stores must be closed.
     */
    static Path keep(Path dataDir, GroupId log) throws IOException {
        Path state = RosterFile.statePath(dataDir, log);
        Path kept = state.resolveSibling(log.value() + ".diverged");
        FileStateDisk.deleteTree(kept);
        linkTree(state, kept);
        return kept;
    }

    private static void linkTree(Path from, Path to) throws IOException {
        FileStateDisk directory = FileStateDisk.open(to);
        try (Stream<Path> children = Files.list(from)) {
            for (Path child : children.toList()) {
                String name = child.getFileName().toString();
                if (Files.isDirectory(child)) linkTree(child, to.resolve(name));
                else if (!directory.hardLink(from.toAbsolutePath().toString(), name, ".", name))
                    FileDisk.fsync(Files.copy(child, to.resolve(name)));
            }
        }
        directory.root().syncDirectory();
    }
}
