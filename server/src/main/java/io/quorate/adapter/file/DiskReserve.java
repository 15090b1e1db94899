package io.quorate.adapter.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Detects a nearly full disk, so that free space is left for more than the journal. The store
 * sometimes has to write its memory to new files and merge files. If it finds no space then, it
 * cannot take committed entries, and no read can be served. So the node refuses writes while some
 * space is still left. For one thread.
 */
public final class DiskReserve {

    /**
     * The space that has to be left, in bytes: enough for several flushes and a compaction in
     * between.
     */
    public static final long BYTES = 128L << 20;

    /**
     * How much more has to be free before the node takes writes again, so that it does not switch
     * back and forth.
     */
    private static final long MARGIN_BYTES = 32L << 20;

    private static final int PIECE_BYTES = 1 << 20;

    private final LongSupplier freeBytes;
    private boolean isAvailable = true;

    DiskReserve(LongSupplier freeBytes) {
        this.freeBytes = freeBytes;
    }

    /**
     * The reserve on the file system of a directory.
     *
     * @param isOverQuota whether a quota is used up that the file system's statistics do not show
     */
    public static DiskReserve of(Path directory, BooleanSupplier isOverQuota) {
        return new DiskReserve(() -> isOverQuota.getAsBoolean() ? 0 : freeBytes(directory));
    }

    /**
     * Whether a directory has enough space to take writes again, under every kind of quota. This is
     * slow: it writes a file of that size, which loses its name at once. The bytes are random,
     * because a file system may compress them.
     */
    public static boolean probeFreeSpace(Path directory) {
        var piece = new byte[PIECE_BYTES];
        ThreadLocalRandom.current().nextBytes(piece);
        try (var trial =
                FileChannel.open(directory.resolve("trial"), CREATE, WRITE, DELETE_ON_CLOSE)) {
            long at = 0;
            while (at < BYTES + MARGIN_BYTES) at += trial.write(ByteBuffer.wrap(piece), at);
            trial.force(false);
            return true;
        } catch (IOException noSpace) {
            return false;
        }
    }

    /** A reserve on a disk that is never full. */
    static DiskReserve unlimited() {
        return new DiskReserve(() -> Long.MAX_VALUE);
    }

    /**
     * {@code Files.getFileStore} would read the table of all mounts each time. A file system that
     * gives no statistics has a size of 0, and counts as having space.
     */
    private static long freeBytes(Path directory) {
        File place = directory.toFile();
        long free = place.getUsableSpace();
        return free == 0 && place.getTotalSpace() == 0 ? Long.MAX_VALUE : free;
    }

    /** Checks whether the reserve is there now. */
    boolean isAvailable() {
        isAvailable = freeBytes.getAsLong() >= (isAvailable ? BYTES : BYTES + MARGIN_BYTES);
        return isAvailable;
    }
}
