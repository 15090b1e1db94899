package io.quorate.cli.output;

import io.quorate.wire.FileFailures;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Says in words why a file could not be read or written. Java's messages often name no reason. */
public final class FileErrors {

    private FileErrors() {}

    /** The name of the file and why the operation failed, without a full stop. */
    public static String message(IOException failed) {
        return failed instanceof FileSystemException at
                ? at.getFile() + ": " + reason(at)
                : reason(failed);
    }

    /** Why a file operation failed, without the name of the file. */
    public static String reason(Exception failed) {
        return switch (failed) {
            case NoSuchFileException _ -> "there is no such directory";
            default -> FileFailures.reason(failed).replaceFirst("\\.$", "");
        };
    }

    /**
     * Throws if the path is a directory. Java would open it, and fail only later, with a message
     * that omits the path.
     */
    public static void checkIsNoDirectory(Path path) throws IOException {
        if (Files.isDirectory(path)) throw new IOException(path + " is a directory");
    }
}
