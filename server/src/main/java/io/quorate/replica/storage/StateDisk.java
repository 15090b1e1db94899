package io.quorate.replica.storage;

import io.quorate.replica.journal.Disk;

import java.io.IOException;

/** The parent directory of a group's state directories on this node's disk. */
public interface StateDisk {

    /** The parent directory itself. Listing it also returns the names of its subdirectories. */
    Disk root();

    /** Opens a directory, and durably creates it if it is missing. */
    Disk directory(String name) throws IOException;

    /** About how many more bytes fit on the disk. */
    long freeBytes() throws IOException;

    /**
     * Hard-links an immutable file into another directory. The new name must be free. This takes no
     * space for the content if the disk supports it.
     *
     * @return false if the file does not exist any more, or the disk does not support this
     */
    boolean hardLink(String directory, String file, String toDirectory, String name)
            throws IOException;

    /** Deletes a directory with its content, if it exists. Durable after an fsync of the root. */
    void deleteDirectory(String name) throws IOException;
}
