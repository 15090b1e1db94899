package io.quorate.deploy.harness;

import io.quorate.client.Bytes;
import io.quorate.client.GetResult;
import io.quorate.client.KvClient;
import io.quorate.client.PutResult;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Applications that write new keys and read them back until they are stopped, through clients with
 * default options: some wait for each answer, one has a few calls outstanding, and one so many that
 * its client sends them in batches. None of them tries anything again: what the library does not
 * hide is a failed call. Thread-safe.
 */
public final class SteadyClients implements AutoCloseable {

    /** What each key begins with. */
    public static final String PREFIX = "steady/";

    /** How many calls each application has outstanding; each has a client of its own. */
    private static final List<Integer> AT_ONCE = List.of(1, 1, 8, 40);

    /** Any failure fails the test. This many are kept for its message. */
    private static final int FAILURES_KEPT_MAX = 20;

    private static final long WARM_UP_SECONDS = 120;

    /** How hard the applications work. */
    public enum Pace {
        /** For measuring gaps. What comes first is slow, as the clients' code has yet to load. */
        FAST(10, 2_000),
        /** For tests that measure no time. It leaves the machine to the nodes. */
        SLOW(250, 200);

        private final long pauseMillis;
        private final int warmUpWrites;

        Pace(long pauseMillis, int warmUpWrites) {
            this.pauseMillis = pauseMillis;
            this.warmUpWrites = warmUpWrites;
        }
    }

    private final NavigableMap<String, String> acknowledged = new ConcurrentSkipListMap<>();
    private final AtomicLong highestRevision = new AtomicLong();
    private final AtomicLong reads = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final WriteGaps gaps = new WriteGaps();
    private final Pace pace;
    private final CountDownLatch warmUp;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<KvClient> clients = new ArrayList<>();
    private final List<Thread> applications = new ArrayList<>();

    /** Begins to work on the cluster at these endpoints; each client asks another one first. */
    public SteadyClients(List<String> endpoints) {
        this(endpoints, KvClient::of, Pace.FAST);
    }

    /**
     * The same at a given pace and with other clients, each made of endpoints with commas between.
     */
    public SteadyClients(List<String> endpoints, Function<String, KvClient> connect, Pace pace) {
        this.pace = pace;
        warmUp = new CountDownLatch(pace.warmUpWrites);
        for (int number = 0; number < AT_ONCE.size(); number++) {
            List<String> rotated = new ArrayList<>(endpoints);
            Collections.rotate(rotated, number);
            KvClient client = connect.apply(String.join(",", rotated));
            clients.add(client);
            // The first call of a process loads gRPC, which takes seconds on a busy machine.
            client.with(client.options().withTimeout(Duration.ofSeconds(WARM_UP_SECONDS)))
                    .get(Bytes.utf8(PREFIX));
            var application = new Application(client, PREFIX + number, AT_ONCE.get(number));
            applications.add(Thread.ofVirtual().start(application));
        }
    }

    /** One program with a client. */
    private final class Application implements Runnable {

        private final KvClient client;
        private final String name;
        private final int atOnce;
        private long sequence;

        Application(KvClient client, String name, int atOnce) {
            this.client = client;
            this.name = name;
            this.atOnce = atOnce;
        }

        @Override
        public void run() {
            do {
                LoadThrottle.pauseIfThrottled();
                if (atOnce == 1) callAndWait(nextKey());
                else callAll();
            } while (goesOn());
        }

        private String nextKey() {
            return name + String.format("/%09d", sequence++);
        }

        private void callAndWait(String key) {
            try {
                recordWrite(key, client.put(Bytes.utf8(key), Bytes.utf8(valueOf(key))));
                checkRead(key, client.get(Bytes.utf8(key)));
            } catch (RuntimeException notHidden) {
                recordFailure(key, notHidden);
            }
        }

        private void callAll() {
            List<CompletableFuture<Void>> calls = new ArrayList<>();
            for (int i = 0; i < atOnce; i++) {
                String key = nextKey();
                var call =
                        client.putAsync(Bytes.utf8(key), Bytes.utf8(valueOf(key)))
                                .thenAccept(done -> recordWrite(key, done))
                                .thenCompose(_ -> client.getAsync(Bytes.utf8(key)))
                                .thenAccept(got -> checkRead(key, got));
                calls.add(call.exceptionally(notHidden -> recordFailure(key, notHidden)));
            }
            calls.forEach(CompletableFuture::join);
        }
    }

    private static String valueOf(String key) {
        return "value of " + key;
    }

    private void recordWrite(String key, PutResult done) {
        gaps.acknowledged();
        highestRevision.accumulateAndGet(done.header().revision(), Math::max);
        acknowledged.put(key, valueOf(key));
        warmUp.countDown();
    }

    private void checkRead(String key, GetResult got) {
        boolean isTrue =
                got.kv().filter(kv -> kv.value().equals(Bytes.utf8(valueOf(key)))).isPresent();
        if (!isTrue) throw new IllegalStateException("read back as " + got);
        reads.incrementAndGet();
    }

    private Void recordFailure(String key, Throwable why) {
        if (failed.incrementAndGet() <= FAILURES_KEPT_MAX) failures.add(key + ": " + why);
        return null;
    }

    private boolean goesOn() {
        try {
            return !stopped.await(pace.pauseMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            throw new AssertionError("nobody interrupts this", interrupted);
        }
    }

    /** Waits until the clients have warmed up. */
    public void awaitWarmUp() {
        try {
            if (warmUp.await(WARM_UP_SECONDS, TimeUnit.SECONDS)) return;
        } catch (InterruptedException interrupted) {
            throw new AssertionError("interrupted while the clients warmed up", interrupted);
        }
        throw new AssertionError(acknowledged.size() + " writes, and failed: " + failures());
    }

    /** Ends the work, once what was begun has been answered. */
    public void stop() {
        stopped.countDown();
        try {
            for (Thread application : applications) application.join();
        } catch (InterruptedException interrupted) {
            throw new AssertionError("interrupted while the clients ended", interrupted);
        }
    }

    /** When writes were acknowledged. */
    public WriteGaps gaps() {
        return gaps;
    }

    /** Key to value of each write that was acknowledged. */
    public NavigableMap<String, String> acknowledged() {
        return acknowledged;
    }

    /** The highest revision of an acknowledged write. */
    public long highestRevision() {
        return highestRevision.get();
    }

    /** How many keys were read back. */
    public long reads() {
        return reads.get();
    }

    /** How many calls failed. */
    public long failed() {
        return failed.get();
    }

    /** The first of those, in words. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        stop();
        clients.forEach(KvClient::close);
    }
}
