package io.quorate.deploy.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.Keys;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RangeQuery;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnRequest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;

/** Transactions against a real node: by the library, by kvctl, and wrong ones. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(240)
@EmbeddedNodes
class TransactionsIT {

    private static final int WORKERS = 8;

    private LocalCluster cluster;
    private KvClient client;

    @BeforeAll
    void start() {
        cluster = LocalCluster.started("transactions", 1);
        client = LongTimeoutClient.of(cluster.endpoints());
    }

    @AfterAll
    void stop() {
        client.close();
        cluster.close();
    }

    /** Counters by compare-and-set: each increment counts once, whoever else increments. */
    @Test
    void concurrentIncrementsAllCount() {
        Bytes counter = Bytes.utf8("counter");
        var haveRead = new Phaser(WORKERS);
        Executor ownThread = task -> new Thread(task).start();
        List<CompletableFuture<Integer>> workers = new ArrayList<>();
        for (int i = 0; i < WORKERS; i++) {
            workers.add(
                    CompletableFuture.supplyAsync(
                            () -> increment(counter, 25, haveRead), ownThread));
        }
        int conflicts = workers.stream().mapToInt(CompletableFuture::join).sum();
        assertTrue(conflicts >= WORKERS - 1, "all but one lose the first round");
        assertEquals(Optional.of("200"), text(client.get(counter).kv()));
        assertEquals(200, client.get(counter).kv().orElseThrow().version());
    }

    /** Returns how many compares failed. All workers read once before any writes. */
    private int increment(Bytes counter, int times, Phaser haveRead) {
        int done = 0;
        int conflicts = 0;
        while (done < times) {
            Optional<KeyValue> before = client.get(counter).kv();
            if (done + conflicts == 0) haveRead.arriveAndAwaitAdvance();
            long next =
                    before.map(kv -> Long.parseLong(kv.value().text().orElseThrow())).orElse(0L)
                            + 1;
            long revision = before.map(KeyValue::modRevision).orElse(0L);
            Txn add =
                    Txn.when(Compare.unchangedSince(counter, revision))
                            .then(Txn.put(counter, Bytes.utf8(Long.toString(next))));
            if (client.txn(add).succeeded()) done++;
            else conflicts++;
        }
        return conflicts;
    }

    @Test
    void aTransactionIsOneRevision() {
        client.txn(
                Txn.putAll(
                        Map.of(
                                Bytes.utf8("one/a"),
                                Bytes.utf8("1"),
                                Bytes.utf8("one/b"),
                                Bytes.utf8("2"))));
        var txn =
                Txn.when(
                                Compare.number(
                                        Keys.prefix(Bytes.utf8("one/")),
                                        Compare.Field.VERSION,
                                        Compare.Relation.EQUAL,
                                        1))
                        .then(
                                new Txn.Put(
                                        Bytes.utf8("one/a"),
                                        Bytes.utf8("3"),
                                        0,
                                        Txn.Previous.WANTED),
                                Txn.read(Keys.prefix(Bytes.utf8("one/"))),
                                new Txn.Delete(Keys.of(Bytes.utf8("one/b")), Txn.Previous.WANTED),
                                new Txn.Nested(
                                        Txn.when(Compare.absent(Bytes.utf8("one/b")))
                                                .then(Txn.put(Bytes.utf8("one/c"), Bytes.EMPTY))));
        TxnResult result = client.txn(txn);
        assertTrue(result.succeeded());
        long revision = result.header().revision();
        var put = (TxnResult.Put) result.results().get(0);
        assertEquals(Optional.of("1"), text(put.previous()));
        var read = (TxnResult.Read) result.results().get(1);
        assertEquals(
                List.of(revision, revision - 1),
                read.kvs().stream().map(KeyValue::modRevision).toList());
        var deleted = (TxnResult.Deleted) result.results().get(2);
        assertEquals(1, deleted.count());
        assertEquals(Optional.of("2"), text(Optional.of(deleted.previous().getFirst())));
        assertTrue(((TxnResult.Branch) result.results().get(3)).succeeded());
        var all = client.range(RangeQuery.prefix(Bytes.utf8("one/"))).kvs();
        assertEquals(List.of(revision, revision), all.stream().map(KeyValue::modRevision).toList());
        assertEquals(2, client.delete(Keys.prefix(Bytes.utf8("one/"))).count());
    }

    /** Stores one key more than one change may delete. */
    private void putTooMany() {
        for (int i = 0; i < 10_001; i += 128) {
            Txn.Operation[] puts = new Txn.Operation[Math.min(128, 10_001 - i)];
            for (int j = 0; j < puts.length; j++) {
                puts[j] = Txn.put(Bytes.utf8("many/" + (i + j)), Bytes.EMPTY);
            }
            client.txn(Txn.when().then(puts));
        }
    }

    @Test
    void kvctlDeletesInPartsWhatIsTooMuchForOneChange() {
        putTooMany();
        cluster.kvctl(1, "delete", "--atomic", "--prefix", "many/");
        assertEquals(10_001, client.count(RangeQuery.prefix(Bytes.utf8("many/"))).count());
        ProgramResult delete = cluster.kvctl(0, "delete", "--prefix", "many/");
        assertTrue(delete.text().startsWith("deleted 10001 keys, revision "), delete.toString());
        assertEquals(0, client.count(RangeQuery.prefix(Bytes.utf8("many/"))).count());
    }

    @Test
    void whatIsTooMuchIsRefusedWholeAndNothingIsDone() {
        putTooMany();
        var many = Keys.prefix(Bytes.utf8("many/"));
        var why = assertThrows(KvException.class, () -> client.delete(many));
        assertEquals(Reason.TOO_LARGE, why.reason());
        assertEquals(10_001, client.count(RangeQuery.prefix(Bytes.utf8("many/"))).count());
        client.delete(Bytes.utf8("many/0"));
        assertEquals(10_000, client.delete(many).count());
    }

    @Test
    void whatMakesNoSenseIsInvalid() {
        Bytes key = Bytes.utf8("k");
        invalid(Txn.when().then(Txn.put(key, key), Txn.put(key, key)));
        invalid(Txn.when().then(Txn.put(Bytes.EMPTY, key)));
        Txn.Operation[] tooMany = new Txn.Operation[129];
        Arrays.fill(tooMany, Txn.read(Keys.of(key)));
        invalid(Txn.when().then(tooMany));
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(cluster.endpoints()).usePlaintext().build();
        try {
            var kv = KvGrpc.newBlockingStub(channel);
            var bad =
                    List.of(
                            io.quorate.v1.Txn.newBuilder()
                                    .addSuccess(TxnOperation.getDefaultInstance()),
                            io.quorate.v1.Txn.newBuilder()
                                    .addCompares(io.quorate.v1.Compare.getDefaultInstance()),
                            io.quorate.v1.Txn.newBuilder()
                                    .addCompares(
                                            io.quorate.v1.Compare.newBuilder()
                                                    .setKey(ByteString.copyFromUtf8("k"))
                                                    .setRelationValue(9)
                                                    .setVersion(1)));
            for (var txn : bad) {
                var error =
                        assertThrows(
                                StatusRuntimeException.class,
                                () -> kv.txn(TxnRequest.newBuilder().setTxn(txn).build()));
                assertEquals(
                        Status.Code.INVALID_ARGUMENT,
                        error.getStatus().getCode(),
                        error.toString());
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private void invalid(Txn txn) {
        var why = assertThrows(KvException.class, () -> client.txn(txn));
        assertEquals(Reason.INVALID, why.reason());
    }

    @Test
    void kvctlTakesATransactionAsPeopleWriteIt() {
        String claim = "if absent(owner) then put owner me; get owner else get owner";
        ProgramResult first = cluster.kvctl(0, "txn", claim);
        assertTrue(
                first.text().matches("success, revision [0-9]+\nstored\nfound 1\nowner\tme\n"),
                first.toString());
        ProgramResult second = cluster.kvctl(6, "txn", claim);
        assertTrue(
                second.text().matches("failure, revision [0-9]+\nfound 1\nowner\tme\n"),
                second.toString());
        ProgramResult json = cluster.kvctl(6, "txn", "-o", "json", claim);
        assertTrue(
                json.text().startsWith("{\"succeeded\":false,\"results\":[{\"operation\":\"read\""),
                json.toString());
        assertTrue(
                cluster.kvctl(2, "txn", "frobnicate x")
                        .err()
                        .contains("line 1: 'frobnicate' is not one of"));
        assertTrue(
                cluster.kvctl(1, "txn", "put a 1; put a 2").err().contains("changes a key twice"));
        assertTrue(
                cluster.kvctl(0, "delete", "--prefix", "own")
                        .text()
                        .startsWith("deleted 1 keys, revision "));
        cluster.kvctl(1, "delete", "--range", "own", "owz");
        cluster.kvctl(2, "delete", "owner", "--prefix", "own");
    }

    private static Optional<String> text(Optional<KeyValue> kv) {
        return kv.flatMap(found -> found.value().text());
    }
}
