package io.quorate.adapter.file;

import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateWorker;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The background thread for a group's on-disk state. It runs tasks that would block the event loop,
 * such as flushes and snapshots, one at a time. Thread-safe. The replica's flow control bounds the
 * queue.
 */
public final class StateThread implements StateWorker.TaskRunner {

    private static final Logger LOG = LoggerFactory.getLogger(StateThread.class);

    /** The thread ends after this time without work, so that an idle group costs no thread. */
    private static final long IDLE_SECONDS_MAX = 5;

    /** Whether a store writes what it has in memory before it is closed. */
    public enum Flush {
        FIRST,
        /** Do not flush: after a failure, memory is not trusted. The journal has the data. */
        NEVER
    }

    private final StateDirectories directories;
    private final StateWorker work;
    private final Consumer<Throwable> fatal;
    private volatile boolean isStopping;
    private final ExecutorService thread =
            new ThreadPoolExecutor(
                    0,
                    1,
                    IDLE_SECONDS_MAX,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().name("state").factory());

    /**
     * Takes ownership of the state directories.
     *
     * @param fatal called with unrecoverable failures; it must stop the node
     */
    public StateThread(
            StateDirectories directories,
            Consumer<ReplicaInput> mailbox,
            Consumer<Throwable> fatal) {
        this.directories = directories;
        this.work = new StateWorker(directories, this, mailbox);
        this.fatal = fatal;
    }

    /** The worker that runs the replica's storage tasks on this thread. */
    public StateWorker work() {
        return work;
    }

    @Override
    public void post(StateWorker.Cost cost, StateWorker.Task piece) {
        if (isStopping) return;
        thread.execute(() -> {
            if (isStopping) return;
            try {
                piece.run();
            } catch (RejectedExecutionException rejected) {
                // During shutdown, the executor that receives the task's result may have
                // stopped, so a rejection is not fatal.
                if (!isStopping) fatal.accept(rejected);
            } catch (IOException | RuntimeException | Error broken) {
                fatal.accept(broken);
            }
        });
    }

    @Override
    public void noSpaceToFlush() {
        LOG.error(
                "the disk has no space to flush the store, so the journal grows: free some space");
    }

    @Override
    public void snapshotFailed(IOException why) {
        LOG.error("cannot take or read a snapshot: {}", why.toString());
    }

    /**
     * Drops all tasks that have not started. That is safe, because a restart recovers as after a
     * power loss. Call this before stopping the threads that receive the tasks' results.
     */
    public void stop() {
        isStopping = true;
    }

    /**
     * Stops the thread and waits for its current task, which may read a whole snapshot.
     *
     * @return whether the thread has ended; if so, the caller owns the state directories, which are
     *     still open
     */
    public boolean hasEndedWithin(Duration timeout) {
        stop();
        thread.shutdown();
        try {
            return thread.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Waits for the current work, then closes the state directories. On a timeout it returns false
     * and leaves them open.
     */
    public boolean closeDirectories(Duration timeout, Flush flush) throws IOException {
        if (!hasEndedWithin(timeout)) return false;
        try (directories) {
            if (flush == Flush.FIRST
                    && !directories.flush()
                    && directories.live().damage().isEmpty())
                LOG.warn(
                        "did not flush the store, because the disk is full: the journal has"
                                + " all its data");
        }
        return true;
    }
}
