package io.quorate.deploy.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;

@Command(
        name = "snapshot-p99",
        header = "p99 of writes while a follower receives a snapshot.",
        description =
                """
                Kills a follower, and writes until the others' journals no longer hold what it
                lacks. Then starts it again, while 64 clients put keys. Compares the p99 during
                the transfer and installation of the snapshot with the p99 just before. The
                data takes about four times the state.
                """)
final class SnapshotLatency extends Scenario {

    private static final int VALUE_KIB = 16;
    private static final String TAKEN = "quorate_snapshot_taken_total";

    @Option(names = "--state", description = "MiB of the state that is sent.")
    int state = 1024;

    @Option(names = "--rate", description = "The nodes' --snapshot-rate, in MiB a second.")
    int rate = 64;

    @Option(names = "--warmup", description = "Seconds of load before it is measured.")
    int warmup = 30;

    @Option(names = "--seconds", description = "Seconds measured before and after.")
    int seconds = 20;

    @Option(names = "--ratio", description = "A higher ratio fails the run.")
    int ratio = 3;

    @Override
    void measure() throws IOException, InterruptedException {
        Cluster cluster = patientCluster("--journal-tail=1MiB", "--snapshot-rate=" + rate + "MiB");
        int leader = cluster.leader();
        int late = (leader + 1) % 3;
        cluster.node(late).killAndWait();
        System.err.printf("writing %d MiB%n", state);
        cluster.kvctl(
                        "bench get --keys %d --value-size %d --clients 1 --warmup 0 --seconds 1"
                                .formatted(state * 1024 / VALUE_KIB, VALUE_KIB * 1024))
                .await();
        var load = new PhasedLoad(cluster.addresses(), 64, 10_000);
        load.run("warm-up", warmup);
        load.run("before", seconds);
        load.begin("starting");
        long taken = cluster.metric(leader, TAKEN);
        cluster.start(late);
        cluster.awaitMetric(leader, TAKEN, taken + 1);
        load.begin("snapshot");
        cluster.awaitMetric(late, "quorate_snapshot_install_duration_seconds_count", 1);
        load.run("after", seconds);
        List<Phase> phases = load.end();
        Phase before = phases.get(1).print();
        Phase during = phases.get(3).print();
        phases.get(4).print();
        cluster.checkLeader(leader);
        print(
                "p99 while a snapshot installs: %.2f times the p99 before (limit %d)",
                during.p99() / before.p99(), ratio);
        check(during.p99() <= ratio * before.p99(), "the ratio is above the limit");
    }
}
