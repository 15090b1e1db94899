package io.quorate.deploy.bench;

import io.quorate.cli.bench.ClosedLoop;
import io.quorate.cli.bench.KvTarget;
import io.quorate.client.GroupStatus;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.LoopDisk;
import io.quorate.deploy.harness.ProcessStats;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

@Command(
        name = "scale-out",
        header = "What a node stores and computes, among three and among nine.",
        description =
                """
                Fills 12 placed groups of three copies, on nine nodes and then on three. Each of the
                nine has a volume that is too small for all the data, which needs root. Then puts
                at a fixed rate. The busiest node's time is without its compilers and its idle time.
                """)
final class ScaleOut extends Scenario {

    private static final int GROUPS = 12;
    private static final int VALUE_KIB = 64;
    private static final String COMPILERS = "C[12] Compiler.*";

    @Option(names = "--data", description = "MiB of values in all groups.")
    int data = 3072;

    @Option(names = "--rate", description = "Puts a second.")
    int rate = 1500;

    @Option(names = "--warmup", description = "Seconds of puts before they are measured.")
    int warmup = 60;

    @Option(names = "--seconds", description = "Seconds of puts, and of idling, that are measured.")
    int seconds = 15;

    @Option(names = "--only", description = "Measure only this number of nodes: 3 or 9.")
    Optional<Integer> only = Optional.empty();

    /** The greatest figures of any node. */
    private record Figures(long storeBytes, double microsPerPut) {}

    @Override
    void measure() throws IOException, InterruptedException {
        if (only.isPresent()) {
            check(List.of(3, 9).contains(only.get()), "--only is 3 or 9");
            var _ = only.get() == 3 ? measure(3, PATIENT) : measureNine();
            return;
        }
        Figures nine = measureNine();
        Figures three = measure(3, PATIENT);
        print(
                "one of nine has %.0f percent of the store, and %.0f percent of the time for a put",
                100.0 * nine.storeBytes / three.storeBytes,
                100 * nine.microsPerPut / three.microsPerPut);
    }

    private Figures measureNine() throws IOException, InterruptedException {
        Path volumes = directory();
        List<LoopDisk> disks = new ArrayList<>();
        try {
            for (int i = 0; i < 9; i++)
                disks.add(new LoopDisk(volumes.resolve("n" + i), data * 9 / 10 + "M"));
            var flags = new ArrayList<>(PATIENT);
            flags.add("--initial-learners=n3,n4,n5,n6,n7,n8");
            flags.add("--data-dir=" + volumes.resolve("{id}/data"));
            return measure(9, flags);
        } finally {
            for (LoopDisk disk : disks) disk.close();
        }
    }

    private Figures measure(int nodes, List<String> flags)
            throws IOException, InterruptedException {
        try (Cluster cluster = Cluster.ofKvd(Distribution.home(), directory(), nodes, flags);
                KvClient client = LongTimeoutClient.of(cluster.endpoints())) {
            List<KvClient> keyspaces = new ArrayList<>();
            cluster.repeatUntilDone("keyspace create k0 --group new --copies 3");
            for (int i = 1; i < GROUPS; i++)
                client.keyspaces().createPlaced("k" + i, KeyspaceLimits.NONE, 3, "");
            for (int i = 0; i < GROUPS; i++) keyspaces.add(client.keyspace("k" + i));
            var fill =
                    new ClosedLoop(
                            new KvTarget(keyspaces, VALUE_KIB << 10).puts(),
                            24,
                            data * 1024L / VALUE_KIB);
            check(fill.once().errorCount() == 0, "some values were not stored");

            List<Duration> busy;
            long puts;
            try (var load = new PacedLoad(keyspaces, rate)) {
                sleep(warmup);
                load.take();
                busy = cpuWhileWaiting(cluster);
                puts = load.take().getTotalCount();
                check(load.failures() == 0, "some puts have failed");
            }
            sleep(5);
            List<Duration> idle = cpuWhileWaiting(cluster);
            var micros =
                    Samples.of(
                            IntStream.range(0, nodes).boxed().toList(),
                            i -> busy.get(i).minus(idle.get(i)).toNanos() / 1e3 / puts);
            var bytes = Samples.of(cluster.addresses(), address -> storeBytes(client, address));
            print(
                    "%d nodes: stores of %s MiB; %s µs for a put",
                    nodes,
                    Samples.of(bytes.sorted(), its -> its / (1 << 20)).spread("%.0f"),
                    micros.spread("%.0f"));
            return new Figures((long) bytes.max(), micros.max());
        }
    }

    private static long storeBytes(KvClient client, String address) {
        return client.groups().listAsync(address).join().groups().stream()
                .mapToLong(GroupStatus::storeBytes)
                .sum();
    }

    private List<Duration> cpuWhileWaiting(Cluster cluster) throws InterruptedException {
        List<Duration> before = cpu(cluster);
        sleep(seconds);
        List<Duration> after = cpu(cluster);
        return IntStream.range(0, after.size())
                .mapToObj(i -> after.get(i).minus(before.get(i)))
                .toList();
    }

    private static List<Duration> cpu(Cluster cluster) {
        return cluster.pids().stream()
                .map(pid -> ProcessStats.cpu(pid).minus(ProcessStats.threadCpu(pid, COMPILERS)))
                .toList();
    }
}
