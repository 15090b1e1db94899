package io.quorate.deploy.bench;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.GetResult;
import io.quorate.client.KvCache;
import io.quorate.client.KvClient;
import io.quorate.client.RequestOptions;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

@Command(
        name = "cache",
        header = "The cache of the Java client: the time of a hit, and the cost of idle caches.",
        description =
                """
                One client takes turns between eventual gets and hits. Then the nodes' processor
                time is measured without caches, and with many that nobody reads.
                """)
final class CacheScenario extends Scenario {

    private static final int KEYS = 1_000;
    private static final int ROUNDS = 5;
    private static final Bytes PREFIX = Bytes.utf8("k");
    private static final Duration BOUND = Duration.ofSeconds(2);

    @Option(names = "--caches", description = "Idle caches.")
    int caches = 1_000;

    @Option(names = "--seconds", description = "Seconds for each figure of processor time.")
    int seconds = 15;

    private final List<Bytes> keys =
            IntStream.range(0, KEYS).mapToObj(i -> Bytes.utf8("k" + i)).toList();

    @Override
    void measure() throws IOException, InterruptedException {
        var options = RequestOptions.defaults().withTimeout(Duration.ofSeconds(30));
        try (var cluster = cluster();
                var client =
                        KvClient.builder()
                                .endpoints(cluster.addresses())
                                .options(options)
                                .build()) {
            KvClient once = client.exactlyOnce();
            keys.forEach(key -> once.put(key, Bytes.wrap(new byte[256])));
            hits(client);
            printHead("idle caches", "percent of a core for each node");
            idle(cluster, 0);
            List<KvCache> idle =
                    IntStream.range(0, caches)
                            .mapToObj(i -> client.cache(Bytes.utf8("idle" + i), BOUND, 1 << 20))
                            .toList();
            sleep(seconds);
            idle(cluster, caches);
            check(
                    idle.stream().allMatch(cache -> cache.stats().isServing()),
                    "a cache has lost its lease");
        }
    }

    /** The median of the second half of the rounds. */
    private void hits(KvClient client) {
        KvClient eventual = client.with(client.options().withConsistency(Consistency.EVENTUAL));
        List<Double> gets = new ArrayList<>();
        List<Double> hits = new ArrayList<>();
        try (KvCache cache = client.cache(PREFIX, BOUND, 1 << 20)) {
            for (int round = 0; round < 2 * ROUNDS; round++) {
                gets.add(micros(eventual::get, 10_000));
                hits.add(micros(cache::get, 1_000_000));
            }
        }
        double get = Samples.of(gets.subList(ROUNDS, 2 * ROUNDS), Double::doubleValue).middle();
        double hit = Samples.of(hits.subList(ROUNDS, 2 * ROUNDS), Double::doubleValue).middle();
        printHead("eventual get, µs", "hit, µs", "ratio");
        print("| %.0f | %.2f | %.0f |", get, hit, get / hit);
    }

    private double micros(Function<Bytes, GetResult> read, int count) {
        long began = System.nanoTime();
        for (int i = 0; i < count; i++)
            check(read.apply(keys.get(i % KEYS)).kv().isPresent(), "a key is missing");
        return (System.nanoTime() - began) / 1e3 / count;
    }

    private void idle(Cluster cluster, int count) throws InterruptedException {
        Duration before = cluster.cpu();
        sleep(seconds);
        double percent =
                cluster.cpu().minus(before).toMillis()
                        / 10.0
                        / seconds
                        / cluster.addresses().size();
        print("| %,d | %.1f |", count, percent);
    }
}
