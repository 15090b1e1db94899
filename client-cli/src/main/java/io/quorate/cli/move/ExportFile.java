package io.quorate.cli.move;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.cli.base.Directories;
import io.quorate.cli.move.source.MoveException;
import io.quorate.cli.move.source.MoveException.Why;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * The file of an export. It is named FILE.part until it is complete and fsynced. A file lock keeps
 * a second export from writing to it.
 */
final class ExportFile implements Closeable {

    private final Path file;
    private final Path part;
    private final FileChannel channel;

    /** Opens FILE.part, creating it if it is missing. Only its owner can read a new file. */
    ExportFile(Path file) throws IOException {
        this.file = file;
        this.part = partOf(file);
        checkNameIsFree();
        var mine =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        channel = FileChannel.open(part, Set.of(CREATE, READ, WRITE, NOFOLLOW_LINKS), mine);
        try {
            if (channel.tryLock() == null) {
                throw new MoveException(Why.FILE_EXISTS, "another export is writing " + part);
            }
            // Now that FILE.part is locked, check again that FILE does not exist. Another export
            // might have just finished and renamed this same FILE.part to FILE.
            checkNameIsFree();
        } catch (IOException | MoveException failed) {
            channel.close();
            throw failed;
        }
    }

    static Path partOf(Path file) {
        return Path.of(file + ".part");
    }

    void write(Export export) throws IOException {
        if (channel.size() > 0) {
            throw new MoveException(
                    Why.FILE_EXISTS,
                    part + " exists already: continue it with --resume, or delete it");
        }
        export.write(Channels.newOutputStream(channel));
        publish();
    }

    /** Continues an interrupted export after its last complete key. */
    void resume(Export export) throws IOException {
        if (channel.size() == 0) {
            write(export);
            return;
        }
        var done = PartialExport.read(Channels.newInputStream(channel));
        if (done.isEmpty() || !export.canContinue(done.get())) {
            throw new MoveException(
                    Why.CANNOT_RESUME,
                    part
                            + " is not an export of this cluster, history, keyspace, partition,"
                            + " prefix and revision: delete it, and begin again");
        }
        channel.truncate(done.get().bytes()).position(done.get().bytes());
        export.writeAfter(done.get(), Channels.newOutputStream(channel));
        publish();
    }

    private void publish() throws IOException {
        channel.force(true);
        checkNameIsFree();
        Files.move(part, file);
        Directories.fsyncParentOf(file);
    }

    private void checkNameIsFree() {
        if (!Files.exists(file, NOFOLLOW_LINKS)) return;
        throw new MoveException(Why.FILE_EXISTS, "the file " + file + " exists already");
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
