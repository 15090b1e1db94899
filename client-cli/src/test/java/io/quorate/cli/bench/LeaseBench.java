package io.quorate.cli.bench;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.Pipeline;
import io.quorate.client.RequestOptions;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;

/** The load of {@code deploy/bench/due-leases.sh}: how fast a cluster ends leases. */
final class LeaseBench {

    private static final int DUE_TOGETHER = 100_000;
    private static final int PUTS_A_SECOND = 10_000;
    private static final int PERIODS = 6;
    private static final int PERIOD_SECONDS = 20;
    private static final Duration SECOND = Duration.ofSeconds(1);

    /** A time to live counts from the put's arrival, so a long queue would move the deadlines. */
    private static final int QUEUED_MAX = 2_000;

    private final KvClient client;
    private long keys;

    private LeaseBench(KvClient client) {
        this.client = client;
    }

    /** The argument is the list of endpoints. */
    public static void main(String[] args) {
        var patient = RequestOptions.defaults().withTimeout(Duration.ofMinutes(1));
        try (var client = KvClient.of(args[0])) {
            var bench = new LeaseBench(client.with(patient));
            for (int i = 0; i < PERIODS; i++) bench.putSteadily();
            bench.awaitNoKeys();
            bench.letAllEndTogether();
        }
    }

    private void putSteadily() {
        Instant begun = Instant.now();
        int puts = PUTS_A_SECOND * PERIOD_SECONDS;
        try (var pipeline = client.pipeline()) {
            for (int i = 0; i < puts; i++) {
                if (i % 100 == 0) pauseUntil(begun.plusMillis(1_000L * i / PUTS_A_SECOND));
                put(pipeline, SECOND);
            }
        }
        System.out.printf(
                "%d puts a second with 1 s to live: %d keys are there%n",
                1_000L * puts / millisSince(begun), keysThere());
    }

    private void letAllEndTogether() {
        Instant due = Instant.now().plusSeconds(25);
        for (int sent = 0; sent < DUE_TOGETHER; sent += QUEUED_MAX) {
            try (var pipeline = client.pipeline()) {
                for (int i = 0; i < QUEUED_MAX; i++)
                    put(pipeline, Duration.ofMillis(-millisSince(due)));
            }
        }
        long there = keysThere();
        pauseUntil(due);
        awaitNoKeys();
        System.out.printf(
                "%d leases that were due together ended in %d ms%n", there, millisSince(due));
    }

    /** Closing the pipeline throws if a put has failed. */
    private void put(Pipeline pipeline, Duration ttl) {
        Bytes key = Bytes.utf8("k" + keys++);
        var _ = pipeline.put(key, key, ttl);
    }

    /** Asks for the keyspace's own count, because a scan would take the nodes' time. */
    private long keysThere() {
        return client.keyspaces().describe("default").keyspace().keys();
    }

    private void awaitNoKeys() {
        while (keysThere() > 0) pauseUntil(Instant.now().plusMillis(200));
    }

    private static long millisSince(Instant then) {
        return Duration.between(then, Instant.now()).toMillis();
    }

    private static void pauseUntil(Instant end) {
        while (millisSince(end) < 0) LockSupport.parkUntil(end.toEpochMilli() + 1);
    }
}
