package io.quorate.deploy.bench;

import static java.util.stream.Collectors.joining;

import io.quorate.cli.bench.KvTarget;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.ProcessStats;
import io.quorate.deploy.harness.SystemCommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;

@Command(
        name = "ten-million",
        header = "Memory, restart time and CPU of a get with many keys.",
        description =
                """
                Loads many keys into one cluster, and a few into another. Prints the rate of
                the load, each node's resident memory, the nodes' processor time for each get,
                and the time from a node's start until it serves. The clusters take turns under
                single linearizable gets of random keys by 64 clients.
                """)
final class TenMillionKeys extends Scenario {

    private static final String ANSWERED = "grpc_server_handled_total";

    @Option(names = "--keys", description = "The many keys, in thousands.")
    int keys = 10_000;

    @Option(names = "--small", description = "The few keys, in thousands.")
    int small = 10;

    @Option(names = "--value", description = "Bytes of a value.")
    int value = 100;

    @Option(names = "--rounds", description = "Turns of gets.")
    int rounds = 3;

    @Option(names = "--warmup", description = "Seconds before each measurement.")
    int warmup = 15;

    @Option(names = "--seconds", description = "Seconds of each measurement.")
    int seconds = 10;

    @Override
    void measure() throws IOException, InterruptedException {
        Cluster many = patientCluster();
        Cluster few = patientCluster();
        String load = "bench load --pipeline --value-size " + value + " --keys ";
        few.kvctl(load + small * 1000).await();
        System.out.println(
                "load: "
                        + many.kvctl(load + keys * 1000).await().lines().findFirst().orElseThrow());
        print("memory after the load: %s MiB", residentMib(many));
        for (int round = 0; round < rounds; round++) {
            double ofFew = microsOfAGet(few, small);
            double ofMany = microsOfAGet(many, keys);
            print(
                    "cpu per get: %.1f us of %d,000 keys, %.1f us of %d,000 keys, ratio %.2f",
                    ofFew, small, ofMany, keys, ofMany / ofFew);
        }
        String storeMib =
                SystemCommands.run("du", "-sm", many.dataDir(0).toString())
                        .lines()
                        .toList()
                        .getLast()
                        .split("\t", -1)[0];
        print("memory after the gets: %s MiB; store %s MiB", residentMib(many), storeMib);
        for (int i : Cluster.ALL) {
            many.stop(i);
            long begunNanos = System.nanoTime();
            many.start(i);
            many.awaitReady(i);
            print(
                    "restart of n%d: %d ms until it serves",
                    i, (System.nanoTime() - begunNanos) / 1_000_000);
        }
        many.kvctl("get " + KvTarget.key(0)).await();
    }

    private static String residentMib(Cluster cluster) {
        return cluster.pids().stream()
                .map(pid -> Long.toString(ProcessStats.residentBytes(pid) >> 20))
                .collect(joining(" "));
    }

    /**
     * The client warms up first: its compiler would starve the nodes, and a lone get costs more.
     */
    private double microsOfAGet(Cluster cluster, int kilokeys)
            throws IOException, InterruptedException {
        Program gets =
                Program.kvctl(
                        Distribution.home(),
                        cluster.leaderEndpoint(),
                        "bench get --no-load --timeout 60s --clients 64 --warmup 0"
                                + " --keys %d --seconds %d"
                                        .formatted(kilokeys * 1000, warmup + seconds + 2));
        sleep(warmup);
        Duration cpuBefore = cluster.cpu();
        long answeredBefore = cluster.metric(ANSWERED);
        sleep(seconds);
        Duration cpu = cluster.cpu().minus(cpuBefore);
        long answered = cluster.metric(ANSWERED) - answeredBefore;
        gets.await();
        return cpu.toNanos() / 1e3 / answered;
    }
}
