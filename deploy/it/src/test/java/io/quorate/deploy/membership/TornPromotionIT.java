package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.GroupStatus;
import io.quorate.client.KvClient;
import io.quorate.client.MultiTxn;
import io.quorate.client.Txn;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.PartitionableCluster;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.TwoSites;
import io.quorate.fake.TcpProxy;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A learner gets the log of one group of a transaction, and not that of the other. */
@Timeout(300)
@EmbeddedNodes
class TornPromotionIT {
    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final Bytes KEY = Bytes.utf8("key");

    @ParameterizedTest
    @CsvSource({"west, standby promote west", "default, placement recover n1 n2 n3"})
    void thePromotionNamesTheKeyspacesAndNeedsAnOption(String site, String command) {
        try (var cluster = LocalCluster.startedWithStableLeader("torn-promotion", 3);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            GroupKeyspaces.create(client, "orders");
            NodeEnvironment far = NodeEnvironment.onLoopback();
            try (var link = TcpProxy.to(far.host() + ":" + far.peerPort())) {
                KvdNode standby =
                        cluster.joining(
                                "w1",
                                far.with(
                                        Map.of(
                                                "KVD_SITE",
                                                site,
                                                "KVD_ADVERTISE_PEER",
                                                link.address())));
                cluster.changeMembers("member", "add", "--learner", "w1=" + link.address());
                if (site.equals("west")) TwoSites.awaitLag(standby, site, 1);
                else usePlacement(cluster);
                awaitCopyOfOrders(client, standby);
                standby.await(
                        DEADLINE,
                        "sees two leaders",
                        () -> Set.copyOf(leaders(client)).size() == 2);
                String hello = PartitionableCluster.hello(leaders(client).getLast(), "w1");
                link.block(opening -> opening.contains(hello));

                Txn put = Txn.when().then(Txn.put(KEY, KEY));
                client.txn(MultiTxn.in("default", put).and("orders", put));

                DataAssertions.awaitRevision(standby, client.get(KEY).header().revision());
                KvdNode.killAtOnce(
                        cluster.nodes().stream().filter(node -> node != standby).toList());
                String endpoint = standby.clientAddress();
                assertRefused(endpoint, command);
                InProcessKvctl.kvctl(endpoint, (command + " --allow-torn").split(" ", -1))
                        .expect(0);
                assertTorn(endpoint);
            }
        }
    }

    private static void usePlacement(LocalCluster cluster) {
        Eventually.holds(() -> cluster.kvctl(0, "placement", "voters", "3"));
        Eventually.holds(() -> cluster.kvctl(0, "digest"));
    }

    /** A group of which the learner has received nothing would be lost, and not torn. */
    private static void awaitCopyOfOrders(KvClient client, KvdNode learner) {
        Bytes earlier = Bytes.utf8("earlier");
        client.exactlyOnce().keyspace("orders").put(earlier, earlier);
        try (var local = LongTimeoutClient.of(learner.clientAddress(), Consistency.EVENTUAL)) {
            Eventually.holds(() -> {
                var read = assertDoesNotThrow(() -> local.keyspace("orders").get(earlier));
                assertEquals(learner.id(), read.header().node());
                assertTrue(read.kv().isPresent());
            });
        }
    }

    private static List<String> leaders(KvClient client) {
        return client.groups().list().groups().stream().map(GroupStatus::leader).toList();
    }

    private static void assertRefused(String endpoint, String command) {
        ProgramResult refused = InProcessKvctl.kvctl(endpoint, command.split(" ", -1)).expect(1);
        assertTrue(
                refused.err().contains("across default, orders: it needs --allow-torn"),
                refused::toString);
    }

    private static void assertTorn(String endpoint) {
        try (var west = LongTimeoutClient.of(endpoint)) {
            assertTrue(west.get(KEY).kv().isPresent());
            assertEquals(Optional.empty(), west.keyspace("orders").get(KEY).kv());
        }
    }
}
