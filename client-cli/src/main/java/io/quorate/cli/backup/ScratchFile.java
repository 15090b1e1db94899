package io.quorate.cli.backup;

import io.quorate.cli.output.FileErrors;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A private temporary file that is unlinked as soon as it is opened, so that not even a killed
 * process leaves it behind.
 */
final class ScratchFile implements AutoCloseable {

    private static final int BUFFER_BYTES = 1 << 16;

    private final FileChannel channel;

    ScratchFile(Path directory) throws IOException {
        try {
            Path file = Files.createTempFile(directory, "kvctl-backup", "");
            channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
            Files.delete(file);
        } catch (IOException failed) {
            String why = FileErrors.reason(failed);
            throw new IOException("cannot create a file in " + directory + ": " + why, failed);
        }
    }

    long size() throws IOException {
        return channel.size();
    }

    /** Appends to the file. Closing the stream closes the file. */
    OutputStream out() {
        return Channels.newOutputStream(channel);
    }

    InputStream in() {
        return in(0, Long.MAX_VALUE);
    }

    /**
     * A stream of the bytes from {@code start} up to, but not including, {@code end}. The stream
     * need not be closed.
     */
    InputStream in(long start, long end) {
        var range =
                new InputStream() {
                    private long position = start;

                    @Override
                    public int read() throws IOException {
                        byte[] one = new byte[1];
                        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
                    }

                    @Override
                    public int read(byte[] into, int offset, int length) throws IOException {
                        if (position == end) return -1;
                        int wanted = (int) Math.min(length, end - position);
                        int read = channel.read(ByteBuffer.wrap(into, offset, wanted), position);
                        if (read > 0) position += read;
                        return read;
                    }
                };
        return new BufferedInputStream(range, BUFFER_BYTES);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
