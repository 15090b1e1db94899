package io.quorate.deploy.bench;

import io.quorate.cli.bench.KvTarget;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Puts of 256 bytes at a fixed rate, whatever the answers. A latency counts from when its put was
 * due, so a stall shows in all the puts that it delays.
 */
final class PacedLoad implements AutoCloseable {

    private static final Bytes VALUE = Bytes.wrap(KvTarget.value(0, 256));
    private static final int KEYS = 10_000;

    private final Recorder micros = new Recorder(3);
    private final AtomicLong failures = new AtomicLong();
    private final CompletableFuture<Void> sender;
    private volatile boolean isClosed;

    /** Begins at once. The keyspaces take turns. */
    PacedLoad(List<KvClient> keyspaces, double perSecond) {
        sender =
                CompletableFuture.runAsync(
                        () -> send(keyspaces, perSecond), task -> Thread.ofPlatform().start(task));
    }

    private void send(List<KvClient> keyspaces, double perSecond) {
        long begunNanos = System.nanoTime();
        for (long n = 0; !isClosed; n++) {
            long dueNanos = begunNanos + (long) (n * 1e9 / perSecond);
            while (System.nanoTime() - dueNanos < 0) LockSupport.parkNanos(500_000);
            Bytes key = Bytes.utf8("paced/" + n / keyspaces.size() % KEYS);
            var _ =
                    keyspaces
                            .get((int) (n % keyspaces.size()))
                            .putAsync(key, VALUE)
                            .whenComplete((_, failure) -> {
                                if (failure != null) failures.incrementAndGet();
                                micros.recordValue((System.nanoTime() - dueNanos) / 1_000);
                            });
        }
    }

    /** The latencies since the last call, in microseconds. */
    Histogram take() {
        return micros.getIntervalHistogram();
    }

    long failures() {
        return failures.get();
    }

    @Override
    public void close() {
        isClosed = true;
        sender.join();
    }
}
