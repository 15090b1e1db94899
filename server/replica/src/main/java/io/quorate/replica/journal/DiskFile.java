package io.quorate.replica.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link Disk}. */
public interface DiskFile extends AutoCloseable {

    long size() throws IOException;

    /** Writes all that remains in the buffer. Not durable before {@link #sync}. */
    void write(long offset, ByteBuffer from) throws IOException;

    /** Reads until the buffer is full or the file ends, and returns the number of bytes read. */
    int read(long offset, ByteBuffer into) throws IOException;

    /**
     * Makes everything written durable (fsync). After a failure, the content is unknown, and
     * another call might report success for lost data. So the file must not be used any more.
     */
    void sync() throws IOException;

    @Override
    void close() throws IOException;
}
