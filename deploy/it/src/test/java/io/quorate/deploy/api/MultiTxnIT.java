package io.quorate.deploy.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Header;
import io.quorate.client.KeyValue;
import io.quorate.client.Keys;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.MultiTxn;
import io.quorate.client.MultiTxnResult;
import io.quorate.client.NotDoneException;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Session;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.client.WatchUpdate;
import io.quorate.client.core.Guarantee;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.MultiTxnResponse;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Transactions across groups on a real node: by the library, by kvctl, by plain gRPC, and wrong
 * ones.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(240)
@EmbeddedNodes
class MultiTxnIT {

    private static final Bytes ONE = Bytes.utf8("1");
    private static final Bytes TWO = Bytes.utf8("2");

    private LocalCluster cluster;
    private KvClient client;

    @BeforeAll
    void start() {
        cluster = LocalCluster.started("multi-txn", 1);
        cluster.awaitNewestVersion();
        client = LongTimeoutClient.of(cluster.endpoints());
        GroupKeyspaces.create(client, "stock");
        GroupKeyspaces.createWithOtherEngine(client, "orders");
        client.keyspaces().create("near", KeyspaceLimits.NONE);
    }

    @AfterAll
    void stop() {
        client.close();
        cluster.close();
    }

    @AfterEach
    void nothingStaysLocked() {
        Eventually.holds(
                () -> assertEquals(List.of(), client.transactions().list().transactions()));
    }

    private static Txn put(Bytes key, Bytes value) {
        return Txn.when().then(Txn.put(key, value));
    }

    private Optional<Bytes> value(String keyspace, Bytes key) {
        return client.keyspace(keyspace).get(key).kv().map(KeyValue::value);
    }

    @Test
    void allPartsAreDoneAndEachHasItsOwnResultsAndRevision() {
        Bytes key = Bytes.utf8("all");
        client.keyspace("near").put(key, TWO);

        MultiTxnResult result =
                client.exactlyOnce()
                        .txn(
                                MultiTxn.in("orders", put(key, ONE))
                                        .and(
                                                "near",
                                                Txn.when(Compare.holds(key, TWO))
                                                        .then(
                                                                Txn.read(Keys.of(key)),
                                                                Txn.delete(Keys.of(key))))
                                        .and("stock", put(key, TWO))
                                        .and("", put(key, ONE)));

        assertTrue(result.succeeded());
        assertEquals(
                List.of("orders", "near", "stock", "default"),
                List.copyOf(result.headers().keySet()));
        assertEquals(
                TWO,
                ((TxnResult.Read) result.in("near").results().getFirst()).kvs().getFirst().value());
        assertEquals(Optional.empty(), value("near", key));
        for (String name : List.of("orders", "stock", "default")) {
            assertEquals(
                    client.keyspace(name).get(key).kv().orElseThrow().modRevision(),
                    result.in(name).header().revision(),
                    name);
        }
    }

    @Test
    void aFailedCompareIsNamedAndNoPartIsDone() {
        Bytes key = Bytes.utf8("none");
        for (String failing : List.of("near", "orders")) {
            MultiTxnResult result =
                    client.txn(
                            MultiTxn.in(
                                            "default",
                                            Txn.when(Compare.absent(key)).then(Txn.put(key, ONE)))
                                    .and(
                                            failing,
                                            Txn.when(Compare.absent(key), Compare.exists(key))));

            assertEquals(
                    Optional.of(new MultiTxnResult.FailedCompare(failing, 1, Compare.exists(key))),
                    result.failed());
            assertEquals(Optional.empty(), value("default", key));
        }
    }

