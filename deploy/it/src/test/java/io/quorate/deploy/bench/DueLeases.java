package io.quorate.deploy.bench;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.Pipeline;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

@Command(
        name = "due-leases",
        header = "How fast leases end, steadily and all at once.",
        description =
                """
                Puts keys that live for one second at a steady rate, and prints after each
                period how many are there. Then lets many leases fall due together, and prints
                how long they take to end.
                """)
final class DueLeases extends Scenario {

    /** A time to live counts from the put's arrival, so a long queue would move the deadlines. */
    private static final int QUEUED_MAX = 2_000;

    @Option(names = "--periods", description = "Periods of steady puts.")
    int periods = 6;

    @Option(names = "--seconds", description = "Seconds of each period.")
    int seconds = 20;

    @Option(names = "--rate", description = "Puts a second.")
    int rate = 10_000;

    @Option(names = "--due", description = "Leases that fall due together.")
    int due = 100_000;

    @Option(names = "--ahead", description = "Seconds in which these must be put.")
    int ahead = 25;

    private long keys;

    @Override
    void measure() throws IOException, InterruptedException {
        try (var plain = KvClient.of(patientCluster().endpoints())) {
            KvClient client = plain.with(plain.options().withTimeout(Duration.ofMinutes(1)));
            for (int i = 0; i < periods; i++) putSteadily(client);
            awaitNoKeys(client);
            letAllEndTogether(client);
        }
    }

    private void putSteadily(KvClient client) throws InterruptedException {
        Instant begun = Instant.now();
        long puts = (long) rate * seconds;
        try (var pipeline = client.pipeline()) {
            for (long i = 0; i < puts; i++) {
                if (i % 100 == 0)
                    Thread.sleep(Instant.now().until(begun.plusMillis(1_000 * i / rate)));
                put(pipeline, Duration.ofSeconds(1));
            }
        }
        print(
                "%d puts a second with 1 s to live: %d keys are there",
                1_000 * puts / millisSince(begun), keysThere(client));
    }

    private void letAllEndTogether(KvClient client) throws InterruptedException {
        Instant deadline = Instant.now().plusSeconds(ahead);
        for (int left = due; left > 0; left -= QUEUED_MAX) {
            try (var pipeline = client.pipeline()) {
                for (int i = 0; i < Math.min(left, QUEUED_MAX); i++)
                    put(pipeline, Duration.ofMillis(-millisSince(deadline)));
            }
        }
        long there = keysThere(client);
        Thread.sleep(Instant.now().until(deadline));
        awaitNoKeys(client);
        print("%d leases that were due together ended in %d ms", there, millisSince(deadline));
    }

    /** Closing the pipeline throws if a put has failed. */
    private void put(Pipeline pipeline, Duration ttl) {
        Bytes key = Bytes.utf8("k" + keys++);
        var _ = pipeline.put(key, key, ttl);
    }

    /** Asks for the keyspace's own count, because a scan would take the nodes' time. */
    private static long keysThere(KvClient client) {
        return client.keyspaces().describe("default").keyspace().keys();
    }

    private static void awaitNoKeys(KvClient client) throws InterruptedException {
        while (keysThere(client) > 0) Thread.sleep(200);
    }

    private static long millisSince(Instant then) {
        return then.until(Instant.now()).toMillis();
    }
}
