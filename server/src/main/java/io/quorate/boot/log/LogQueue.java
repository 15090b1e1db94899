package io.quorate.boot.log;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Queues log lines for a writer thread, so that no other thread blocks on a slow output. A full
 * queue drops its oldest lines, because the last ones say why a process ended. A line in their
 * place says how many are missing. Thread-safe.
 */
final class LogQueue {

    private final OutputStream out;
    private final int bytesMax;
    private final LongFunction<byte[]> gapLine;
    private final ArrayDeque<byte[]> lines = new ArrayDeque<>();
    private long bytes;
    private long dropped;
    private long droppedSinceWrite;
    private boolean isWriting;

    private LogQueue(OutputStream out, int bytesMax, LongFunction<byte[]> gapLine) {
        this.out = out;
        this.bytesMax = bytesMax;
        this.gapLine = gapLine;
    }

    /**
     * Creates a queue and starts its writer thread, which ends with the process.
     *
     * @param bytesMax the most bytes of queued lines; a single line may be longer
     * @param gapLine makes the log line that reports how many lines were dropped
     */
    static LogQueue start(OutputStream out, int bytesMax, LongFunction<byte[]> gapLine) {
        var queue = new LogQueue(out, bytesMax, gapLine);
        Thread.ofPlatform().name("log").daemon().start(queue::run);
        return queue;
    }

    /** Queues a line without blocking, and drops the oldest lines if the queue is full. */
    synchronized void add(byte[] line) {
        lines.add(line);
        bytes += line.length;
        while (bytes > bytesMax && lines.size() > 1) {
            bytes -= lines.remove().length;
            dropped++;
            droppedSinceWrite++;
        }
        notifyAll();
    }

    synchronized long dropped() {
        return dropped;
    }

    /**
     * Waits until all lines are written. Returns false if that takes longer than the timeout. An
     * interrupt does not end the wait, because the thread that halts the process may have failed by
     * one, and its last lines say why.
     */
    synchronized boolean flush(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean wasInterrupted = false;
        while (!isFlushed() && deadline - System.nanoTime() > 0) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            } catch (InterruptedException _) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) Thread.currentThread().interrupt();
        return isFlushed();
    }

    private boolean isFlushed() {
        return !isWriting && lines.isEmpty();
    }

    private void run() {
        try {
            while (true) write(next());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized byte[] next() throws InterruptedException {
        isWriting = false;
        if (lines.isEmpty()) notifyAll();
        while (lines.isEmpty()) wait();
        isWriting = true;
        byte[] line = droppedSinceWrite > 0 ? gapLine.apply(droppedSinceWrite) : lines.remove();
        if (droppedSinceWrite == 0) bytes -= line.length;
        droppedSinceWrite = 0;
        return line;
    }

    private void write(byte[] line) {
        try {
            out.write(line);
            out.flush();
        } catch (IOException noReader) {
            synchronized (this) {
                dropped++;
            }
        }
    }
}
