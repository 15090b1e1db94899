package io.quorate.replica.storage;

import io.quorate.core.Bytes;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.snapshot.ContentHash;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads whole files of a directory. */
final class FileContent {

    private static final int BUFFER_BYTES = 1 << 20;

    private FileContent() {}

    static Bytes hash(DiskFile file) throws IOException {
        var hash = new ContentHash();
        ByteBuffer buffer = bufferFor(file);
        long at = 0;
        while (file.read(at, buffer.clear()) > 0) {
            at += buffer.position();
            hash.add(buffer.flip());
        }
        return hash.finish();
    }

    static void copy(Disk disk, String from, String to) throws IOException {
        try (DiskFile source = disk.open(from);
                DiskFile copy = disk.create(to, 0)) {
            ByteBuffer buffer = bufferFor(source);
            long at = 0;
            while (source.read(at, buffer.clear()) > 0) {
                int read = buffer.position();
                copy.write(at, buffer.flip());
                at += read;
            }
            copy.sync();
        }
    }

    /** A read buffer of the file's size, up to a limit; at least 1 byte, so that reads progress. */
    private static ByteBuffer bufferFor(DiskFile file) throws IOException {
        return ByteBuffer.allocate(Math.clamp(file.size(), 1, BUFFER_BYTES));
    }
}
