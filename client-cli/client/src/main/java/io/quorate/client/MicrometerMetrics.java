package io.quorate.client;

import io.grpc.MethodDescriptor;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.client.core.Outcome;
import io.quorate.client.internal.Log;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Counts what a client does in a registry of Micrometer, which is an optional dependency. Only a
 * program that uses this class needs it. Several clients may share one. Thread-safe.
 *
 * <ul>
 *   <li>{@code quorate.client.calls} times each call from its beginning to its result, retries
 *       included. Its tag {@code verb} is the gRPC method, such as {@code kv.put}. Its tag {@code
 *       outcome} is {@code ok}, or the outcome of the exception: {@code not_done}, {@code unknown}
 *       or {@code done}.
 *   <li>{@code quorate.client.reconnects} counts connections that took the place of earlier ones.
 *   <li>{@code quorate.client.leases.lost} counts lost leases, and so also lost locks and
 *       leaderships.
 *   <li>{@code quorate.client.cache.reads} counts the reads of caches, with the tag {@code result}:
 *       {@code hit} or {@code miss}. {@code quorate.client.cache.loads} counts their loads.
 * </ul>
 */
public final class MicrometerMetrics extends ClientMetrics {

    private record Kind(MethodDescriptor<?, ?> method, Optional<Outcome> failure) {}

    private final MeterRegistry registry;
    private final Map<Kind, Timer> calls = new ConcurrentHashMap<>();
    private final Counter reconnects;
    private final Counter leasesLost;
    private final Counter cacheHits;
    private final Counter cacheMisses;
    private final Counter cacheLoads;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Registers the client's meters in a registry. */
    public MicrometerMetrics(MeterRegistry registry) {
        this.registry = registry;
        this.reconnects = counter("reconnects", "Connections that took the place of earlier ones");
        this.leasesLost =
                counter("leases.lost", "Leases that were lost, with their locks and leaderships");
        this.cacheHits = counter("cache.reads", "Reads of caches", "result", "hit");
        this.cacheMisses = counter("cache.reads", "Reads of caches", "result", "miss");
        this.cacheLoads = counter("cache.loads", "Loads of all keys of a cache");
    }

    private Counter counter(String name, String description, String... tags) {
        return Counter.builder("quorate.client." + name)
                .description(description)
                .tags(tags)
                .register(registry);
    }

    @Override
    <T> Completion<? super T> counting(
            MethodDescriptor<?, ?> method, Completion<? super T> completion) {
        long begunNanos = System.nanoTime();
        return new Completion<T>() {
            @Override
            public void succeeded(T result) {
                callEnded(method, Optional.empty(), begunNanos);
                completion.succeeded(result);
            }

            @Override
            public void failed(KvException why) {
                callEnded(method, Optional.of(why.outcome()), begunNanos);
                completion.failed(why);
            }
        };
    }

    @Override
    void callEnded(MethodDescriptor<?, ?> method, Optional<Outcome> failure, long begunNanos) {
        long nanos = System.nanoTime() - begunNanos;
        try {
            calls.computeIfAbsent(new Kind(method, failure), this::timer)
                    .record(nanos, TimeUnit.NANOSECONDS);
        } catch (RuntimeException | Error thrown) {
            if (!hasWarned.getAndSet(true)) Log.warn("The registry could not time a call", thrown);
        }
    }

    private Timer timer(Kind kind) {
        return Timer.builder("quorate.client.calls")
                .description("Calls from their beginning to their result")
                .tag("verb", verb(kind.method()))
                .tag(
                        "outcome",
                        kind.failure().map(Outcome::name).orElse("ok").toLowerCase(Locale.ROOT))
                .register(registry);
    }

    /** The tag for a method: {@code quorate.v1.Kv/Put} becomes {@code kv.put}. */
    private static String verb(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        return name.substring(name.lastIndexOf('.') + 1).replace('/', '.').toLowerCase(Locale.ROOT);
    }

    @Override
    void reconnected() {
        reconnects.increment();
    }

    @Override
    void leaseLost() {
        leasesLost.increment();
    }

    @Override
    void cacheRead(boolean isHit) {
        (isHit ? cacheHits : cacheMisses).increment();
    }

    @Override
    void cacheLoaded() {
        cacheLoads.increment();
    }
}
