package io.quorate.deploy.bench;

import io.quorate.deploy.harness.ProcessStats;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Two clusters take turns under {@code kvctl bench put}, and then under {@code get}. */
abstract class PairComparison extends Scenario {

    @Option(names = "--warmup", description = "Seconds before each measurement.")
    int warmup = 180;

    @Option(names = "--seconds", description = "Seconds of each measurement; at least 10.")
    int seconds = 40;

    @Option(names = "--clients", description = "Requests under way.")
    int clients;

    /**
     * One of the two.
     *
     * @param home the distribution whose kvctl makes the load
     * @param options of that kvctl, each behind a space
     */
    record Contender(String name, Cluster cluster, Path home, String options) {}

    /** The processor time that a side has taken up to a moment. */
    private record Usage(long atNanos, Duration nodes, Duration client) {
        static Usage of(Side side) {
            return new Usage(
                    System.nanoTime(),
                    side.cluster().cpu(),
                    ProcessStats.cpu(side.load().process().pid()));
        }
    }

    PairComparison(int clients) {
        this.clients = clients;
    }

    /** Starts both clusters. The first is measured against the second. */
    abstract List<Contender> start() throws IOException;

    @Override
    final void measure() throws IOException, InterruptedException {
        check(seconds >= 10, "--seconds must be at least 10");
        List<Contender> both = start();
        compare(both, "put", "");
        compare(both, "get", " --no-load");
    }

    private void compare(List<Contender> both, String kind, String flags)
            throws IOException, InterruptedException {
        String words =
                "bench %s%s -o json --warmup %d --seconds %d --clients %d --keys 10000"
                        .formatted(kind, flags, warmup, seconds, clients);
        List<Side> sides = new ArrayList<>();
        for (Contender each : both) {
            Program load = Program.kvctl(each.home, each.cluster.endpoints(), words + each.options);
            sides.add(new Side(each.cluster, load));
        }
        long begunNanos = System.nanoTime();
        takeTurns(sides, begunNanos, warmup + 5);
        List<Usage> before = sides.stream().map(Usage::of).toList();
        takeTurns(sides, begunNanos, warmup + seconds - 2);
        List<Usage> after = sides.stream().map(Usage::of).toList();
        takeTurns(sides, begunNanos, warmup + seconds + 5);
        sides.forEach(side -> side.signal("CONT"));
        List<Double> rates = new ArrayList<>();
        for (int i = 0; i < both.size(); i++) {
            double rate = sides.get(i).load().awaitJson().get("per_second").getAsDouble();
            rates.add(rate);
            Usage from = before.get(i);
            Usage to = after.get(i);
            double requests = (to.atNanos - from.atNanos) / 1e9 * rate;
            print(
                    "%s, %s: %.0f a second; for each request %.1f µs in the client,"
                            + " %.1f µs in the nodes",
                    kind,
                    both.get(i).name,
                    rate,
                    to.client.minus(from.client).toNanos() / 1e3 / requests,
                    to.nodes.minus(from.nodes).toNanos() / 1e3 / requests);
        }
        print(
                "%s: the first has %.0f percent of the rate of the second",
                kind, 100 * rates.getFirst() / rates.getLast());
    }

    private static void takeTurns(List<Side> sides, long begunNanos, int untilSecond)
            throws InterruptedException {
        while (System.nanoTime() - begunNanos < TimeUnit.SECONDS.toNanos(untilSecond))
            Side.takeTurns(sides, Duration.ofMillis(400));
    }
}
