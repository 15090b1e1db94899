package io.quorate.cli.backup;

import io.quorate.wire.BackupFrame;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The manifest of one group's snapshot. {@code term} and {@code index} identify the last log entry
 * that the snapshot includes. {@code docs/internals/state-transfer.md} describes the format.
 */
record SavedSnapshot(long term, long index, long revision, List<SavedFile> files) {

    @SuppressWarnings("ArrayRecordComponent") // these records are never compared
    record SavedFile(String name, long bytes, byte[] hash) {}

    /** A backup file is corrupt or incomplete. The message says why. */
    static final class CorruptException extends IOException {

        private static final long serialVersionUID = 1L;

        CorruptException(String why) {
            super(why);
        }
    }

    private static final int VERSION = 1;
    private static final int MANIFEST_MAGIC = 0x51534E50;

    long bytes() {
        return files.stream().mapToLong(SavedFile::bytes).sum();
    }

    static SavedSnapshot of(byte[] manifest) throws CorruptException {
        ByteBuffer from = ByteBuffer.wrap(manifest);
        try {
            if (from.getInt() != MANIFEST_MAGIC)
                throw new CorruptException("its manifest has an unknown format");
            int version = from.getInt();
            if (version != VERSION)
                throw new CorruptException("its manifest has the unknown version " + version);
            long term = from.getLong();
            long index = from.getLong();
            long revision = from.getLong();
            List<SavedFile> files = new ArrayList<>();
            for (int left = from.getInt(); left > 0; left--) {
                byte[] name = new byte[from.getShort()];
                from.get(name);
                long bytes = from.getLong();
                byte[] hash = new byte[BackupFrame.HASH_BYTES];
                from.get(hash);
                if (bytes < 0)
                    throw new CorruptException("its manifest has a file of " + bytes + " bytes");
                files.add(new SavedFile(new String(name, StandardCharsets.US_ASCII), bytes, hash));
            }
            if (from.hasRemaining()) throw new CorruptException("its manifest is too long");
            return new SavedSnapshot(term, index, revision, List.copyOf(files));
        } catch (BufferUnderflowException | NegativeArraySizeException cut) {
            throw new CorruptException("its manifest is cut short");
        }
    }
}
