package io.quorate.deploy.bench;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.ProcessStats;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

@Command(
        name = "compare-release",
        header = "Throughput and processor time, next to another release.",
        description =
                """
        Runs 'kvctl bench put' and 'kvctl bench get' on three nodes of this build and on
        three of another distribution, each with its own kvctl. The two sides take turns
        of 0.4 s. Each has half of the time, so compare the rates only with each other.
        """)
final class ReleaseComparison extends Scenario {

    @Parameters(paramLabel = "DISTRIBUTION", description = "The other one's directory.")
    Path other;

    @Option(names = "--warmup", description = "Seconds before each measurement.")
    int warmup = 180;

    @Option(names = "--seconds", description = "Seconds of each measurement; at least 10.")
    int seconds = 40;

    @Option(names = "--clients", description = "Requests under way.")
    int clients = 64;

    /** The processor time that a side has taken up to a moment. */
    private record Usage(long atNanos, Duration nodes, Duration client) {
        static Usage of(Side side) {
            return new Usage(
                    System.nanoTime(),
                    side.cluster().cpu(),
                    ProcessStats.cpu(side.load().process().pid()));
        }
    }

    @Override
    void measure() throws IOException, InterruptedException {
        check(
                Files.isExecutable(other.resolve("bin/kvd")),
                other + " is not the directory of a distribution");
        check(seconds >= 10, "--seconds must be at least 10");
        Cluster theirs = patientCluster(other);
        List<Cluster> clusters = List.of(patientCluster(), theirs);
        compare(clusters, "put", "");
        compare(clusters, "get", " --no-load");
    }

    private void compare(List<Cluster> clusters, String kind, String flags)
            throws IOException, InterruptedException {
        List<Path> homes = List.of(Distribution.home(), other);
        String words =
                "bench %s%s -o json --warmup %d --seconds %d --clients %d --keys 10000"
                        .formatted(kind, flags, warmup, seconds, clients);
        List<Side> sides = new ArrayList<>();
        for (int i = 0; i < homes.size(); i++) {
            sides.add(
                    new Side(
                            clusters.get(i),
                            Program.kvctl(homes.get(i), clusters.get(i).endpoints(), words)));
        }
        long begunNanos = System.nanoTime();
        takeTurns(sides, begunNanos, warmup + 5);
        List<Usage> before = sides.stream().map(Usage::of).toList();
        takeTurns(sides, begunNanos, warmup + seconds - 2);
        List<Usage> after = sides.stream().map(Usage::of).toList();
        takeTurns(sides, begunNanos, warmup + seconds + 5);
        sides.forEach(side -> side.signal("CONT"));
        for (int i = 0; i < homes.size(); i++) {
            double rate = sides.get(i).load().awaitJson().get("per_second").getAsDouble();
            Usage from = before.get(i);
            Usage to = after.get(i);
            double requests = (to.atNanos - from.atNanos) / 1e9 * rate;
            print(
                    "%s, %s: %.0f a second; for each request %.1f µs in the client,"
                            + " %.1f µs in the nodes",
                    kind,
                    homes.get(i),
                    rate,
                    to.client.minus(from.client).toNanos() / 1e3 / requests,
                    to.nodes.minus(from.nodes).toNanos() / 1e3 / requests);
        }
    }

    private static void takeTurns(List<Side> sides, long begunNanos, int untilSecond)
            throws InterruptedException {
        while (System.nanoTime() - begunNanos < TimeUnit.SECONDS.toNanos(untilSecond))
            Side.takeTurns(sides, Duration.ofMillis(400));
    }
}
