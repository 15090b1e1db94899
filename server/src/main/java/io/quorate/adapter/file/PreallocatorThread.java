package io.quorate.adapter.file;

import io.quorate.replica.journal.SegmentAllocator;
import io.quorate.replica.journal.SegmentPreallocator;
import io.quorate.replica.journal.SpareSegment;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Preallocates the journal's next segment on its own thread, and tries again while the disk has no
 * space. It also checks from time to time whether the store would find space. The journal's thread
 * gives it work, and is woken when there is a result.
 */
final class PreallocatorThread implements SegmentPreallocator, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PreallocatorThread.class);

    /** How long it waits between two attempts or checks. */
    static final long RETRY_NANOS = 500_000_000L;

    /** It also checks after so many bytes, because fast writers would use the reserve up. */
    private static final long CHECK_BYTES = 2 << 20;

    private final SegmentAllocator allocator;
    private final DiskReserve reserve;
    private final Runnable wake;
    private final Thread thread;
    private final AtomicReference<SpareSegment> ready = new AtomicReference<>();
    private volatile boolean isRequested;
    private volatile boolean isFailing;
    private volatile boolean isClosed;
    private volatile Throwable fault;
    private long uncheckedBytes;

    /**
     * @param wake called when there is a result
     */
    PreallocatorThread(SegmentAllocator allocator, DiskReserve reserve, Runnable wake) {
        this.allocator = allocator;
        this.reserve = reserve;
        this.wake = wake;
        this.thread = Thread.ofPlatform().name("journal-ahead").daemon(true).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    @Override
    public void request() {
        isRequested = true;
        LockSupport.unpark(thread);
    }

    @Override
    public Optional<SpareSegment> take() {
        return ready.get() == null ? Optional.empty() : Optional.of(ready.getAndSet(null));
    }

    @Override
    public boolean isFailing() {
        return isFailing;
    }

    /** The journal has written a batch. Called on its thread. */
    void wrote(long bytes) {
        uncheckedBytes += bytes;
        if (uncheckedBytes < CHECK_BYTES) return;
        uncheckedBytes = 0;
        LockSupport.unpark(thread);
    }

    /** The failure that ended the thread, if there was one. */
    Optional<Throwable> fault() {
        return Optional.ofNullable(fault);
    }

    private void run() {
        try {
            preallocateOnRequest();
        } catch (RuntimeException | Error e) {
            fault = e;
            wake.run();
        }
    }

    private void preallocateOnRequest() {
        while (!isClosed) {
            if (!isRequested) {
                setFailing(!reserve.isAvailable());
                LockSupport.parkNanos(this, RETRY_NANOS);
                continue;
            }
            try {
                SpareSegment spare = allocator.prepare();
                isRequested = false;
                isFailing = !reserve.isAvailable();
                ready.set(spare);
                wake.run();
            } catch (IOException e) {
                // Clients are told that the disk is full whatever the cause, so the log has to name
                // it.
                if (!isFailing)
                    LOG.warn("cannot prepare the journal's next file: {}", e.toString());
                setFailing(true);
                LockSupport.parkNanos(this, RETRY_NANOS);
            }
        }
    }

    private void setFailing(boolean isFailingNow) {
        if (isFailing == isFailingNow) return;
        isFailing = isFailingNow;
        wake.run();
    }

    /** Ends the thread after the current attempt. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) Thread.currentThread().interrupt();
    }
}
