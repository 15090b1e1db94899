package io.quorate.deploy.bench;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.gson.JsonObject;

import io.quorate.deploy.harness.Distribution;
import io.quorate.testkit.process.NodeProcess;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

@Command(
        name = "quorum",
        header = "A quorum keyspace next to a consensus keyspace.",
        description =
                """
                Prints puts and gets a second with their p99: for a consensus keyspace, and for
                a quorum keyspace with R=W=1 and R=W=2 in which the last writer wins. First all
                nodes are well. Then a follower stands still for 100 ms of every 200. Then it
                is down. The clients send single requests to the leader's node.
                """)
final class QuorumComparison extends Scenario {

    @Option(names = "--seconds", description = "Seconds of each of the 18 measurements.")
    int seconds = 8;

    @Option(names = "--warmup", description = "Seconds before each.")
    int warmup = 6;

    @Option(names = "--clients", description = "Requests under way.")
    int clients = 64;

    @Option(names = "--keys", description = "How many keys of 256 bytes.")
    int keys = 20_000;

    private String endpoint;
    private volatile boolean isSlow = true;

    @Override
    void measure() throws IOException, InterruptedException {
        Cluster cluster = patientCluster();
        int leader = cluster.leader();
        endpoint = cluster.addresses().get(leader);
        NodeProcess follower = cluster.node((leader + 1) % 3);
        kvctl("bench load --keys " + keys).await();
        kvctl("keyspace create ring --replication quorum --conflict lww").await();
        kvctl("bench load --keyspace ring --keys " + keys).await();
        rows("warm-up");

        System.out.println(
                "| nodes | keyspace | puts a second | p99, ms | gets a second | p99, ms |");
        System.out.println("|---|---|---|---|---|---|");
        System.out.print(rows("all well"));
        Thread stutter = Thread.ofPlatform().start(() -> stutter(follower));
        System.out.print(rows("one slow"));
        isSlow = false;
        stutter.join();
        follower.killAndWait();
        System.out.print(rows("one down"));
    }

    private void stutter(NodeProcess node) {
        for (int i = 0; isSlow && node.signal(i % 2 == 0 ? "STOP" : "CONT"); i++) {
            Uninterruptibles.sleepUninterruptibly(100, TimeUnit.MILLISECONDS);
        }
    }

    private String rows(String nodes) throws IOException, InterruptedException {
        return row(nodes, "consensus", "")
                + row(nodes, "R=W=1", " --keyspace ring --r 1 --w 1")
                + row(nodes, "R=W=2", " --keyspace ring --r 2 --w 2");
    }

    private String row(String nodes, String keyspace, String flags)
            throws IOException, InterruptedException {
        return "| %s | %s | %s | %s |%n"
                .formatted(nodes, keyspace, cells("put" + flags), cells("get --no-load" + flags));
    }

    private String cells(String load) throws IOException, InterruptedException {
        String words =
                "bench %s --seconds %d --warmup %d --clients %d --keys %d -o json"
                        .formatted(load, seconds, warmup, clients, keys);
        JsonObject result = kvctl(words).awaitJson();
        JsonObject errors = result.getAsJsonObject("errors");
        return "%.0f | %.1f%s"
                .formatted(
                        result.get("per_second").getAsDouble(),
                        result.getAsJsonObject("milliseconds").get("p99").getAsDouble(),
                        errors.isEmpty() ? "" : ", errors: " + errors);
    }

    private Program kvctl(String words) throws IOException {
        return Program.kvctl(Distribution.home(), endpoint, words + " --timeout 30s");
    }
}
