package io.quorate.deploy.bench;

import io.quorate.cli.verify.Accounts;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MultiTxn;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.RequestOptions;
import io.quorate.client.Txn;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

@Command(
        name = "transactions",
        header = "Transactions across groups: latency, throughput, and locks after a kill.",
        description =
                """
                One client takes turns between a put and transactions over 2, 4 and 16 groups.
                Then many clients transfer between accounts in two groups. Last, the
                coordinator's leader is killed while transactions hold locks.
                """)
final class TxnScenario extends Scenario {

    private static final List<Integer> WIDTHS = List.of(2, 4, 16);
    private static final int TURNS = 2_000;
    private static final int LOCKED_KEYS = 8;
    private static final Bytes VALUE = Bytes.wrap(new byte[256]);

    @Option(names = "--warmup", description = "Seconds of load before the first figure.")
    int warmup = 60;

    @Option(names = "--seconds", description = "Seconds of transfers for each number of accounts.")
    int seconds = 15;

    @Option(names = "--clients", description = "Clients that transfer.")
    int clients = 64;

    @Option(names = "--kills", description = "Kills of the coordinator's leader.")
    int kills = 5;

    private final List<String> keyspaces = new ArrayList<>();
    private Cluster cluster;
    private KvClient client;

    @Override
    void measure() throws IOException, InterruptedException {
        cluster = cluster();
        var options = RequestOptions.defaults().withTimeout(Duration.ofSeconds(30));
        client = KvClient.builder().endpoints(cluster.addresses()).options(options).build();
        try (var _ = client;
                var _ = cluster) {
            addGroups(2);
            var few = accounts("few/", 10);
            var many = accounts("many/", 10_000);
            repeat(
                    clients,
                    warmup,
                    () -> {
                        many.transfer(client, 1, ThreadLocalRandom.current());
                        put();
                    });
            printHead("accounts", "transfers a second", "runs for each", "failed");
            throughput(many);
            throughput(few);
            printHead("groups", "transaction, ms", "put, ms", "ratio");
            WIDTHS.forEach(this::latency);
            printHead("after a kill", "ms");
            failover();
        }
    }

    private void addGroups(int count) {
        while (keyspaces.size() < count) {
            keyspaces.add("g" + keyspaces.size());
            cluster.repeatUntilDone("keyspace create " + keyspaces.getLast() + " --group new");
        }
    }

    private Accounts accounts(String prefix, int count) {
        var accounts = new Accounts(List.copyOf(keyspaces), prefix, count / keyspaces.size());
        accounts.open(client);
        return accounts;
    }

    private record Counts(long done, long failed) {}

