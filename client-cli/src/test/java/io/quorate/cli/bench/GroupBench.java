package io.quorate.cli.bench;

import io.quorate.client.Bytes;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.PutResult;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The load of {@code deploy/bench/groups.sh}. It reads one order a line, and answers each with one
 * line: {@code create N}, {@code reach N}, {@code kill N PID} and {@code compare ROUNDS CALLERS}.
 */
public final class GroupBench {

    private static final Bytes VALUE = Bytes.utf8("v".repeat(256));
    private static final List<Integer> COMPARED = List.of(1, 8, 64);
    private static final long LOAD_NANOS = 2_000_000_000L;

    /** The groups of a load share so many keys, so that all loads write the same amount of data. */
    private static final int KEYS = 64_000;

    private final KvClient client;
    private final List<KvClient> groups = new ArrayList<>();

    private GroupBench(KvClient client) {
        this.client = client;
    }

    public static void main(String[] arguments) throws IOException {
        try (var client = KvClient.of(arguments[0]);
                var orders =
                        new BufferedReader(
                                new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            var bench =
                    new GroupBench(
                            client.with(client.options().withTimeout(Duration.ofMinutes(1))));
            orders.lines().forEach(order -> System.out.println(bench.obey(order.split(" ", -1))));
        }
    }

    private String obey(String[] order) {
        int count = Integer.parseInt(order[1]);
        return switch (order[0]) {
            case "create" -> create(count);
            case "reach" -> reach(count);
            case "kill" -> kill(count, ProcessHandle.of(Long.parseLong(order[2])).orElseThrow());
            case "compare" -> compare(count, Integer.parseInt(order[2]));
            default -> throw new IllegalArgumentException(order[0]);
        };
    }

    private String create(int count) {
        List<CompletableFuture<?>> creations = new ArrayList<>();
        while (groups.size() < count) {
            String name = "space-" + groups.size();
            Runnable creation =
                    () -> client.keyspaces().createInNewGroup(name, KeyspaceLimits.NONE);
            creations.add(CompletableFuture.runAsync(creation, Thread::startVirtualThread));
            groups.add(client.keyspace(name));
        }
        creations.forEach(CompletableFuture::join);
        return reach(count);
    }

    /** Writes once to each group, to all at the same time. */
    private String reach(int count) {
        long begun = System.nanoTime();
        var puts =
                groups.stream()
                        .limit(count)
                        .map(
                                group ->
                                        put(group, 1)
                                                .thenApply(
                                                        _ ->
                                                                (System.nanoTime() - begun)
                                                                        / 1_000_000))
                        .toList();
        List<Long> millis = puts.stream().map(CompletableFuture::join).sorted().toList();
        return "median %d ms, last %d ms".formatted(millis.get(count / 2), millis.getLast());
    }

    private String kill(int count, ProcessHandle node) {
        var load = CompletableFuture.runAsync(() -> putsPerSecond(count, count, LOAD_NANOS));
        LockSupport.parkNanos(LOAD_NANOS / 2);
        node.destroyForcibly();
        String reached = reach(count);
        load.join();
        return reached;
    }

    /**
     * The counts of groups take turns, so that a machine whose speed changes treats them alike. The
     * first part of a turn does not count, because it flushes what the one before has written.
     */
    private String compare(int rounds, int callers) {
        Map<Integer, List<Long>> rates = new TreeMap<>();
        for (int round = 0; round < rounds; round++) {
            for (int count : COMPARED) {
                putsPerSecond(count, callers, LOAD_NANOS);
                rates.computeIfAbsent(count, _ -> new ArrayList<>())
                        .add(putsPerSecond(count, callers, 2 * LOAD_NANOS));
            }
        }
        long ofOne = median(rates.get(1));
        var line = new StringJoiner("; ");
        rates.forEach(
                (count, all) ->
                        line.add(
                                "%d: median %d, %d percent, of %s"
                                        .formatted(
                                                count,
                                                median(all),
                                                100 * median(all) / ofOne,
                                                all)));
        return line.toString();
    }

    private static long median(List<Long> all) {
        return all.stream().sorted().toList().get(all.size() / 2);
    }

    private long putsPerSecond(int count, int callers, long nanos) {
        long begun = System.nanoTime();
        var done = new AtomicLong();
        List<CompletableFuture<Void>> ends =
                Stream.generate(CompletableFuture<Void>::new).limit(callers).toList();
        for (int i = 0; i < callers; i++)
            putUntil(groups.get(i % count), KEYS / count, begun + nanos, done, ends.get(i));
        ends.forEach(CompletableFuture::join);
        return done.get() * 1_000_000_000 / (System.nanoTime() - begun);
    }

    private static void putUntil(
            KvClient group, int keys, long endNanos, AtomicLong done, CompletableFuture<Void> end) {
        var _ =
                put(group, keys)
                        .whenComplete(
                                (_, failure) -> {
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
                .exceptionallyCompose(
                        failure ->
                                failure instanceof OutcomeUnknownException
                                        ? put(group, keys)
                                        : CompletableFuture.failedFuture(failure));
    }
}
