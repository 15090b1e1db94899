package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.client.Batching;
import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MultiTxn;
import io.quorate.client.MultiTxnResult;
import io.quorate.client.Transactions;
import io.quorate.client.Txn;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.ReleasedDistribution;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * One group has no leader while the others work: with a write quorum of 2 among 5, it needs 4
 * members for an election. A transaction with it holds its other locks until it is aborted.
 */
@EmbeddedNodes
class StuckTxnIT {

    private static final Bytes KEY = Bytes.utf8("key");
    private static final Bytes OLD = Bytes.utf8("old");
    private static final MultiTxn TXN =
            MultiTxn.in("default", put("prepared")).and("stuck", put("prepared"));

    private static Txn put(String value) {
        return Txn.when().then(Txn.put(KEY, Bytes.utf8(value)));
    }

    @Test
    @Timeout(600)
    void itIsShownAndAbortedAndAllKindsOfClientsOutwaitItsLocks() {
        String released =
                Distribution.program(
                                ReleasedDistribution.home(ReleasedDistribution.SECOND), "kvctl")
                        .toString();
        try (var cluster = LocalCluster.started("stuck-txn", 5);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            KvdNode up = takeLeaderFromStuckGroup(cluster, client);
            client.put(KEY, OLD);

            whileLocked(
                    client,
                    () -> {
                        assertEquals(
                                OLD,
                                client.with(client.options().withConsistency(Consistency.EVENTUAL))
                                        .get(KEY)
                                        .kv()
                                        .orElseThrow()
                                        .value());
                        assertEquals(OLD, client.get(KEY).kv().orElseThrow().value());
                    });
            var variables = Map.of("KVCTL_ENDPOINTS", up.clientAddress(), "KVCTL_TIMEOUT", "60s");
            whileLocked(
                    client,
                    () ->
                            ProgramResult.run(
                                            released,
                                            variables,
                                            new byte[0],
                                            "put",
                                            "key",
                                            "released")
                                    .expect(0));
            assertEquals("released\n", cluster.kvctl(0, "get", "key").text());
            whileLocked(client, () -> putAsEtcdClient(up));
            assertEquals("etcd\n", cluster.kvctl(0, "get", "key").text());
            try (var batching =
                    TestCertificates.clientBuilder()
                            .endpoints(List.of(up.clientAddress()))
                            .options(client.options())
                            .batching(Batching.ALWAYS)
                            .build()) {
                whileLocked(client, () -> batching.put(KEY, Bytes.utf8("batched")));
            }
            assertEquals("batched\n", cluster.kvctl(0, "get", "key").text());
            assertEquals(
                    4,
                    cluster.nodes().stream()
                            .filter(KvdNode::isAlive)
                            .mapToDouble(node -> node.metric("quorate_transactions_aborted_total"))
                            .sum());

            cluster.startAll();
            assertEquals(Optional.empty(), client.keyspace("stuck").get(KEY).kv());
            assertTrue(client.exactlyOnce().txn(TXN).succeeded());
        }
    }

    /** Returns a member that is still up. */
    private static KvdNode takeLeaderFromStuckGroup(LocalCluster cluster, KvClient client) {
        cluster.awaitNewestVersion();
        cluster.kvctl(0, "keyspace", "create", "stuck", "--group", "new", "--engine", "paxos");
        Eventually.changesMembers(() ->
                InProcessKvctl.kvctl(cluster.endpoints(), "member", "write-quorum", "2", "2"));
        cluster.node("n5").kill();
        Eventually.holds(() -> cluster.kvctl(0, "group", "transfer-leader", "stuck", "n4"));
        cluster.node("n4").kill();
        Eventually.holds(
                () -> assertEquals("", client.groups().list().groups().getLast().leader()));
        return cluster.node("n1");
    }

    /**
     * Begins an action while the transaction holds its lock. The action must succeed in the end.
     */
    private static void whileLocked(KvClient client, Runnable action) {
        CompletableFuture<MultiTxnResult> txn = client.txnAsync(TXN);
        Eventually.holds(() ->
                assertEquals(
                        List.of(List.of(2)),
                        client.transactions().list().transactions().stream()
                                .map(Transactions.Open::waitsFor)
                                .toList()));
        action.run();

        assertEquals(
                List.of(),
                client.transactions().list().transactions().stream()
                        .filter(open -> open.age().toMillis() < 2_000)
                        .toList(),
                "the action did not wait");
        var why = (KvException) assertThrows(CompletionException.class, txn::join).getCause();
        assertEquals(
                List.of(Outcome.NOT_DONE, Reason.TXN_ABORTED),
                List.of(why.outcome(), why.reason()),
                why::toString);
        assertTrue(why.getMessage().contains("group 2"), why::toString);
    }

    private static void putAsEtcdClient(KvdNode node) {
        ManagedChannel channel =
                Grpc.newChannelBuilder(node.clientAddress(), InsecureChannelCredentials.create())
                        .build();
        try {
            var _ =
                    KVGrpc.newBlockingStub(channel)
                            .put(
                                    Etcd.PutRequest.newBuilder()
                                            .setKey(ByteString.copyFromUtf8("key"))
                                            .setValue(ByteString.copyFromUtf8("etcd"))
                                            .build());
        } finally {
            channel.shutdownNow();
        }
    }
}
