package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Metrics of the journal (write-ahead log) and its disk, such as fsync latency. Thread-safe. */
public final class DiskMetrics {

    private final Timer walFsync;
    private final Timer walWrite;
    private final Counter walBytes;
    private final Timer commit;
    private final Timer flush;

    private volatile boolean isFull;

    DiskMetrics(Meters meters) {
        walFsync =
                meters.histogram(
                        "quorate.disk.wal.fsync.duration",
                        "What it takes to make a batch of the journal durable");
        walWrite =
                meters.histogram(
                        "quorate.disk.wal.write.duration",
                        "What it takes to hand a batch of the journal to the system");
        walBytes =
                meters.counter(
                        "quorate.disk.wal.write.bytes", "Written to the journal", Tags.empty());
        commit =
                meters.histogram(
                        "quorate.disk.backend.commit.duration",
                        "What the store takes to take a batch in, in memory");
        flush =
                meters.histogram(
                        "quorate.disk.backend.flush.duration",
                        "What the store takes to make all that is in memory durable");
        meters.flag(
                "quorate.disk.wal.full",
                "1 while there is no space for the journal: writes are refused",
                () -> isFull);
    }

    /** Records the size and the latencies of a journal batch that became durable. */
    public void walWrote(long bytes, long writeNanos, long fsyncNanos) {
        walFsync.record(fsyncNanos, TimeUnit.NANOSECONDS);
        walWrite.record(writeNanos, TimeUnit.NANOSECONDS);
        walBytes.increment(bytes);
    }

    /** The bytes written to the journal since the start. */
    long walBytesWritten() {
        return (long) walBytes.count();
    }

    public LoadStats syncs() {
        return LoadStats.of(walFsync.count(), walFsync);
    }

    public LatencyHistogram syncHistogram() {
        return LatencyHistogram.of(walFsync.count(), List.of(walFsync));
    }

    /** The disk has no free space for the journal. */
    public void full() {
        isFull = true;
    }

    public void spaceFreed() {
        isFull = false;
    }

    /** Records how long the store took to apply a batch in memory. */
    public void committed(long nanos) {
        commit.record(nanos, TimeUnit.NANOSECONDS);
    }

    public void flushed(long nanos) {
        flush.record(nanos, TimeUnit.NANOSECONDS);
    }
}
