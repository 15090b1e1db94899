package io.quorate.deploy.bench;

import static java.util.stream.Collectors.joining;

import io.quorate.deploy.harness.ProcessStats;
import io.quorate.testkit.process.NodeProcess;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.DoubleSupplier;

@Command(
        name = "paused-follower",
        header = "The leader's heap while a follower is paused.",
        description =
                """
                Pauses a follower with SIGSTOP, while 64 clients put keys. Measures what a full
                collection leaves of the leader's heap before, during and after the pause.
                Fails if the highest during it is more than the limit above the highest before.
                Needs jcmd of a JDK 25, in JAVA_HOME or under /usr/lib/jvm.
                """)
final class PausedFollower extends Scenario {

    @Option(names = "--seconds", description = "Seconds for which the follower is paused.")
    int seconds = 120;

    @Option(names = "--warmup", description = "Seconds of load before it is measured.")
    int warmup = 60;

    @Option(names = "--every", description = "Seconds between measurements of the heap.")
    int every = 10;

    @Option(names = "--limit", description = "MiB of heap that the pause may cost.")
    int limit = 64;

    @Override
    void measure() throws IOException, InterruptedException {
        Path jcmd = Jdk.tool("jcmd");
        Cluster cluster = patientCluster();
        var load = new PhasedLoad(cluster.addresses(), 64, 100_000);
        load.run("warm-up", warmup);
        int leader = cluster.leader();
        NodeProcess follower = cluster.node((leader + 1) % 3);
        DoubleSupplier heapMib =
                () -> ProcessStats.liveHeapBytes(jcmd, cluster.node(leader).pid()) / 1024.0 / 1024;
        load.begin("before");
        List<Double> before = sample(heapMib, 3);
        load.begin("paused");
        check(follower.signal("STOP"), "the follower has ended");
        List<Double> during = sample(heapMib, Math.ceilDiv(seconds, every));
        check(follower.signal("CONT"), "the follower has ended");
        load.begin("after");
        List<Double> after = sample(heapMib, 3);
        List<Phase> phases = load.end();

        report(phases.get(1), before);
        report(phases.get(2), during);
        report(phases.get(3), after);
        double cost = Collections.max(during) - Collections.max(before);
        print(
                "a follower paused for %d s costs the leader %.1f MiB of heap (limit %d)",
                seconds, cost, limit);
        cluster.checkLeader(leader);
        check(cost <= limit, "the cost is above the limit");
    }

    private List<Double> sample(DoubleSupplier heapMib, int count) throws InterruptedException {
        List<Double> samples = new ArrayList<>();
        while (samples.size() < count) {
            sleep(every);
            samples.add(heapMib.getAsDouble());
        }
        return samples;
    }

    private static void report(Phase phase, List<Double> heapsMib) {
        print(
                "%-7s %8.0f puts/s, p99 %6.1f ms, %d errors; live heap, MiB:%s",
                phase.name(),
                phase.perSecond(),
                phase.p99(),
                phase.errors(),
                heapsMib.stream().map(" %.1f"::formatted).collect(joining()));
    }
}
