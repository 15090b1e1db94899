package io.quorate.deploy.bench;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.cli.bench.BenchReport;
import io.quorate.cli.bench.ClosedLoop;
import io.quorate.cli.bench.KvTarget;
import io.quorate.cli.bench.Target;
import io.quorate.client.KvClient;
import io.quorate.client.RequestOptions;
import io.quorate.client.Transport;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.ProcessStats;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

@Command(
        name = "curves",
        header = "Puts by the size of values, and the number of connections, keys and members.",
        description =
                """
                Changes one thing at a time, from 256-byte values, 100,000 keys, three members
                and 256 callers of the Java client. Large values have fewer callers and keys.
                Connections carry a call for each put, and have at least one caller each.

                The processor's limit is the rate at which all cores would be busy, with the
                time that nodes and client took for a put. The disk's limit is its sequential
                speed over the bytes that it took for a put.
                """)
final class Curves extends Scenario {

    private static final int CALLERS = 256;
    private static final int KEYS = 100_000;
    private static final int VALUE_BYTES = 256;

    /** Callers hold at most so many bytes together, and keys sixteen times as many. */
    private static final int IN_FLIGHT_BYTES_MAX = 4 << 20;

    private static final int LOADING_CALLERS = 4_096;

    /** Puts a second, as measured and at the two limits. */
    record Point(int x, double measured, double processorLimit, double diskLimit) {}

    @Option(names = "--value-bytes", split = ",", description = "The sizes of values.")
    List<Integer> valueSizes = List.of(16, 256, 4 << 10, 64 << 10, 1 << 20);

    @Option(names = "--connections", split = ",", description = "The numbers of connections.")
    List<Integer> connectionCounts = List.of(1, 10, 100, 1_000, 10_000);

    @Option(names = "--keys", split = ",", description = "The numbers of keys.")
    List<Integer> keyCounts = List.of(10_000, 100_000, 1_000_000, 10_000_000);

    @Option(names = "--members", split = ",", description = "The numbers of members.")
    List<Integer> memberCounts = List.of(1, 3, 5, 7);

    @Option(names = "--warmup", description = "Seconds of load on a new cluster, for each member.")
    int warmup = 10;

    @Option(names = "--seconds", description = "Seconds of a point, after as many of its load.")
    int seconds = 4;

    @Option(names = "--svg", description = "A file for the chart.")
    List<Path> charts = List.of();

    private final Map<String, List<Point>> curves = new LinkedHashMap<>();
    private double diskBytesPerSecond;

    @Override
    void measure() throws IOException, InterruptedException {
        diskBytesPerSecond = diskBytesPerSecond();
        print("the disk writes %.0f MB a second", diskBytesPerSecond / 1e6);
        try (Cluster cluster = start(Cluster.ALL.size());
                KvClient client = connect(cluster)) {
            begin("keys");
            for (int keys : keyCounts) {
                Target puts = new KvTarget(List.of(client), VALUE_BYTES).puts();
                checked(new ClosedLoop(puts, LOADING_CALLERS, keys).once());
                point(keys, cluster, puts, CALLERS, keys);
            }
        }
        try (Cluster cluster = start(Cluster.ALL.size())) {
            byConnections(cluster);
        }
        try (Cluster cluster = start(Cluster.ALL.size());
                KvClient client = connect(cluster)) {
            begin("bytes of a value");
            for (int bytes : valueSizes) {
                int callers = Math.clamp(IN_FLIGHT_BYTES_MAX / bytes, 1, CALLERS);
                int keys = Math.clamp(16L * IN_FLIGHT_BYTES_MAX / bytes, 1, KEYS);
                point(bytes, cluster, new KvTarget(List.of(client), bytes).puts(), callers, keys);
            }
        }
        begin("members");
        for (int members : memberCounts) {
            try (Cluster cluster = start(members);
                    KvClient client = connect(cluster)) {
                point(
                        members,
                        cluster,
                        new KvTarget(List.of(client), VALUE_BYTES).puts(),
                        CALLERS,
                        KEYS);
            }
        }
        for (Path chart : charts) Files.writeString(chart, CurveChart.svg(curves));
    }

