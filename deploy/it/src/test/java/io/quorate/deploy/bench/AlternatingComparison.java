package io.quorate.deploy.bench;

import com.google.gson.JsonObject;

import io.quorate.deploy.bench.Side.Usage;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Clusters take turns under {@code kvctl bench put}, and then under {@code get}. */
abstract class AlternatingComparison extends Scenario {

    @Option(
            names = "--warmup",
            description =
                    "Seconds before the puts are measured. The gets follow on warm nodes, and wait"
                            + " a quarter of that. Raise it if the compilers are still busy.")
    int warmup = 600;

    @Option(names = "--seconds", description = "Seconds of each measurement; at least 10.")
    int seconds = 40;

    @Option(names = "--clients", description = "Requests under way.")
    int clients;

    /**
     * One of the clusters.
     *
     * @param home the distribution whose kvctl makes the load
     * @param options of that kvctl, each behind a space
     */
    record Contender(String name, Cluster cluster, Path home, String options) {}

    private final List<String> failures = new ArrayList<>();

    AlternatingComparison(int clients) {
        this.clients = clients;
    }

    /** Starts the clusters. The first is measured against each other one. */
    abstract List<Contender> start() throws IOException, InterruptedException;

    @Override
    final void measure() throws IOException, InterruptedException {
        check(seconds >= 10, "--seconds must be at least 10");
        List<Contender> all = start();
        compare(all, "put", "", warmup);
        compare(all, "get", " --no-load", Math.ceilDiv(warmup, 4));
        check(failures.isEmpty(), "requests failed, so the figures say little: " + failures);
    }

    private void compare(List<Contender> all, String kind, String flags, int warmup)
            throws IOException, InterruptedException {
        String words =
                "bench %s%s -o json --warmup %d --seconds %d --clients %d --keys 10000"
                        .formatted(kind, flags, warmup, seconds, clients);
        List<Side> sides = new ArrayList<>();
        for (Contender each : all) {
            Program load =
                    Program.kvctl(each.home, each.cluster.leaderEndpoint(), words + each.options);
            sides.add(new Side(each.cluster, load));
        }
        long begunNanos = System.nanoTime();
        takeTurns(sides, begunNanos, warmup + 5);
        List<Usage> before = sides.stream().map(Side::usage).toList();
        takeTurns(sides, begunNanos, warmup + seconds - 2);
        List<Usage> after = sides.stream().map(Side::usage).toList();
        takeTurns(sides, begunNanos, warmup + seconds + 5);
        sides.forEach(side -> side.signal("CONT"));
        List<Double> rates = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            JsonObject report = sides.get(i).load().awaitJson();
            JsonObject errors = report.getAsJsonObject("errors");
            if (!errors.isEmpty()) failures.add(kind + ", " + all.get(i).name + ": " + errors);
            double rate = report.get("per_second").getAsDouble();
            rates.add(rate);
            Usage from = before.get(i);
            Usage to = after.get(i);
            double requests = (to.atNanos() - from.atNanos()) / 1e9 * rate;
            print(
                    "%s, %s: %.0f a second; for each request %.1f µs in the client,"
                            + " %.1f µs in the nodes, of which compilers %.0f percent",
                    kind,
                    all.get(i).name,
                    rate,
                    to.client().minus(from.client()).toNanos() / 1e3 / requests,
                    to.nodes().minus(from.nodes()).toNanos() / 1e3 / requests,
                    to.compilerPercentSince(from));
        }
        for (int i = 1; i < all.size(); i++) {
            print(
                    "%s: the first has %.0f percent of the rate of %s",
                    kind, 100 * rates.getFirst() / rates.get(i), all.get(i).name);
        }
    }

    private static void takeTurns(List<Side> sides, long begunNanos, int untilSecond)
            throws InterruptedException {
        while (System.nanoTime() - begunNanos < TimeUnit.SECONDS.toNanos(untilSecond))
            Side.takeTurns(sides, Duration.ofMillis(400));
    }
}
