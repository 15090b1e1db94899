package io.quorate.replica.journal;

import java.io.IOException;

/** Creates preallocated journal segment files. Immutable, so any thread may use it. */
public record SegmentAllocator(Disk disk, int segmentBytes, String name) {

    /**
     * Creates a durable file of zeros. If that fails, it deletes the file, and the caller may try
     * again.
     *
     * @throws DiskFullException if there is no space for it
     */
    public SpareSegment prepare() throws IOException {
        try {
            DiskFile file = disk.create(name, segmentBytes);
            try {
                file.sync();
                return new SpareSegment(name, file, segmentBytes, false);
            } catch (IOException e) {
                file.close();
                throw e;
            }
        } catch (IOException e) {
            discard(e);
            throw e;
        }
    }

    private void discard(IOException because) {
        try {
            disk.delete(name);
        } catch (IOException e) {
            because.addSuppressed(e);
        }
    }
}
