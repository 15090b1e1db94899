package io.quorate.deploy.harness;

import io.quorate.client.Bytes;
import io.quorate.client.DoneException;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.OutcomeUnknownException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes new keys concurrently until it is stopped, each once, and records each outcome. It writes
 * at full speed while the test waits for writes and a little beyond, so that the next fault meets
 * writes on their way. Otherwise it leaves the machine to the nodes. Thread-safe.
 */
public final class RecordingWriter implements AutoCloseable {

    private static final int LANES = 4;
    private static final int FULL_SPEED_EXTRA_WRITES = 100;
    private static final Duration PAUSE = Duration.ofMillis(150);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    /** Far more than it takes: it says that nothing moves, not that a machine is slow. */
    private static final Duration PROGRESS_DEADLINE = Duration.ofSeconds(120);

    private final KvClient given;
    private final KvClient client;
    private final NavigableMap<String, String> acknowledged = new ConcurrentSkipListMap<>();
    private final Set<String> unknown = ConcurrentHashMap.newKeySet();
    private final AtomicLong highestRevision = new AtomicLong();
    private final AtomicLong fullSpeedWrites = new AtomicLong();
    private final Semaphore progress = new Semaphore(0);
    private final Queue<Long> nanosOfPuts = new ConcurrentLinkedQueue<>();
    private final List<Thread> lanes = new ArrayList<>();
    private volatile boolean stopped;

    /** Begins to write to the cluster at these endpoints, with commas between. */
    public RecordingWriter(String endpoints) {
        this(TestCertificates.clientBuilder().endpoints(List.of(endpoints)).build(), LANES);
    }

    /** Begins to write to the keyspace of a client, so many keys at a time, and closes it later. */
    public RecordingWriter(KvClient given, int concurrency) {
        this(given, concurrency, PAUSE);
    }

    /** The same with another pause between a lane's writes while the test does not wait for any. */
    public RecordingWriter(KvClient given, int concurrency, Duration pause) {
        this.given = given;
        client = given.with(given.options().withTimeout(CALL_TIMEOUT));
        for (int lane = 0; lane < concurrency; lane++) {
            String prefix = String.format("lane-%02d/", lane);
            lanes.add(Thread.ofVirtual().start(() -> write(prefix, pause)));
        }
    }

    private void write(String prefix, Duration pause) {
        for (int sequence = 0; !stopped; sequence++) {
            if (isIdle()) LockSupport.parkNanos(pause.toNanos());
            if (isIdle()) LoadThrottle.pauseIfThrottled();
            String key = prefix + String.format("%08d", sequence);
            String value = "value of " + key;
            long began = System.nanoTime();
            try {
                var result = client.put(Bytes.utf8(key), Bytes.utf8(value));
                nanosOfPuts.add(System.nanoTime() - began);
                highestRevision.accumulateAndGet(result.header().revision(), Math::max);
                acknowledge(key, value);
            } catch (DoneException done) {
                acknowledge(key, value);
            } catch (OutcomeUnknownException open) {
                unknown.add(key);
            } catch (NotDoneException refused) {
                // The key is never written again: it must be nowhere.
            }
        }
    }

    private boolean isIdle() {
        return fullSpeedWrites.get() <= 0 && !stopped;
    }

    private void acknowledge(String key, String value) {
        acknowledged.put(key, value);
        fullSpeedWrites.decrementAndGet();
        progress.release();
    }

    /** Waits until so many writes are acknowledged from now on. */
    public void awaitAcknowledged(int more) {
        progress.drainPermits();
        fullSpeedWrites.set(more + Math.min(more, FULL_SPEED_EXTRA_WRITES));
        lanes.forEach(LockSupport::unpark);
        try {
            if (!progress.tryAcquire(more, PROGRESS_DEADLINE.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError(
                        "not within "
                                + PROGRESS_DEADLINE
                                + ": "
                                + more
                                + " more acknowledged writes; only "
                                + progress.availablePermits());
            }
        } catch (InterruptedException broken) {
            throw new AssertionError("interrupted while waiting for writes", broken);
        }
    }

    /** The 99th percentile of the write latency since the last call. */
    public Duration takeP99() {
        return Duration.ofNanos(p99(take()));
    }

    private long[] take() {
        List<Long> taken = new ArrayList<>();
        for (Long next = nanosOfPuts.poll(); next != null; next = nanosOfPuts.poll()) {
            taken.add(next);
        }
        return taken.stream().mapToLong(Long::longValue).sorted().toArray();
    }

    private static long p99(long[] ascending) {
        return ascending.length == 0 ? 0 : ascending[(int) (ascending.length * 99L / 100)];
    }

    /** Ends the writing, and waits for the last responses. */
    public void stop() {
        stopped = true;
        lanes.forEach(LockSupport::unpark);
        try {
            for (Thread lane : lanes) lane.join();
        } catch (InterruptedException broken) {
            throw new AssertionError("interrupted while the writer ended", broken);
        }
    }

    /** Key to value of each write that was acknowledged. */
    public NavigableMap<String, String> acknowledged() {
        return acknowledged;
    }

    /** The keys of the writes whose outcome is not known: each may be there or not. */
    public Set<String> unknown() {
        return unknown;
    }

    /** The highest revision of an acknowledged write. */
    public long highestRevision() {
        return highestRevision.get();
    }

    @Override
    public void close() {
        stop();
        given.close();
    }
}
