package io.quorate.deploy.bench;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.ListQuery;
import io.quorate.client.Txn;
import io.quorate.deploy.harness.LongTimeoutClient;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

@Command(
        name = "folders",
        header = "Lists 100 folders over ten thousand keys, and over a million.",
        description = "The two listings take turns, on three nodes, through the Java client.")
final class FolderListing extends Scenario {

    private static final int FOLDERS = 100;
    private static final int TURNS = 1_000;

    @Override
    void measure() throws IOException {
        try (Cluster cluster = patientCluster();
                KvClient client = LongTimeoutClient.of(cluster.endpoints())) {
            fill(client, "few/", 10_000);
            fill(client, "many/", 1_000_000);
            List<Double> few = new ArrayList<>();
            List<Double> many = new ArrayList<>();
            for (int turn = 0; turn < 2 * TURNS; turn++) {
                few.add(millis(client, "few/"));
                many.add(millis(client, "many/"));
            }
            print(
                    "median of %d warm listings: %.2f ms over 10,000 keys, %.2f ms over 1,000,000;"
                            + " ratio %.2f",
                    TURNS, median(few), median(many), median(many) / median(few));
        }
    }

    private static void fill(KvClient client, String prefix, int keys) {
        for (int inFolder = 0; inFolder < keys / FOLDERS; inFolder++) {
            Map<Bytes, Bytes> oneInEach = new HashMap<>();
            for (int folder = 0; folder < FOLDERS; folder++)
                oneInEach.put(Bytes.utf8(prefix + folder + "/" + inFolder), Bytes.utf8("value"));
            client.txn(Txn.putAll(oneInEach));
        }
    }

    private static double millis(KvClient client, String prefix) {
        long begunNanos = System.nanoTime();
        int folders = client.list(ListQuery.of(Bytes.utf8(prefix))).entries().size();
        check(folders == FOLDERS, prefix + " has " + folders + " folders");
        return (System.nanoTime() - begunNanos) / 1e6;
    }

    private static double median(List<Double> millis) {
        return millis.stream().skip(TURNS).sorted().toList().get(TURNS / 2);
    }
}
