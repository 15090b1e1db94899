package io.quorate.deploy.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.KvClient;
import io.quorate.client.Partitions;
import io.quorate.client.Placement;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.LongTimeoutClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

@Command(
        name = "large-partitions",
        header = "Many keys in 16 partitions on six nodes.",
        description =
                """
                Loads the keys, and prints each node's share of them and its resident memory.
                Then it exports them, restores a backup into a new cluster, and exports them
                again. Both exports must have the same checksum.
                """)
final class LargePartitions extends Scenario {

    private static final int NODES = 6;
    private static final String KEYSPACE = "large";
    private static final String THERE = " --keyspace " + KEYSPACE;

    @Option(names = "--keys", description = "The keys, in thousands.")
    int keys = 10_000;

    @Option(names = "--value", description = "Bytes of a value.")
    int value = 100;

    @Override
    void measure() throws IOException, InterruptedException {
        Path backup = directory().resolve("backup.qs");
        String exported;
        try (Cluster cluster = Cluster.ofKvd(Distribution.home(), directory(), NODES, PATIENT)) {
            cluster.repeatUntilDone("keyspace create " + KEYSPACE + " --partitions 16");
            String load =
                    "bench load --pipeline --value-size %d --keys %d".formatted(value, keys * 1000);
            print("%s", cluster.kvctl(load + THERE).await().lines().findFirst().orElseThrow());
            printShares(cluster);
            exported = checksumOfExport(cluster);
            print("resident memory of the largest node: %d MiB", cluster.residentBytesMax() >> 20);
            cluster.kvctl("snapshot save " + backup).await();
        }
        var flags = new ArrayList<>(PATIENT);
        flags.add("--restore-from=" + backup);
        long begunNanos = System.nanoTime();
        try (Cluster restored = Cluster.ofKvd(Distribution.home(), directory(), NODES, flags)) {
            restored.repeatUntilDone("keyspace describe " + KEYSPACE);
            print("restore: %.0f s", (System.nanoTime() - begunNanos) / 1e9);
            check(exported.equals(checksumOfExport(restored)), "the restored keys differ");
        }
    }

    private void printShares(Cluster cluster) {
        try (KvClient client = LongTimeoutClient.of(cluster.endpoints())) {
            Placement.Status placement = client.placement().status();
            Map<String, Long> held = new TreeMap<>();
            for (Partitions.Partition partition :
                    client.keyspaces().state(KEYSPACE).partitions().orElseThrow().all()) {
                for (String node : placement.group(partition.group()).orElseThrow().replicas())
                    held.merge(node, partition.keys(), Long::sum);
            }
            held.forEach((node, its) ->
                    print("%s holds %.1f percent of the keys", node, its / (10.0 * keys)));
        }
    }

    /** Only the lines with keys count, because the others name the cluster. */
    private String checksumOfExport(Cluster cluster) throws IOException, InterruptedException {
        Path file = directory().resolve("keys.jsonl");
        cluster.kvctl("export " + file + THERE).await();
        var checksum = new CRC32C();
        long keyLines;
        try (Stream<String> lines = Files.lines(file)) {
            keyLines =
                    lines.filter(line -> line.startsWith("{\"key\""))
                            .mapToLong(line -> {
                                checksum.update(line.getBytes(UTF_8));
                                return 1;
                            })
                            .sum();
        }
        Files.delete(file);
        check(keyLines == keys * 1000L, "the export has " + keyLines + " keys");
        String text = Long.toHexString(checksum.getValue());
        print("export: %d keys with the checksum %s", keyLines, text);
        return text;
    }
}
