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
 * A lock file. It lets one process at a time read a file and replace it. The process locks a second
 * file beside it, because a lock on a file that is replaced stops nobody. When it is done, it
 * removes the lock file and writes a mark into it: a process that opened the lock file before sees
 * the mark and tries again. A lock file that a killed process leaves behind does not count as a
 * lock.
 */
final class LockFile implements AutoCloseable {

    /** The holder writes a few bytes to the disk. A process that takes longer is stuck. */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** The mark in a lock file that has been removed. */
    private static final byte[] RELEASED_MARK = {'.'};

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** File locks belong to the process, so they do not keep its threads apart. */
    private static final ReentrantLock THREADS = new ReentrantLock();

    private final Path path;
    private final FileChannel channel;

    private LockFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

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
     * Some file systems have no locks. There every process gets the lock at once, and the last
     * write wins.
     */
    private static boolean isLocked(FileChannel channel) {
        try {
            return channel.tryLock() != null;
        } catch (IOException noLocks) {
            return true;
        }
    }

    /**
     * Writes the mark before it gives up the lock, so that a process that gets the lock finds the
     * mark.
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
