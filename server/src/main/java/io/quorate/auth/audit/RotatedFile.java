package io.quorate.auth.audit;

import io.quorate.wire.FileFailures;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/**
 * A file of lines that another program may rename, remove or truncate at any time, as logrotate
 * does. Each append goes to whichever file is at the path at that moment. Only one thread at a time
 * may use this object.
 */
final class RotatedFile {

    private final Path path;
    private FileChannel channel;

    /** The open file's key (its inode), which stays the same if the file is renamed. */
    private Optional<Object> identity = Optional.empty();

    RotatedFile(Path path) throws IOException {
        this.path = path;
        this.channel = open();
    }

    /** Appends lines. On failure, the buffer is left at the first line not fully written. */
    void append(ByteBuffer lines) throws IOException {
        try {
            if (identity.isEmpty() || !identity.equals(identityAtPath())) {
                close();
                channel = open();
            }
            while (lines.hasRemaining()) channel.write(lines);
        } catch (IOException failure) {
            while (lines.position() > 0 && lines.get(lines.position() - 1) != '\n') {
                lines.position(lines.position() - 1);
            }
            close();
            throw failure;
        }
    }

    private FileChannel open() throws IOException {
        Optional<Object> before = identityAtPath();
        var options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        var onlyOwner = PosixFilePermissions.fromString("rw-------");
        var opened =
                FileChannel.open(path, options, PosixFilePermissions.asFileAttribute(onlyOwner));
        try {
            if (endsWithinLine()) opened.write(ByteBuffer.wrap(new byte[] {'\n'}));
        } catch (IOException failure) {
            opened.close();
            throw failure;
        }
        // Remember the inode that was looked up before the open. If the file was rotated between
        // the lookup and the open, the next append sees a different inode and reopens the path.
        identity = before;
        return opened;
    }

    /** Whether the file ends in a partial line, as a full disk or a power cut may leave. */
    private boolean endsWithinLine() throws IOException {
        if (!Files.isRegularFile(path) || !Files.isReadable(path)) return false;
        try (var reader = FileChannel.open(path)) {
            ByteBuffer last = ByteBuffer.allocate(1);
            return reader.read(last, Math.max(0, reader.size() - 1)) == 1 && last.get(0) != '\n';
        }
    }

    private Optional<Object> identityAtPath() throws IOException {
        try {
            return Optional.ofNullable(
                    Files.readAttributes(path, BasicFileAttributes.class).fileKey());
        } catch (NoSuchFileException rotated) {
            return Optional.empty();
        }
    }

    void close() {
        identity = Optional.empty();
        try {
            channel.close();
        } catch (IOException gone) {
            // Ignore a failed close: the descriptor is released anyway, and the next append reports
            // any lasting fault.
        }
    }

    /** Describes the cause of an I/O failure, in words meant for an operator. */
    static String describe(IOException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "its directory does not exist";
            default -> FileFailures.reason(failure);
        };
    }
}