    @Test
    void aSessionAndAWatchFindEachPartAtItsRevision() {
        Bytes key = Bytes.utf8("seen");
        Session session = client.session();
        try (Watch watch = client.keyspace("orders").watch(WatchQuery.key(key))) {
            session.txn(
                    MultiTxn.in("stock", Txn.when(Compare.exists(key)))
                            .and("orders", put(key, TWO)));
            MultiTxnResult result =
                    session.txn(MultiTxn.in("stock", put(key, ONE)).and("orders", put(key, ONE)));

            assertEquals(result.in("orders").header().revision(), firstChange(watch));
            for (Header part : result.headers().values()) {
                assertEquals(
                        part.revision(),
                        session.token()
                                .floors()
                                .demand(part.group(), EnumSet.of(Guarantee.READ_YOUR_WRITES)));
            }
        }
    }

    private static long firstChange(Watch watch) {
        while (true) {
            WatchUpdate update = watch.next();
            if (!update.isMark()) return update.revision();
        }
    }

    @Test
    void transactRunsAgainWhenAKeyThatItHasReadChanges() {
        Bytes key = Bytes.utf8("again");
        for (String other : List.of("stock", "orders")) {
            var runs = new AtomicInteger();
            client.keyspace("stock").put(key, ONE);

            Bytes copied =
                    client.keyspace("stock")
                            .transact(txn -> {
                                Bytes found = txn.get(key).orElseThrow();
                                if (runs.incrementAndGet() == 1)
                                    client.keyspace("stock").put(key, TWO);
                                txn.keyspace(other).put(Bytes.utf8("copy"), found);
                                return txn.keyspace(other).get(Bytes.utf8("copy")).orElseThrow();
                            });

            assertEquals(
                    List.of(2, TWO, Optional.of(TWO)),
                    List.of(runs.get(), copied, value(other, Bytes.utf8("copy"))));
        }
    }

    @Test
    void aFunctionThatThrowsWritesNothingUnlessItsReadsWereInconsistent() {
        Bytes key = Bytes.utf8("throws");
        var runs = new AtomicInteger();
        var thrown =
                assertThrows(
                        IllegalStateException.class,
                        () ->
                                client.transact(txn -> {
                                    txn.keyspace("stock").get(key);
                                    if (runs.incrementAndGet() == 1)
                                        client.keyspace("stock").put(key, ONE);
                                    txn.keyspace("orders").get(key);
                                    txn.keyspace("orders").put(key, ONE);
                                    throw new IllegalStateException("run " + runs.get());
                                }));

        assertEquals("run 2", thrown.getMessage());
        assertEquals(Optional.empty(), value("orders", key));
    }

    private void assertRefused(Reason reason, String words, MultiTxn txn) {
        var why = assertThrows(NotDoneException.class, () -> client.txn(txn));
        assertEquals(reason, why.reason(), why::toString);
        assertTrue(why.getMessage().contains(words), why::toString);
    }

    @Test
    void wrongTransactionsAreRefusedWithTheirReason() {
        Bytes key = Bytes.utf8("wrong");
        Txn put = put(key, ONE);
        MultiTxn first = MultiTxn.in("stock", put);
        client.keyspaces().createQuorum("ring", KeyspaceLimits.NONE, QuorumSettings.DEFAULT);
        client.keyspaces().createInNewGroup("small", KeyspaceLimits.NONE.withBytesMax(1));

        assertRefused(Reason.UNSUPPORTED, "'ring'", first.and("ring", put));
        assertRefused(Reason.KEYSPACE_NOT_FOUND, "'unknown'", first.and("unknown", put));
        assertRefused(Reason.INVALID, "two parts", first.and("stock", put));
        assertRefused(Reason.INVALID, "is empty", first.and("orders", Txn.when()));
        assertRefused(
                Reason.INVALID, "else", first.and("orders", put.otherwise(Txn.read(Keys.of(key)))));
        assertRefused(
                Reason.INVALID,
                "nested",
                first.and("orders", Txn.when().then(new Txn.Nested(put))));
        assertRefused(
                Reason.INVALID,
                "time to live",
                first.and("orders", Txn.when().then(Txn.put(key, ONE, Duration.ofHours(1)))));
        assertRefused(
                Reason.INVALID,
                "twice",
                first.and("orders", Txn.when().then(Txn.put(key, ONE), Txn.put(key, TWO))));
        assertRefused(Reason.KEYSPACE_FULL, "'small'", first.and("small", put));
        assertEquals(Optional.empty(), value("stock", key));
    }

