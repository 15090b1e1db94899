package io.quorate.deploy.bench;

import io.quorate.deploy.harness.ProcessStats;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

@Command(
        name = "groups",
        header = "What groups cost: idle, at a failover, and under puts.",
        description =
                """
                On nodes with the default timeouts, it prints:
                - what an idle node takes with group 1 alone, with 10 and with 100 groups, and
                  how long all nodes then take to start again;
                - how soon 20 groups write again when each node in turn is killed under load;
                - puts a second over 1, 8 and 64 groups, of some callers and of a crowd;
                - how long all nodes take to start again after that load.
                """)
final class ManyGroups extends Scenario {

    private static final String SENT = "quorate_network_peer_sent_bytes_total";
    private static final String WRITTEN = "quorate_disk_wal_write_bytes_total";

    @Option(names = "--warmup", description = "Rounds before the first measurement.")
    int warmup = 5;

    @Option(names = "--rounds", description = "Rounds of each measurement.")
    int rounds = 7;

    @Option(names = "--callers", description = "Callers of the first measurement.")
    int callers = 256;

    @Option(names = "--crowd", description = "Callers of the second.")
    int crowd = 4096;

    @Option(names = "--groups", description = "No step has more groups than this.")
    int groups = 100;

    @Option(names = "--seconds", description = "Warm-up of a turn; it measures twice as long.")
    int seconds = 2;

    @Option(names = "--idle", description = "Seconds of each third of an idle time.")
    int idle = 10;

    @Override
    void measure() throws IOException, InterruptedException {
        // These groups hold next to no data, which would fill the caches that all groups share.
        try (Cluster cluster = cluster();
                var load = new GroupLoad(cluster.endpoints())) {
            printIdle(cluster, "group 1 alone");
            for (int count : capped(10, 100)) {
                load.growTo(count);
                printIdle(cluster, count + " new groups");
            }
            restart(cluster, load);
            printIdle(cluster, load.size() + " groups after the start");
        }
        try (Cluster cluster = cluster();
                var load = new GroupLoad(cluster.endpoints())) {
            load.growTo(Math.min(20, groups));
            for (int i : Cluster.ALL) kill(cluster, load, i);
            load.growTo(Math.min(64, groups));
            compare(load, warmup, callers);
            for (int each : List.of(callers, crowd)) {
                print(
                        "puts a second of %d callers, by number of groups: %s",
                        each, compare(load, rounds, each));
            }
            restart(cluster, load);
        }
    }

    private int[] capped(int... counts) {
        return IntStream.of(counts).map(count -> Math.min(count, groups)).distinct().toArray();
    }

    private void printIdle(Cluster cluster, String title) throws InterruptedException {
        long pid = cluster.node(0).pid();
        sleep(idle); // After a change, the members of a group compare their states twice.
        long sent = cluster.metric(0, SENT);
        long written = cluster.metric(0, WRITTEN);
        sleep(idle);
        Duration cpu = ProcessStats.cpu(pid);
        sleep(idle);
        print(
                "idle, %s: %d ms of processor a second, %d MiB resident,"
                        + " %d bytes sent a second, %d written to the journal",
                title,
                ProcessStats.cpu(pid).minus(cpu).toMillis() / idle,
                ProcessStats.residentBytes(pid) >> 20,
                (cluster.metric(0, SENT) - sent) / (2L * idle),
                (cluster.metric(0, WRITTEN) - written) / (2L * idle));
    }

    private static void restart(Cluster cluster, GroupLoad load) {
        Cluster.ALL.forEach(cluster::stop);
        Cluster.ALL.forEach(cluster::start);
        print("all nodes started, %d groups write again: %s", load.size(), load.reachAll());
    }

    private void kill(Cluster cluster, GroupLoad load, int i) throws InterruptedException {
        sleep(2L * seconds);
        Duration time = Duration.ofSeconds(seconds);
        var puts =
                CompletableFuture.runAsync(
                        () -> load.putsPerSecond(load.size(), load.size(), time));
        Thread.sleep(time.dividedBy(2));
        cluster.node(i).kill();
        print("n%d killed, %d groups write again: %s", i, load.size(), load.reachAll());
        puts.join();
        cluster.node(i).awaitEnd();
        cluster.start(i);
        cluster.awaitReady(i);
    }

    /**
     * The counts of groups take turns, so that a machine whose speed changes treats them alike. The
     * first part of a turn does not count, because it flushes what the one before has written.
     */
    private String compare(GroupLoad load, int turns, int atOnce) {
        Map<Integer, List<Long>> rates = new TreeMap<>();
        for (int turn = 0; turn < turns; turn++) {
            for (int count : capped(1, 8, 64)) {
                load.putsPerSecond(count, atOnce, Duration.ofSeconds(seconds));
                long rate = load.putsPerSecond(count, atOnce, Duration.ofSeconds(2L * seconds));
                rates.computeIfAbsent(count, _ -> new ArrayList<>()).add(rate);
            }
        }
        double ofOne = Samples.of(rates.get(1), Long::doubleValue).middle();
        var line = new StringJoiner("; ");
        rates.forEach((count, all) -> {
            double median = Samples.of(all, Long::doubleValue).middle();
            line.add(
                    "%d: median %.0f, %d percent, of %s"
                            .formatted(count, median, (long) (100 * median / ofOne), all));
        });
        return line.toString();
    }
}
