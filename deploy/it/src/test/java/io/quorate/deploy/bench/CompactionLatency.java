package io.quorate.deploy.bench;

import io.quorate.cli.bench.KvTarget;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;

@Command(
        name = "compact-p999",
        header = "p99.9 of writes during a compaction.",
        description =
                """
                Writes and deletes keys. Then compacts their history, while 64 clients put
                keys. Compares the p99.9 until every node has removed the history with the
                p99.9 just before. The data takes about 4 GB.
                """)
final class CompactionLatency extends Scenario {

    private static final int KEYS_A_DELETE = 5_000;

    @Option(names = "--kilokeys", description = "How many thousand keys.")
    int kilokeys = 1000;

    @Option(names = "--warmup", description = "Seconds of load before it is measured.")
    int warmup = 30;

    @Option(names = "--seconds", description = "Seconds measured before and after.")
    int seconds = 30;

    @Option(names = "--ratio", description = "A higher ratio fails the run.")
    int ratio = 3;

    @Override
    void measure() throws IOException, InterruptedException {
        Cluster cluster = patientCluster();
        int leader = cluster.leader();
        System.err.printf("writing %d thousand keys%n", kilokeys);
        cluster.kvctl("bench get --value-size 64 --warmup 0 --seconds 1 --keys " + kilokeys * 1000)
                .await();
        System.err.println("deleting them");
        for (long from = 0; from < kilokeys * 1000L; from += KEYS_A_DELETE) {
            cluster.kvctl(
                            "delete --range "
                                    + KvTarget.key(from)
                                    + " "
                                    + KvTarget.key(from + KEYS_A_DELETE))
                    .await();
        }
        long revision = cluster.metric(leader, "quorate_server_revision");
        var load = new PhasedLoad(cluster.addresses(), 64, 10_000);
        load.run("warm-up", warmup);
        load.run("before", seconds);
        load.begin("compaction");
        System.err.print(cluster.kvctl("compact " + revision).await());
        while (cluster.metric("quorate_server_compaction_pending") > 0) Thread.sleep(100);
        load.run("after", seconds);
        List<Phase> phases = load.end();
        Phase before = phases.get(1).print();
        Phase during = phases.get(2).print();
        phases.get(3).print();
        for (int i : Cluster.ALL) {
            print(
                    "n%d removed %d changes",
                    i, cluster.metric(i, "quorate_server_compaction_removed_changes_total"));
        }
        cluster.checkLeader(leader);
        print(
                "p99.9 while %d thousand keys are compacted: %.2f times the p99.9 before"
                        + " (limit %d)",
                kilokeys, during.p999() / before.p999(), ratio);
        check(during.p999() <= ratio * before.p999(), "the ratio is above the limit");
    }
}
