package io.quorate.cli.base;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Fsyncs directories, so that a new or renamed file survives a power cut. */
public final class Directories {

    private Directories() {}

    /** Fsyncs the directory of a file. Until then, a power cut can undo the file's rename. */
    public static void fsyncParentOf(Path file) throws IOException {
        try (var directory = FileChannel.open(file.toAbsolutePath().getParent())) {
            directory.force(true);
        }
    }
}