    @Test
    void resultsShareTheLimitOfOneTransaction() {
        Bytes key = Bytes.utf8("large");
        for (String name : List.of("stock", "orders"))
            client.keyspace(name).put(key, Bytes.wrap(new byte[1_200_000]));
        Txn read = Txn.when().then(Txn.read(Keys.of(key)));

        assertRefused(Reason.TOO_LARGE, "bytes", MultiTxn.in("stock", read).and("orders", read));
        assertTrue(
                client.exactlyOnce()
                        .txn(MultiTxn.in("stock", read).and("near", read))
                        .in("stock")
                        .succeeded());
    }

    @Test
    void sixteenGroupsAreAllowedAndSeventeenAreNot() {
        Txn put = put(Bytes.utf8("wide"), ONE);
        MultiTxn txn = MultiTxn.in("default", put).and("stock", put).and("orders", put);
        while (txn.parts().size() < 16) {
            String name = "wide" + txn.parts().size();
            GroupKeyspaces.create(client, name);
            txn = txn.and(name, put);
        }
        GroupKeyspaces.create(client, "one-more");

        assertRefused(Reason.INVALID, "16 groups", txn.and("one-more", put));
        assertTrue(client.txn(txn.and("near", put)).succeeded());
    }

    @Test
    void aKeyspaceThatWasMadeAgainIsFoundInItsNewGroup() {
        Bytes key = Bytes.utf8("moved");
        MultiTxn txn = MultiTxn.in("moving", put(key, ONE)).and("orders", put(key, ONE));
        client.keyspaces().create("moving", KeyspaceLimits.NONE);
        client.txn(txn);
        cluster.kvctl(0, "keyspace", "delete", "moving");
        cluster.kvctl(0, "keyspace", "create", "moving", "--group", "new");

        assertTrue(client.txn(txn).succeeded());
        cluster.kvctl(0, "keyspace", "delete", "moving");
        assertRefused(Reason.KEYSPACE_NOT_FOUND, "'moving'", txn);
    }

    @Test
    void aClientThatKnowsNoGroupsReachesTheCoordinator() {
        var part =
                io.quorate.v1.Txn.newBuilder()
                        .addSuccess(
                                TxnOperation.newBuilder()
                                        .setPut(
                                                TxnPut.newBuilder()
                                                        .setKey(ByteString.copyFromUtf8("plain"))));
        var request = MultiTxnRequest.newBuilder();
        for (String name : List.of("orders", "stock"))
            request.addPartsBuilder().setKeyspace(name).setTxn(part);
        ManagedChannel channel =
                Grpc.newChannelBuilder(cluster.endpoints(), InsecureChannelCredentials.create())
                        .build();
        try {
            MultiTxnResponse response = KvGrpc.newBlockingStub(channel).multiTxn(request.build());

            assertTrue(response.getSucceeded());
            assertEquals(
                    List.of(3, 2),
                    response.getPartsList().stream()
                            .map(its -> its.getHeader().getGroup())
                            .toList());
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void kvctlRunsPartsAndVerifiesTransactions() {
        String txn = "in stock: if absent(pen) then put pen 4\n in orders: put 17 pen; get 17";

        assertLinesMatch(
                List.of(
                        "success",
                        "in stock: revision \\d+",
                        "stored",
                        "in orders: revision \\d+",
                        "stored",
                        "found 1",
                        "17\tpen"),
                cluster.kvctl(0, "txn", txn).text().lines().toList());
        assertEquals(
                "failure: compare 1 in stock does not hold",
                cluster.kvctl(6, "txn", txn).text().lines().findFirst().orElseThrow());
        ProgramResult verified =
                cluster.kvctl(0, "verify", "--model", "transactions", "--seconds", "3");
        assertTrue(verified.text().contains("sum of accounts     holds"), verified::toString);
        assertFalse(cluster.kvctl(0, "keyspace", "list").text().contains("verify"));
    }
}