    private void byConnections(Cluster cluster) throws IOException, InterruptedException {
        String leader = cluster.addresses().get(cluster.leader());
        try (var connections = new Connections(leader, VALUE_BYTES)) {
            connections.growTo(1);
            run(connections, CALLERS, KEYS, warmup * Cluster.ALL.size());
            begin("connections");
            for (int count : connectionCounts) {
                connections.growTo(count);
                point(count, cluster, connections, Math.max(CALLERS, count), KEYS);
            }
        }
    }

    /** A cluster that is warm. */
    private Cluster start(int members) throws IOException, InterruptedException {
        Cluster cluster = Cluster.ofKvd(Distribution.home(), directory(), members, PATIENT);
        try (KvClient client = connect(cluster)) {
            run(
                    new KvTarget(List.of(client), VALUE_BYTES).puts(),
                    CALLERS,
                    keyCounts.getFirst(),
                    warmup * members);
        }
        return cluster;
    }

    private static KvClient connect(Cluster cluster) {
        return KvClient.builder()
                .endpoints(cluster.addresses())
                .options(RequestOptions.defaults().withTimeout(Duration.ofMinutes(1)))
                .transport(Transport.EPOLL)
                .build();
    }

    private void begin(String name) {
        curves.put(name, new ArrayList<>());
        printHead(name, "puts a second", "p99, ms", "processor's limit", "disk's limit", "MiB");
    }

    private void point(int x, Cluster cluster, Target puts, int callers, int keys)
            throws IOException, InterruptedException {
        run(puts, callers, keys, seconds);
        Duration cpuBefore = cpu(cluster);
        long bytesBefore = DiskStats.writtenBytes();
        var load = new ClosedLoop(puts, callers, keys);
        long begunNanos = System.nanoTime();
        BenchReport report = checked(load.run(0, TimeUnit.SECONDS.toNanos(seconds)));
        double done = (double) load.soFar();
        int cores = Runtime.getRuntime().availableProcessors();
        var point =
                new Point(
                        x,
                        done * 1e9 / (double) (System.nanoTime() - begunNanos),
                        done * 1e9 * cores / (double) cpu(cluster).minus(cpuBefore).toNanos(),
                        done
                                * diskBytesPerSecond
                                / (double) Math.max(1, DiskStats.writtenBytes() - bytesBefore));
        List.copyOf(curves.values()).getLast().add(point);
        print(
                "| %,d | %,.0f | %.0f | %,.0f | %,.0f | %d |",
                x,
                point.measured,
                report.latencies().getValueAtPercentile(99) / 1e6,
                point.processorLimit,
                point.diskLimit,
                cluster.residentBytesMax() >> 20);
    }

    private static void run(Target puts, int callers, int keys, int seconds)
            throws InterruptedException {
        checked(new ClosedLoop(puts, callers, keys).run(0, TimeUnit.SECONDS.toNanos(seconds)));
    }

    private static BenchReport checked(BenchReport report) {
        check(report.errors().isEmpty(), "puts failed: " + report.errors());
        return report;
    }

    private static Duration cpu(Cluster cluster) {
        return cluster.cpu().plus(ProcessStats.cpu(ProcessHandle.current().pid()));
    }

    /** Writes 512 MiB, with an fsync after each 8. */
    private double diskBytesPerSecond() throws IOException {
        ByteBuffer part = ByteBuffer.allocateDirect(8 << 20).put(KvTarget.value(0, 8 << 20));
        Path path = directory().resolve("probe");
        try (var file = FileChannel.open(path, CREATE_NEW, WRITE, DELETE_ON_CLOSE)) {
            long begunNanos = System.nanoTime();
            for (int i = 0; i < 64; i++) {
                for (part.clear(); part.hasRemaining(); ) file.write(part);
                file.force(false);
            }
            return file.size() * 1e9 / (double) (System.nanoTime() - begunNanos);
        }
    }
}
