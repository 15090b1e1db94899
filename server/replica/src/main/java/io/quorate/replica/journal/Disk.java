package io.quorate.replica.journal;

import java.io.IOException;
import java.util.List;

/**
 * A directory of files, as the journal needs it. Created, renamed and deleted files are durable
 * only after {@link #syncDirectory}, and written bytes only after {@link DiskFile#sync}.
 *
 * <p>A second thread may call {@link #create}, {@link #delete} and the methods of a file that it
 * created, to preallocate a segment while the journal writes.
 */
public interface Disk {

    /** A directory entry. {@code isFile} is true only for a plain file, not a directory or link. */
    record Name(String name, boolean isFile) {}

    /** The content of the directory, sorted by name. */
    List<Name> list() throws IOException;

    /**
     * Creates a file of this size. All its bytes are zero and allocated, so writes within them need
     * no more space.
     *
     * @throws DiskFullException if there is no space; a part of the file may be left
     * @throws IOException also if the name is taken
     */
    DiskFile create(String name, long bytes) throws IOException;

    DiskFile open(String name) throws IOException;

    void delete(String name) throws IOException;

    /** Renames a file in one step. The new name must be free. */
    void rename(String from, String to) throws IOException;

    /** Makes created, renamed and deleted files durable. */
    void syncDirectory() throws IOException;

    /**
     * Returns an unguessable id for a new journal. Every batch carries it, so that bytes sent by a
     * client can never pass for a batch.
     */
    long newIdentity();
}
