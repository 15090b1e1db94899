package io.quorate.auth.audit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Queues audit log lines for a thread that appends them to a file, so that the event loop never
 * waits for a disk. Lines stay queued while the file cannot be written. If the queue is full, new
 * lines are dropped, and a later line says how many. Thread-safe.
 */
public final class AuditFile implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);

    /** The queue's limit: about 40,000 lines, which a busy node logs in under a second. */
    private static final int QUEUE_BYTES_MAX = 8 << 20;

    private static final int BATCH_BYTES = 256 << 10;

    /** The delay before a write, so that a busy node writes many lines at once. */
    private static final long GATHER_MILLIS = 10;

    private static final long RETRY_MILLIS = 250;

    /** The disk counts as broken if no write has completed for this long. */
    private static final Duration STALL_MAX = Duration.ofSeconds(5);

    private static final long CLOSE_SECONDS_MAX = 2;

    private final Path path;
    private final RotatedFile file;
    private final int queueBytesMax;
    private final LongSupplier clock;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().name("audit").daemon().factory());

    /** The batch being written. Only the writer thread uses it. */
    private ByteBuffer batch = ByteBuffer.allocate(0);

    private final ArrayDeque<byte[]> lines = new ArrayDeque<>();
    private long queuedBytes;
    private long lost;
    private long lostSinceLine;
    private long progressNanos;
    private boolean isWriteDue;
    private boolean isFailing;
    private boolean isClosed;

    /** Opens or creates the file. An exception's message names the file and the cause. */
    public static AuditFile open(Path path) throws IOException {
        return new AuditFile(path, QUEUE_BYTES_MAX, System::nanoTime);
    }

    AuditFile(Path path, int queueBytesMax, LongSupplier clock) throws IOException {
        this.path = path;
        this.queueBytesMax = queueBytesMax;
        this.clock = clock;
        try {
            this.file = new RotatedFile(path);
        } catch (IOException refused) {
            throw new IOException(
                    "cannot open the audit log " + path + ": " + RotatedFile.describe(refused),
                    refused);
        }
    }

    /** Queues a line, or drops it if the queue is full. Never waits for the disk. */
    public void add(AuditLine line) {
        byte[] bytes = encode(line);
        synchronized (this) {
            if (isClosed || queuedBytes + bytes.length > queueBytesMax) {
                lose(1);
                return;
            }
            reportGap();
            enqueue(bytes);
            writeSoon();
        }
    }

    private static byte[] encode(AuditLine line) {
        return (line.json() + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /** Counts lines that will never be written. */
    synchronized void lose(int count) {
        lost += count;
        lostSinceLine += count;
        writeSoon();
    }

    private void enqueue(byte[] line) {
        lines.add(line);
        queuedBytes += line.length;
    }

    private void reportGap() {
        if (lostSinceLine == 0) return;
        enqueue(encode(new AuditLine().number("lost", lostSinceLine)));
        lostSinceLine = 0;
    }

    private void writeSoon() {
        if (isWriteDue || isClosed) return;
        isWriteDue = true;
        progressNanos = clock.getAsLong();
        writeIn(GATHER_MILLIS);
    }

    private void writeIn(long millis) {
        var _ = thread.schedule(this::write, millis, TimeUnit.MILLISECONDS);
    }

    /** Whether a line that is added now can be expected to reach the file. */
    public synchronized boolean isWritable() {
        boolean isStalled = isWriteDue && clock.getAsLong() - progressNanos > STALL_MAX.toNanos();
        return !isFailing && !isStalled && queuedBytes <= queueBytesMax / 2;
    }

    public synchronized long lost() {
        return lost;
    }

    private void write() {
        try {
            while (batch.hasRemaining() || takeBatch()) {
                file.append(batch);
                if (succeeded()) LOG.info("the audit log {} is written again", path);
            }
        } catch (IOException failure) {
            if (failed()) {
                LOG.error(
                        "cannot write the audit log {}: {}; sign-ins and administration are"
                                + " refused until it works",
                        path,
                        RotatedFile.describe(failure));
            }
        }
    }

    private synchronized boolean takeBatch() {
        if (lines.isEmpty()) reportGap();
        isWriteDue = !lines.isEmpty();
        if (!isWriteDue) return false;
        int bytes = (int) Math.max(lines.element().length, Math.min(queuedBytes, BATCH_BYTES));
        batch = ByteBuffer.allocate(bytes);
        while (!lines.isEmpty() && lines.element().length <= batch.remaining())
            batch.put(lines.remove());
        queuedBytes -= batch.flip().remaining();
        return true;
    }

    /** Records a successful write. Returns true if the write before it had failed. */
    private synchronized boolean succeeded() {
        boolean wasFailing = isFailing;
        isFailing = false;
        progressNanos = clock.getAsLong();
        return wasFailing;
    }

    /**
     * Records a failed write and schedules a retry. Returns false if the previous write failed too.
     */
    private synchronized boolean failed() {
        boolean wasFailing = isFailing;
        isFailing = true;
        if (!isClosed) writeIn(RETRY_MILLIS);
        return !wasFailing;
    }

    /** Writes the queued lines and closes the file. Gives up after a short timeout. */
    @Override
    public void close() {
        synchronized (this) {
            if (isClosed) return;
            isClosed = true;
        }
        thread.execute(() -> {
            write();
            file.close();
            thread.shutdownNow();
        });
        try {
            if (thread.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
                    && !batch.hasRemaining()) return;
            LOG.error("the last lines of the audit log {} are lost", path);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
