package io.quorate.deploy.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.quorate.deploy.harness.Distribution;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs the script as a developer does, so that its class path and the program stay fit. */
@Timeout(300)
class BenchIT {

    @Test
    void aScenarioStartsNodesPrintsItsFiguresAndLeavesNoData() throws IOException {
        Path temporary = Distribution.freshDirectory("bench");

        String output = BenchScript.run(temporary, "idle --minutes=1 --seconds=1");

        assertLinesMatch(
                List.of(
                        "n[012] leads",
                        "minute 1: n0 [0-9.]+, n1 [0-9.]+, n2 [0-9.]+",
                        "n[012] leads",
                        "the largest node has [1-9][0-9]* MiB"),
                output.lines().filter(line -> !line.startsWith("this machine is busy")).toList());
        try (var left = Files.list(temporary)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void storesTakeTurnsAndEachLoadGetsATable() {
        Path temporary = Distribution.freshDirectory("bench-compare");
        String words =
                "compare quorate etcd --members=1 --warmup=1 --rounds=1 --seconds=1 --keys=100";

        String output = BenchScript.run(temporary, words + " --clients=4 --loads=put,get");

        String rate = " [1-9][0-9,]* .*";
        assertLinesMatch(
                List.of(
                        "new cluster .*",
                        "quorate" + rate,
                        "etcd" + rate,
                        "put .*",
                        "quorate" + rate,
                        "etcd" + rate,
                        "get .*",
                        "quorate" + rate,
                        "etcd" + rate),
                BenchScript.tableRows(output));
    }

    /** The scenario fails if a call fails, a read misses keys, or a watch misses events. */
    @Test
    void bothStoresTakeTheLoadsOfKubernetesAndRegistries() {
        Path temporary = Distribution.freshDirectory("bench-workloads");
        List<String> loads =
                List.of(
                        "update",
                        "watched-update",
                        "lease",
                        "mix",
                        "range",
                        "kube-create",
                        "kube-update",
                        "kube-list");
        String words = "compare etcd-api etcd --warmup=1 --rounds=1 --seconds=1 --keys=200";

        String output = BenchScript.run(temporary, words + " --loads=" + String.join(",", loads));

        String rate = " [1-9][0-9,]* .*";
        assertLinesMatch(
                Stream.concat(Stream.of("new cluster update,"), loads.stream())
                        .flatMap(head -> Stream.of(head + " .*", "etcd-api" + rate, "etcd" + rate))
                        .toList(),
                BenchScript.tableRows(output));
    }

    @Test
    void aFrozenLeaderIsReplacedInEachStore() {
        Path temporary = Distribution.freshDirectory("bench-failover");

        String output = BenchScript.run(temporary, "failover --freeze --kills=1");

        assertLinesMatch(
                List.of("etcd: [1-9].* ms", "etcd-api: [1-9].* ms", "quorate: [1-9].* ms"),
                output.lines().filter(line -> line.endsWith(" ms")).toList());
    }

    /** The scenario fails if a request is refused, and anonymous has no right in it. */
    @Test
    void anOrdinaryUserWithTlsIsMeasuredNextToPlainText() {
        Path temporary = Distribution.freshDirectory("bench-tls");

        String output = BenchScript.run(temporary, "tls --warmup=1 --seconds=10 --clients=4");

        assertLinesMatch(
                List.of(
                        "put, TLS and users: [1-9][0-9]* a second; .*",
                        "put, plain text: [1-9][0-9]* a second; .*",
                        "put: the first has [0-9]+ percent of the rate of plain text",
                        "get, TLS and users: [1-9][0-9]* a second; .*",
                        "get, plain text: [1-9][0-9]* a second; .*",
                        "get: the first has [0-9]+ percent of the rate of plain text"),
                output.lines().filter(line -> line.matches("(put|get)[,:] .*")).toList());
    }
}
