package io.quorate.adapter.file;

import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.journal.DiskFullException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** A file accessed through its channel. Never interrupt its thread: that closes the channel. */
record ChannelFile(Path path, FileChannel channel) implements DiskFile {

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public void write(long offset, ByteBuffer from) throws IOException {
        try {
            long at = offset;
            while (from.hasRemaining()) at += channel.write(from, at);
        } catch (IOException e) {
            throw isDiskFull(e) ? new DiskFullException("no space in " + path, e) : e;
        }
    }

    /** Checks the system's message, as the JDK has no exception types for ENOSPC and EDQUOT. */
    private static boolean isDiskFull(IOException e) {
        String message = String.valueOf(e.getMessage());
        return message.contains("No space left") || message.contains("quota exceeded");
    }

    @Override
    public int read(long offset, ByteBuffer into) throws IOException {
        int read = 0;
        while (into.hasRemaining()) {
            int more = channel.read(into, offset + read);
            if (more < 0) break;
            read += more;
        }
        return read;
    }

    /** Makes the written data durable. On Linux this is {@code fdatasync}. */
    @Override
    public void sync() throws IOException {
        channel.force(false);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
