package io.quorate.deploy.bench;

import io.quorate.client.KvClient;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.ProcessStats;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

@Command(
        name = "long-run",
        header = "Whether nodes grow or slow down under a long load.",
        description =
                """
                Kubernetes' kind of load runs through etcd's API, in the default keyspace and in a
                placed one, on four nodes. One object in twenty has 64 KiB. Leases, watches and
                connections come and go. Meanwhile the history is compacted every 10 s, the nodes
                scrub at four times their usual rate, and every minute a backup is saved and a
                replica moves.

                The load first fills the nodes' caches and logs. After each round that follows,
                the load pauses, the history is compacted, and the nodes collect their garbage.
                The run fails if a figure grows beyond its limit after the first third of the
                rounds. The rate has no limit, because it changes with the machine's speed. The
                cost has one instead: it is the nodes' processor time, without that of their JIT
                compilers, as a multiple of the load generator's.
                Needs jcmd of a JDK 25, in JAVA_HOME or under /usr/lib/jvm.
                """)
final class LongRun extends Scenario {

    private static final String PLACED = "placed";
    private static final List<String> NODES = List.of("n0", "n1", "n2", "n3");
    private static final int UPDATERS = 8;
    private static final int WATCHERS = 2;

    private static final int FILLING_STEP_SECONDS = 60;
    private static final Duration LEASE_PAUSE = Duration.ofMillis(20);
    private static final Duration COMPACTION_PAUSE = Duration.ofSeconds(10);
    private static final Duration MOVE_PAUSE = Duration.ofMinutes(1);
    private static final double MIB = 1 << 20;

    /** A figure of all nodes together, and by how many percent it may grow. */
    private enum Figure {
        HEAP("live heap, MiB", 3),
        THREADS("threads", 10),
        FILES("open files", 25),
        RESIDENT("resident, MiB", 10),
        DISK("disk, MiB", 25),
        COST("cost", 15),
        RATE("updates a second", Double.POSITIVE_INFINITY);

        final String title;
        final double growthMax;

        Figure(String title, double growthMax) {
            this.title = title;
            this.growthMax = growthMax;
        }
    }

    /** The {@link Figure#RATE} and the {@link Figure#COST} of one round. */
    private record Round(double rate, double cost) {}

    @Option(names = "--rounds", description = "Rounds of load; at least 3.")
    int rounds = 6;

    @Option(names = "--seconds", description = "Seconds of load in each round.")
    int seconds = 600;

    @Option(names = "--fill", description = "Updates that fill the nodes' caches and logs.")
    int fillingUpdates = 200_000;

    @Override
    void measure() throws IOException, InterruptedException {
        check(rounds >= 3, "a trend needs at least 3 rounds");
        Path jcmd = Jdk.tool("jcmd");
        var flags = new ArrayList<>(PATIENT);
        flags.addAll(List.of("--initial-learners=n3", "--scrub-rate=8MiB"));
        try (Cluster cluster =
                        Cluster.ofKvd(Distribution.home(), directory(), NODES.size(), flags);
                KvClient client = LongTimeoutClient.of(cluster.endpoints());
                var inDefault = new ChurnLoad(cluster.addresses(), "default");
                var inPlaced = new ChurnLoad(cluster.addresses(), PLACED)) {
            var groups = new PlacedGroups(cluster, client);
            groups.create(PLACED);
            client.placement().pause();
            List<ChurnLoad> loads = List.of(inDefault, inPlaced);
            Path backups = directory();
            while (updates(loads) < fillingUpdates) {
                Round step = runRound(FILLING_STEP_SECONDS, loads, groups, backups);
                check(step.rate > 0, "no update has succeeded in a minute");
                System.err.printf("filling: %,.0f updates a second%n", step.rate);
            }
            printHead(
                    Stream.concat(
                                    Stream.of("round"),
                                    Stream.of(Figure.values()).map(figure -> figure.title))
                            .toArray(String[]::new));
            List<Map<Figure, Double>> samples = new ArrayList<>();
            for (int round = 1; round <= rounds; round++) {
                Round done = runRound(seconds, loads, groups, backups);
                loads.forEach(ChurnLoad::compactAll);
                samples.add(sample(cluster, jcmd, done));
                printRow(Integer.toString(round), samples.getLast(), "%,.2f");
            }
            report(samples.subList(rounds / 3 - 1, rounds), loads);
        }
    }

