package io.quorate.deploy.bench;

import io.quorate.deploy.harness.ProcessStats;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;

@Command(
        name = "idle",
        header = "The processor time of idle nodes, minute by minute, and their memory.",
        description =
                """
                Prints the percent of a core that each node takes, with the default timeouts
                and group 1 alone. The figures fall while the JVM compiles what it runs.
                """)
final class IdleNodes extends Scenario {

    @Option(names = "--minutes", description = "How many minutes.")
    int minutes = 30;

    @Option(names = "--seconds", description = "Seconds that count as a minute.")
    int seconds = 60;

    @Override
    void measure() throws IOException, InterruptedException {
        Cluster cluster = cluster();
        print("n%d leads", cluster.leader());
        for (int minute = 1; minute <= minutes; minute++) {
            List<Duration> before = cluster.pids().stream().map(ProcessStats::cpu).toList();
            sleep(seconds);
            var line = new StringJoiner(", ", "minute " + minute + ": ", "");
            for (int i : Cluster.ALL) {
                Duration taken = ProcessStats.cpu(cluster.node(i).pid()).minus(before.get(i));
                line.add("n%d %.2f".formatted(i, taken.toMillis() / 10.0 / seconds));
            }
            System.out.println(line);
        }
        print("n%d leads", cluster.leader());
        print("the largest node has %d MiB", cluster.residentBytesMax() >> 20);
    }
}
