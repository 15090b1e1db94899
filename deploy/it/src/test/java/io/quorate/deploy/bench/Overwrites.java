package io.quorate.deploy.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;

@Command(
        name = "overwrites",
        header = "Disk space and memory while large values are overwritten.",
        description =
                """
                Overwrites the same keys, while the leader compacts their history. Each minute,
                compares the largest store's files with the live values and the kept history. The
                run fails if the files end up more than twice as large.
                """)
final class Overwrites extends Scenario {

    private static final int RATIO_MAX = 2;

    @Option(names = "--minutes", description = "How long the load lasts.")
    int minutes = 30;

    @Option(names = "--keys", description = "How many keys.")
    int keys = 3_200;

    @Option(names = "--value-bytes", description = "The size of each value.")
    int valueBytes = 20 << 10;

    @Option(names = "--clients", description = "Requests under way.")
    int clients = 16;

    @Option(names = "--history-keep", description = "The nodes' flag of that name.")
    String historyKeep = "1m";

    @Override
    void measure() throws IOException, InterruptedException {
        Cluster cluster = patientCluster("--history-keep=" + historyKeep);
        String words =
                "bench put -o json --warmup 0 --seconds %d --clients %d --keys %d --value-size %d"
                        .formatted(60 * minutes, clients, keys, valueBytes);
        Program load = cluster.kvctl(words);
        printHead(
                "minute",
                "revision",
                "live and history, MiB",
                "files, MiB",
                "ratio",
                "memory, MiB");
        double ratio = 0;
        for (int minute = 1; minute <= minutes; minute++) {
            sleep(60);
            long revision = cluster.metric(0, "quorate_server_revision");
            long history = revision - cluster.metric(0, "quorate_server_compacted_revision");
            long kept = Math.min(revision, keys + history) * valueBytes;
            long files =
                    Cluster.ALL.stream()
                            .mapToLong(
                                    i -> cluster.metric(i, "quorate_mvcc_db_total_size_in_bytes"))
                            .max()
                            .orElseThrow();
            ratio = (double) files / kept;
            print(
                    "| %d | %,d | %,d | %,d | %.2f | %d |",
                    minute,
                    revision,
                    kept >> 20,
                    files >> 20,
                    ratio,
                    cluster.residentBytesMax() >> 20);
        }
        var errors = load.awaitJson().getAsJsonObject("errors");
        check(errors.isEmpty(), "requests failed: " + errors);
        check(ratio <= RATIO_MAX, "the files are more than twice as large");
    }
}