    private static Counts repeat(int callers, int seconds, Runnable call) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        var done = new AtomicLong();
        var failed = new AtomicLong();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < callers; i++)
                threads.execute(() -> {
                    while (System.nanoTime() - end < 0) {
                        try {
                            call.run();
                            if (System.nanoTime() - end < 0) done.incrementAndGet();
                        } catch (KvException why) {
                            failed.incrementAndGet();
                        }
                    }
                });
        }
        return new Counts(done.get(), failed.get());
    }

    private void throughput(Accounts accounts) {

        var runs = new AtomicLong();
        var transfers = new AtomicLong();
        Counts counts =
                repeat(
                        clients,
                        seconds,
                        () -> {
                            runs.addAndGet(
                                    accounts.transfer(client, 1, ThreadLocalRandom.current()));
                            transfers.incrementAndGet();
                        });
        check(accounts.audit(client) == accounts.sum(), "the sum of the accounts has changed");
        print(
                "| %,d | %,d | %.2f | %d |",
                accounts.each() * accounts.keyspaces().size(),
                counts.done() / seconds,
                (double) runs.get() / transfers.get(),
                counts.failed());
    }

    private static Bytes anyKey() {
        return Bytes.utf8("k" + ThreadLocalRandom.current().nextInt(10_000));
    }

    private void put() {
        client.keyspace(keyspaces.get(ThreadLocalRandom.current().nextInt(2))).put(anyKey(), VALUE);
    }

    private MultiTxn putIn(int groups, Bytes key) {
        return new MultiTxn(
                keyspaces.stream()
                        .limit(groups)
                        .map(name -> new MultiTxn.Part(name, Txn.when().then(Txn.put(key, VALUE))))
                        .toList());
    }

    private static double millis(Runnable call) {
        long began = System.nanoTime();
        call.run();
        return (System.nanoTime() - began) / 1e6;
    }

    /** Medians of the second half of the turns. */
    private void latency(int groups) {
        addGroups(groups);
        List<Double> puts = new ArrayList<>();
        List<Double> txns = new ArrayList<>();
        int turns = 4 * TURNS / (groups * groups);
        for (int turn = -turns; turn < turns; turn++) {
            double put = millis(this::put);
            double txn = millis(() -> client.txn(putIn(groups, anyKey())));
            if (turn < 0) continue;
            puts.add(put);
            txns.add(txn);
        }
        double put = Samples.of(puts, Double::doubleValue).middle();
        double txn = Samples.of(txns, Double::doubleValue).middle();
        print("| %d | %.2f | %.2f | %.1f |", groups, txn, put, txn / put);
    }

    /**
     * @param electedMillis from the kill until both groups have taken a put of another key
     * @param unlockedMillis until both have taken a write of all keys that transactions used
     * @param open how many transactions the kill has interrupted
     */
    private record Kill(double electedMillis, double unlockedMillis, int open) {}

    private Kill killCoordinator() throws InterruptedException {
        int group = client.groups().of(keyspaces.getFirst());
        String leader =
                client.groups().list().groups().stream()
                        .filter(its -> its.number() == group)
                        .findAny()
                        .orElseThrow()
                        .leader();
        int node = Integer.parseInt(leader.substring(1));
        List<Bytes> keys =
                IntStream.range(0, LOCKED_KEYS).mapToObj(i -> Bytes.utf8("locked" + i)).toList();
        var isKilled = new AtomicBoolean();
        var interrupted = new AtomicInteger();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Bytes key : keys)
                threads.execute(() -> {
                    try {
                        while (!isKilled.get()) client.txn(putIn(2, key));
                    } catch (KvException why) {
                        interrupted.incrementAndGet();
                    }
                });
            sleep(2);
            long killed = System.nanoTime();
            cluster.node(node).killAndWait();
            isKilled.set(true);
            var elected = writeToBoth(List.of(anyKey()), killed);
            var unlocked = writeToBoth(keys, killed);
            var kill = new Kill(elected.join(), unlocked.join(), interrupted.get());
            cluster.start(node);
            cluster.awaitReady(node);
            return kill;
        }
    }

    private void failover() throws InterruptedException {
        List<Kill> all = new ArrayList<>();
        while (all.size() < kills) all.add(killCoordinator());
        print(
                "| until other keys take writes | %s |",
                Samples.of(all, Kill::electedMillis).spread("%.0f"));
        print(
                "| until the locked keys do | %s |",
                Samples.of(all, Kill::unlockedMillis).spread("%.0f"));
        print("%nThe kills interrupted %d transactions.", all.stream().mapToInt(Kill::open).sum());
    }

    /** Completes with the milliseconds since the kill. */
    private CompletableFuture<Double> writeToBoth(List<Bytes> keys, long killedNanos) {
        Txn puts = Txn.putAll(keys.stream().collect(Collectors.toMap(key -> key, _ -> VALUE)));
        var both =
                keyspaces.stream()
                        .limit(2)
                        .map(name ->
                                CompletableFuture.runAsync(
                                        () -> writeUntilDone(name, puts),
                                        Thread::startVirtualThread))
                        .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(both)
                .thenApply(_ -> (System.nanoTime() - killedNanos) / 1e6);
    }

    private void writeUntilDone(String keyspace, Txn puts) {
        try {
            client.keyspace(keyspace).txn(puts);
        } catch (OutcomeUnknownException wentToTheDeadNode) {
            writeUntilDone(keyspace, puts);
        }
    }
}
