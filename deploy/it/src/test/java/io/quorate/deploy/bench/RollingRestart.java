package io.quorate.deploy.bench;

import io.quorate.deploy.harness.SteadyClients;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

@Command(
        name = "rolling-restart",
        header = "Failed calls and pauses of writes at each restart.",
        description =
                """
                Each round restarts all nodes with SIGTERM, one after the other. They have the
                default timeouts. Meanwhile four clients with default options write and read,
                and repeat no failed call. Fails if a call failed, or if no write was
                acknowledged for half a second.
                """)
final class RollingRestart extends Scenario {

    private static final int GAP_LIMIT_MILLIS = 500;

    @Option(names = "--rounds", description = "How often all nodes are restarted.")
    int rounds = 10;

    @Option(names = "--warmup", description = "Seconds of load before the first restart.")
    int warmup = 15;

    @Option(names = "--pause", description = "Seconds from a ready node to the next stop.")
    int pause = 1;

    @Override
    void measure() throws IOException, InterruptedException {
        Cluster cluster = cluster();
        Map<String, List<Double>> gaps = new TreeMap<>(Comparator.reverseOrder());
        try (var clients = new SteadyClients(cluster.addresses())) {
            sleep(warmup);
            clients.gaps().take();
            for (int restart = 0; restart < 3 * rounds; restart++) {
                int i = restart % 3;
                String role = cluster.leader() == i ? "leader" : "follower";
                cluster.stop(i);
                cluster.start(i);
                cluster.awaitReady(i);
                sleep(pause);
                gaps.computeIfAbsent(role, _ -> new ArrayList<>())
                        .add(clients.gaps().take().longestMillis());
            }
            clients.stop();
            print(
                    "%d restarts under %d writes and %d reads: %d calls failed",
                    3 * rounds, clients.acknowledged().size(), clients.reads(), clients.failed());
            gaps.forEach((role, all) -> {
                var millis = Samples.of(all, Double::doubleValue);
                print(
                        "%d of a %s: without a write for %.1f ms (median), %.1f ms (longest)",
                        all.size(), role, millis.middle(), millis.max());
            });
            check(clients.failed() == 0, String.join("\n", clients.failures()));
        }
        check(
                gaps.values().stream()
                        .flatMap(List::stream)
                        .allMatch(gap -> gap < GAP_LIMIT_MILLIS),
                "a gap of " + GAP_LIMIT_MILLIS + " ms or more");
    }
}
