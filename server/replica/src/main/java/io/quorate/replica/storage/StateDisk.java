package io.quorate.replica.storage;

import io.quorate.replica.journal.Disk;

import java.io.IOException;

/** The parent directory of a group's state directories on this node's disk. */
public interface StateDisk {

    /** The parent directory itself. Its listing includes subdirectories as well as files. */
    Disk root();

    /** Opens a directory, and durably creates it if it is missing. */
    Disk directory(String name) throws IOException;

    /** About how many more bytes fit on the disk. */
    long freeBytes() throws IOException;

    /**
     * Hard-links an immutable file into another directory, under a name that must be free. The
     * content takes no extra space. Returns false if the file is gone, or the disk lacks hard
     * links.
     */
    boolean hardLink(String directory, String file, String toDirectory, String name)
            throws IOException;

    /** Deletes a directory with its content, if it exists. Durable after an fsync of the root. */
    void deleteDirectory(String name) throws IOException;
}
