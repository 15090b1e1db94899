package io.quorate.cli.kv;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock that lets one process at a time read and replace a data file. Replacing the data file
 * would drop a lock held on that file, so the lock is held on a separate lock file next to it. A
 * lock file left by a killed process blocks nobody.
 *
 * <p>The holder deletes the lock file when it is done. A waiting process could still have the
 * deleted file open, and would then lock a file that excludes nobody. To prevent that, the holder
 * writes a marker byte into the deleted file. A process that sees the marker opens a new lock file.
 */
record LockFile(Path path, FileChannel channel) implements AutoCloseable {

    /**
     * How long to wait for the lock. This is ample, because a process holds the lock only to write
     * a few bytes.
     */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /**
     * The byte that the lock's holder writes to the lock file after deleting it. The byte tells
     * waiting processes, which still have the deleted file open, to open a new lock file.
     */
    private static final byte[] RELEASED_MARK = {'.'};

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Locks out the other threads of this process. A file lock excludes only other processes. */
    private static final ReentrantLock THREADS = new ReentrantLock();

    /**
     * Waits for the lock.
     *
     * @throws IOException if the lock is not free in time, or if the directory cannot be written
     */
    static LockFile acquire(Path file) throws IOException {
        Path path = file.resolveSibling(file.getFileName() + ".lock");
        long endNanos = System.nanoTime() + WAIT_NANOS_MAX;
        THREADS.lock();
        try {
            while (true) {
                Optional<LockFile> lock = tryAcquire(path);
                if (lock.isPresent()) return lock.get();
                if (System.nanoTime() - endNanos > 0) {
                    throw new IOException("another process keeps " + path + " locked");
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (IOException | RuntimeException notHad) {
            THREADS.unlock();
            throw notHad;
        }
    }

    private static Optional<LockFile> tryAcquire(Path path) throws IOException {
        var channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (isLocked(channel) && channel.size() == 0) {
                return Optional.of(new LockFile(path, channel));
            }
        } catch (IOException | RuntimeException failed) {
            channel.close();
            throw failed;
        }
        channel.close();
        return Optional.empty();
    }

    /**
     * Tries to lock the file, and returns whether that worked. Always returns true if the file
     * system does not support locks. Concurrent processes then risk overwriting each other's
     * writes.
     */
    private static boolean isLocked(FileChannel channel) {
        try {
            return channel.tryLock() != null;
        } catch (IOException noLocks) {
            return true;
        }
    }

    /**
     * Deletes the lock file and releases the lock. Between those two steps, writes a marker byte
     * into the deleted file. The marker tells any process that still has the file open that the
     * file was deleted.
     */
    @Override
    public void close() throws IOException {
        try (channel) {
            Files.deleteIfExists(path);
            channel.write(ByteBuffer.wrap(RELEASED_MARK));
        } finally {
            THREADS.unlock();
        }
    }
}