    private static Round runRound(
            int seconds, List<ChurnLoad> loads, PlacedGroups groups, Path backups) {
        long before = updates(loads);
        Duration nodesBefore = cpuWithoutCompilers(groups.cluster());
        Duration loadBefore = ProcessStats.cpu(ProcessHandle.current().pid());
        long endNanos = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        List<CompletableFuture<Void>> tasks = new ArrayList<>();
        for (ChurnLoad load : loads) {
            for (int i = 0; i < UPDATERS; i++)
                tasks.add(repeat(() -> load.attempt(load::update), Duration.ZERO, endNanos));
            for (int i = 0; i < WATCHERS; i++)
                tasks.add(repeat(() -> load.attempt(load::listAndWatch), Duration.ZERO, endNanos));
            tasks.add(repeat(() -> load.attempt(load::register), LEASE_PAUSE, endNanos));
            tasks.add(repeat(() -> load.attempt(load::compactOlder), COMPACTION_PAUSE, endNanos));
        }
        tasks.add(repeat(() -> moveAndSave(groups, backups), MOVE_PAUSE, endNanos));
        tasks.forEach(CompletableFuture::join);
        Duration ofNodes = cpuWithoutCompilers(groups.cluster()).minus(nodesBefore);
        Duration ofLoad = ProcessStats.cpu(ProcessHandle.current().pid()).minus(loadBefore);
        return new Round(
                (double) (updates(loads) - before) / seconds,
                (double) ofNodes.toNanos() / ofLoad.toNanos());
    }

    private static Duration cpuWithoutCompilers(Cluster cluster) {
        return cluster.cpu().minus(cluster.compilerCpu());
    }

    private static long updates(List<ChurnLoad> loads) {
        return loads.stream().mapToLong(ChurnLoad::updates).sum();
    }

    /** Begins a step once in each period until the end, on a thread of its own. */
    private static CompletableFuture<Void> repeat(Runnable step, Duration period, long endNanos) {
        Runnable steps =
                () -> {
                    for (long now = System.nanoTime();
                            now - endNanos < 0;
                            now = System.nanoTime()) {
                        step.run();
                        long pauseNanos = Math.min(period.toNanos(), endNanos - now);
                        Polling.sleep(Duration.ofNanos(now + pauseNanos - System.nanoTime()));
                    }
                };
        return CompletableFuture.runAsync(steps, Thread::startVirtualThread);
    }

    /** Moves the replica of the node after the free one, so that each node has its turn. */
    private static void moveAndSave(PlacedGroups groups, Path backups) {
        String free = PlacedGroups.freeNode(groups.settled(PLACED), NODES);
        groups.move(PLACED, NODES.get((NODES.indexOf(free) + 1) % NODES.size()), free);
        groups.cluster().repeatUntilDone("backup save " + backups + " --keep 2");
    }

    private static Map<Figure, Double> sample(Cluster cluster, Path jcmd, Round round) {
        Polling.await(
                "the nodes have removed the compacted history",
                () ->
                        cluster.metric("quorate_server_compaction_pending")
                                        + cluster.metric("quorate_store_compactions_running")
                                == 0);
        var sample = new EnumMap<Figure, Double>(Figure.class);
        sample.put(Figure.HEAP, sum(cluster, pid -> ProcessStats.liveHeapBytes(jcmd, pid)) / MIB);
        sample.put(Figure.THREADS, sum(cluster, ProcessStats::threads));
        sample.put(Figure.FILES, (double) cluster.metric("process_open_fds"));
        sample.put(Figure.RESIDENT, sum(cluster, ProcessStats::residentBytes) / MIB);
        long disk =
                IntStream.range(0, NODES.size())
                        .mapToLong(i -> bytesIn(cluster.dataDir(i).toFile()))
                        .sum();
        sample.put(Figure.DISK, disk / MIB);
        sample.put(Figure.COST, round.cost);
        sample.put(Figure.RATE, round.rate);
        return sample;
    }

    private static double sum(Cluster cluster, LongUnaryOperator ofProcess) {
        return (double) cluster.pids().stream().mapToLong(ofProcess::applyAsLong).sum();
    }

    /** The bytes below a path. A file that a node deletes meanwhile counts as empty. */
    private static long bytesIn(File path) {
        File[] children = path.listFiles();
        return children == null
                ? path.length()
                : Stream.of(children).mapToLong(LongRun::bytesIn).sum();
    }

    private static void printRow(String name, Map<Figure, Double> figures, String format) {
        List<String> cells = figures.values().stream().map(format::formatted).toList();
        print("| %s | %s |", name, String.join(" | ", cells));
    }

    private static void report(List<Map<Figure, Double>> settled, List<ChurnLoad> loads) {
        var growth = new EnumMap<Figure, Double>(Figure.class);
        for (Figure figure : Figure.values())
            growth.put(
                    figure,
                    Trend.percent(settled.stream().map(sample -> sample.get(figure)).toList()));
        printRow("trend", growth, "%+.1f %%");
        print("");
        long failed = 0;
        for (ChurnLoad load : loads) {
            for (var failure : load.failures().entrySet()) {
                print("%d failed: %s", failure.getValue(), failure.getKey());
                failed += failure.getValue();
            }
        }
        check(failed * 100 < updates(loads), "more steps have failed than one for 100 updates");
        growth.forEach((figure, percent) ->
                check(
                        percent < figure.growthMax,
                        figure.title + ": grows by " + figure.growthMax + " percent or more"));
    }
}
