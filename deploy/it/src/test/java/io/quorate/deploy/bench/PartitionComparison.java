package io.quorate.deploy.bench;

import io.quorate.cli.bench.KvTarget;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.RangeQuery;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.LongTimeoutClient;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.util.List;

@Command(
        name = "partitions",
        header = "Eight partitions against one group.",
        description =
                """
                Two clusters of three nodes take turns under puts, and then under gets. One has
                a keyspace with 8 partitions, the other one in a placed group. Before that, it
                prints how many keys a page of 500 reads from 32 partitions.
                """)
final class PartitionComparison extends AlternatingComparison {

    private static final int PAGE = 500;
    private static final int PAGES = 20;

    PartitionComparison() {
        super(256);
    }

    @Override
    List<Contender> start() throws IOException, InterruptedException {
        Cluster split = patientCluster();
        Cluster whole = patientCluster();
        printKeysRead(split);
        split.repeatUntilDone("keyspace create load --partitions 8");
        whole.repeatUntilDone("keyspace create load --group new --copies 3");
        String options = " --keyspace load --endpoints ";
        return List.of(
                new Contender(
                        "8 partitions", split, Distribution.home(), options + split.endpoints()),
                new Contender(
                        "one group", whole, Distribution.home(), options + whole.endpoints()));
    }

    private static void printKeysRead(Cluster cluster) throws IOException, InterruptedException {
        cluster.repeatUntilDone("keyspace create pages --partitions 32 --copies 1");
        cluster.kvctl("bench load --keyspace pages --keys " + 2 * PAGES * PAGE).await();
        try (KvClient client = LongTimeoutClient.of(cluster.endpoints())) {
            String read = "quorate_server_merge_keys_read_total";
            long most = 0;
            for (int i = 0; i < PAGES; i++) {
                long before = cluster.metric(read);
                var page =
                        RangeQuery.between(Bytes.utf8(KvTarget.key((long) i * PAGE)), Bytes.EMPTY)
                                .limitedTo(PAGE);
                check(
                        client.keyspace("pages").range(page).kvs().size() == PAGE,
                        "a page is not full");
                most = Math.max(most, cluster.metric(read) - before);
            }
            print("a page of %d from 32 partitions reads at most %d keys", PAGE, most);
        }
        cluster.repeatUntilDone("keyspace delete pages");
    }
}
