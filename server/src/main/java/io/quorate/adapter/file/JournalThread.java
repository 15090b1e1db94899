package io.quorate.adapter.file;

import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.journal.JournalQueue;
import io.quorate.replica.journal.JournalQueue.Request;
import io.quorate.replica.journal.JournalQueue.Staged;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * The thread that writes the journal (write-ahead log). All requests that are queued when an fsync
 * ends form the next batch, so batches grow with the load (group commit). Thread-safe. The
 * consensus engines' flow control bounds the queue.
 *
 * <p>Between batches, the thread serves one read of stored entries, and discards old entries. If
 * there is no space for a batch, writing pauses until a new segment is preallocated. Reading and
 * discarding continue meanwhile.
 */
public final class JournalThread implements AutoCloseable {

    private final Journal journal;
    private final JournalListener listener;
    private final PreallocatorThread preallocator;
    private final JournalQueue work;
    private final Thread thread;

    private final ConcurrentLinkedQueue<Request> queue = new ConcurrentLinkedQueue<>();
    private volatile boolean isParked;
    private volatile boolean isClosed;
    private volatile boolean hasFailed;
    private volatile boolean isHalted;
    private volatile int clusterVersion = ClusterVersion.FIRST;

    /**
     * Takes ownership of the journal. Nothing happens before {@link #start}. {@code reserve} keeps
     * some disk space free for the store: the journal treats the disk as full once only that space
     * is left.
     */
    public JournalThread(Journal journal, DiskReserve reserve, JournalListener listener) {
        this.journal = journal;
        this.listener = listener;
        this.preallocator = new PreallocatorThread(journal.allocator(), reserve, this::wake);
        this.work = new JournalQueue(journal, preallocator, listener);
        this.thread = Thread.ofPlatform().name("journal").unstarted(this::run);
    }

    /** Starts the journal's thread, and the thread that preallocates segments. */
    public JournalThread start() {
        preallocator.start();
        thread.start();
        return this;
    }

    /** Tells the journal the cluster's version, which decides the format that it may write. */
    public void follow(int version) {
        if (version != clusterVersion) clusterVersion = version;
    }

    /** Drops all records of a group that has stopped and will post no more requests. */
    public void removeGroup(GroupId group) {
        post(List.of(new Request.RemoveGroup(group)));
    }

    /** Queues requests. Those of one call share an fsync, if they fit into one batch. */
    public void post(List<Request> posts) {
        if (hasFailed) return;
        queue.addAll(posts);
        if (isParked) wake();
    }

    private void wake() {
        LockSupport.unpark(thread);
    }

    private void run() {
        try {
            while (!isHalted) {
                drainQueue();
                if (turn()) continue;
                if (isClosed && queue.isEmpty()) return;
                park();
            }
        } catch (IOException | JournalCorruptException | RuntimeException | Error e) {
            hasFailed = true;
            queue.clear();
            listener.failed(e);
        }
    }

    /**
     * Parks unless there is new work. No wake-up is lost. The queue check sees work that was posted
     * before {@code isParked} was set. A thread that posts later sees the flag and unparks this
     * thread. The preallocator unparks this thread regardless of the flag.
     */
    private void park() {
        isParked = true;
        if (queue.isEmpty() && !isClosed) LockSupport.park(this);
        isParked = false;
    }

    private void drainQueue() throws IOException {
        for (Request next = queue.poll(); next != null; next = queue.poll()) work.take(next);
    }

    /** Writes at most one batch and serves at most one read of entries. Returns false if idle. */
    private boolean turn() throws IOException, JournalCorruptException {
        preallocator.requireNoFault();
        work.pollPreallocator(clusterVersion);
        boolean hasWritten = writeBatch();
        if (!work.hasFetch()) return hasWritten;
        work.fetch();
        return true;
    }

    private boolean writeBatch() throws IOException {
        long began = System.nanoTime();
        Optional<Staged> batch = work.stage();
        if (batch.isEmpty()) return false;
        long staged = System.nanoTime();
        work.sync();
        long synced = System.nanoTime();
        Staged done = batch.get();
        preallocator.wrote(done.bytes());
        listener.wrote(done.persists(), done.bytes(), staged - began, synced - staged);
        return true;
    }

    /** Stops writing batches, as if the process had been killed. {@link #close} must follow. */
    public void halt() {
        isHalted = true;
    }

    /**
     * Writes all records posted so far, unless the journal has halted or the disk is full. Then
     * stops the threads and closes the journal.
     */
    @Override
    public void close() throws IOException {
        isClosed = true;
        wake();
        boolean interrupted = PreallocatorThread.awaitEnd(thread);
        preallocator.close();
        preallocator.take().ifPresent(journal::offer);
        journal.close();
        if (interrupted) Thread.currentThread().interrupt();
    }
}
