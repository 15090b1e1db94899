package io.quorate.deploy.bench;

import io.quorate.client.Bytes;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.PutResult;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Puts of 256 bytes to keyspaces that have a group each. */
final class GroupLoad implements AutoCloseable {

    private static final Bytes VALUE = Bytes.utf8("v".repeat(256));

    /** The groups of a load share so many keys, so that all loads write the same amount of data. */
    private static final int KEYS = 64_000;

    private final KvClient plain;
    private final KvClient client;
    private final List<KvClient> groups = new ArrayList<>();

    GroupLoad(String endpoints) {
        plain = KvClient.of(endpoints);
        client = plain.with(plain.options().withTimeout(Duration.ofMinutes(1)));
    }

    static String keyspace(int index) {
        return "space-" + index;
    }

    int size() {
        return groups.size();
    }

    /** Creates groups until there are so many, and waits until each takes a write. */
    void growTo(int count) {
        List<CompletableFuture<?>> creations = new ArrayList<>();
        while (groups.size() < count) {
            String name = keyspace(groups.size());
            Runnable creation =
                    () -> client.keyspaces().createInNewGroup(name, KeyspaceLimits.NONE);
            creations.add(CompletableFuture.runAsync(creation, Thread::startVirtualThread));
            groups.add(client.keyspace(name));
        }
        creations.forEach(CompletableFuture::join);
        reachAll();
    }

    /** Writes once to each group, to all at the same time, and says how long that took. */
    String reachAll() {
        long begunNanos = System.nanoTime();
        var puts =
                groups.stream()
                        .map(group -> put(group, 1).thenApply(_ -> System.nanoTime()))
                        .toList();
        var millis = Samples.of(puts, put -> (put.join() - begunNanos) / 1e6);
        return "median %.0f ms, last %.0f ms".formatted(millis.middle(), millis.max());
    }

    /** Spreads callers over the first groups, each with one put outstanding. */
    long putsPerSecond(int count, int callers, Duration time) {
        long begunNanos = System.nanoTime();
        long endNanos = begunNanos + time.toNanos();
        var done = new AtomicLong();
        var ends = Stream.generate(CompletableFuture<Void>::new).limit(callers).toList();
        for (int i = 0; i < callers; i++)
            putUntil(groups.get(i % count), KEYS / count, endNanos, done, ends.get(i));
        ends.forEach(CompletableFuture::join);
        return done.get() * 1_000_000_000 / (System.nanoTime() - begunNanos);
    }

    private static void putUntil(
            KvClient group, int keys, long endNanos, AtomicLong done, CompletableFuture<Void> end) {
        var _ =
                put(group, keys)
                        .whenComplete((_, failure) -> {
                            done.incrementAndGet();
                            if (failure != null) end.completeExceptionally(failure);
                            else if (System.nanoTime() - endNanos >= 0) end.complete(null);
                            else putUntil(group, keys, endNanos, done, end);
                        });
    }

    /** Repeats a put whose outcome is unknown. */
    private static CompletableFuture<PutResult> put(KvClient group, int keys) {
        Bytes key = Bytes.utf8("key-" + ThreadLocalRandom.current().nextInt(keys));
        return group.putAsync(key, VALUE)
                .exceptionallyCompose(failure ->
                        failure instanceof OutcomeUnknownException
                                ? put(group, keys)
                                : CompletableFuture.failedFuture(failure));
    }

    @Override
    public void close() {
        plain.close();
    }
}
