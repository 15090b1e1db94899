package io.quorate.deploy.bench;

import io.quorate.cli.bench.ClosedLoop;
import io.quorate.cli.bench.KvTarget;
import io.quorate.client.KvClient;
import io.quorate.client.Placement;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.LongTimeoutClient;

import org.HdrHistogram.Histogram;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

@Command(
        name = "moves",
        header = "p99 of writes while a replica of a placed group moves.",
        description =
                """
                One group of three copies moves among four nodes. Each node first leads under
                load, so that all have compiled their code. Then puts come at half the peak rate.
                The p99 during each move, and the two seconds after it, is compared with the p99
                just before. Every other move takes the leader's replica.
                """)
final class ReplicaMoves extends Scenario {

    private static final String KEYSPACE = "moving";
    private static final List<String> NODES = List.of("n0", "n1", "n2", "n3");
    private static final int VALUE_KIB = 16;
    private static final int AFTERMATH_SECONDS = 2;

    @Option(names = "--state", description = "MiB of large values in the group.")
    int state = 128;

    @Option(names = "--warmup", description = "Seconds for which each node leads at first.")
    int warmup = 25;

    @Option(names = "--seconds", description = "Seconds that are measured before each move.")
    int seconds = 5;

    @Option(names = "--moves", description = "How many replicas move.")
    int moves = 5;

    @Override
    void measure() throws IOException, InterruptedException {
        var flags = new ArrayList<>(PATIENT);
        flags.addAll(List.of("--initial-learners=n3", "--history-keep=100000"));
        try (Cluster cluster =
                        Cluster.ofKvd(Distribution.home(), directory(), NODES.size(), flags);
                KvClient client = LongTimeoutClient.of(cluster.endpoints())) {
            var groups = new PlacedGroups(cluster, client);
            groups.create(KEYSPACE);
            client.placement().pause();
            List<KvClient> there = List.of(client.keyspace(KEYSPACE));
            for (String node : NODES) {
                Placement.Group group = groups.settled(KEYSPACE);
                if (!group.replicas().contains(node)) groups.move(KEYSPACE, group.leader(), node);
                cluster.repeatUntilDone("group transfer-leader " + KEYSPACE + " " + node);
                putsPerSecond(there, 16, warmup);
            }
            double peak = putsPerSecond(there, 256, seconds);
            print("peak of 256 writers: %.0f puts a second", peak);
            new ClosedLoop(
                            new KvTarget(there, VALUE_KIB << 10).puts(),
                            16,
                            state * 1024L / VALUE_KIB)
                    .once();
            try (var load = new PacedLoad(there, peak / 2)) {
                List<Double> ratios = new ArrayList<>();
                for (int i = 0; i < moves; i++) ratios.add(move(groups, load, i % 2 == 1));
                print(
                        "p99 during a move: %s times the p99 before; %d puts failed",
                        Samples.of(ratios, Double::doubleValue).spread("%.2f"), load.failures());
            }
        }
    }

    private static double putsPerSecond(List<KvClient> keyspace, int writers, int time)
            throws InterruptedException {
        return new ClosedLoop(new KvTarget(keyspace, 256).puts(), writers, 1_000)
                .run(0, TimeUnit.SECONDS.toNanos(time))
                .throughput();
    }

    /** Returns the ratio of the p99 during the move to that before it. */
    private double move(PlacedGroups groups, PacedLoad load, boolean ofLeader)
            throws InterruptedException {
        sleep(seconds);
        load.take();
        sleep(seconds);
        Placement.Group group = groups.settled(KEYSPACE);
        String from =
                group.replicas().stream()
                        .filter(id -> id.equals(group.leader()) == ofLeader)
                        .findFirst()
                        .orElseThrow();
        String to = PlacedGroups.freeNode(group, NODES);
        double before = p99(load.take());
        long begunNanos = System.nanoTime();
        groups.move(KEYSPACE, from, to);
        double took = (System.nanoTime() - begunNanos) / 1e9;
        sleep(AFTERMATH_SECONDS);
        double during = p99(load.take());
        print(
                "move of a %s with %d MiB, %.1f s: p99 %.1f ms, before %.1f ms",
                ofLeader ? "leader" : "follower", group.storeBytes() >> 20, took, during, before);
        return during / before;
    }

    private static double p99(Histogram micros) {
        return micros.getValueAtPercentile(99) / 1e3;
    }
}
