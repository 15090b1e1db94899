package io.quorate.adapter.file;

import io.quorate.core.InvariantViolation;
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
 * Preallocates the journal's next segment in the background, and retries while the disk is full. It
 * also checks the store's disk reserve periodically. The journal thread requests segments, and is
 * woken when there is a result.
 */
final class PreallocatorThread implements SegmentPreallocator, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PreallocatorThread.class);

    /** The interval between preallocation retries, and between free space checks. */
    static final long RETRY_NANOS = 500_000_000L;

    /** Free space is also checked after this many written bytes, to keep up with fast writers. */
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

    /** {@code wake} is called when there is a result. */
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

    @Override
    public void recheck() {
        isFailing = false;
        LockSupport.unpark(thread);
    }

    /** Counts a written batch toward the next free space check. For the journal thread. */
    void wrote(long bytes) {
        uncheckedBytes += bytes;
        if (uncheckedBytes < CHECK_BYTES) return;
        uncheckedBytes = 0;
        LockSupport.unpark(thread);
    }

    /** Throws the failure that ended the thread, if there was one. */
    void requireNoFault() {
        if (fault != null) throw new InvariantViolation("the preparing of segments ended", fault);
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
                // Log the real cause, because clients are told "disk full" for any I/O error.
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

    /** Ends the thread, and waits until it has finished any segment that it is preallocating. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        if (awaitEnd(thread)) Thread.currentThread().interrupt();
    }

    /** Waits for a thread to end, despite interrupts. Returns whether it has consumed any. */
    static boolean awaitEnd(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        return interrupted;
    }
}
