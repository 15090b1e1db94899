package io.quorate.cli.backup;

import io.quorate.cli.base.Directories;
import io.quorate.cli.base.TempFileName;
import io.quorate.cli.output.FileErrors;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates and writes backup files. Only the file's owner can read such a file, because a backup
 * holds all of the cluster's data.
 */
public final class PrivateFiles {

    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private PrivateFiles() {}

    public static void createFile(Path file) throws IOException {
        Files.createFile(file, permissions("rw-------"));
    }

    /** Creates the temporary file that is renamed to {@code file} once it is complete. */
    static Path createTempFor(Path file) throws IOException {
        Path temp = TempFileName.of(file);
        try {
            createFile(temp);
            return temp;
        } catch (IOException nowhere) {
            String why = FileErrors.reason(nowhere);
            throw new IOException(file + " cannot be created: " + why, nowhere);
        }
    }

    static void createDirectory(Path directory) throws IOException {
        Files.createDirectory(directory, permissions("rwx------"));
    }

    private static FileAttribute<Set<PosixFilePermission>> permissions(String text) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
    }

    /** Writes {@code content} to {@code file}, which must be empty or absent, and fsyncs it. */
    public static void write(Path file, Content content) throws IOException {
        if (Files.notExists(file)) createFile(file);
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            content.writeTo(Channels.newOutputStream(channel));
            channel.force(true);
        }
    }

    /**
     * Creates {@code file} atomically and durably, by writing {@code temp} and then renaming it.
     * {@code file} must not exist yet. After a failure, neither a partial {@code file} nor {@code
     * temp} is left behind.
     */
    public static void saveAs(Path file, Path temp, Content content) throws IOException {
        try {
            write(temp, content);
            Files.move(temp, file);
        } finally {
            delete(temp);
        }
        Directories.fsyncParentOf(file);
    }

    /** Deletes a file, or a directory with all that is in it, if it exists. */
    public static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (var files = Files.newDirectoryStream(path)) {
                for (Path file : files) delete(file);
            }
        }
        Files.deleteIfExists(path);
    }
}
