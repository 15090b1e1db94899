package io.quorate.deploy.disaster;

import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.KvClient;
import io.quorate.client.MultiTxn;
import io.quorate.client.RangeQuery;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.Update;
import io.quorate.deploy.disaster.Ledger.Write;
import io.quorate.deploy.harness.Polling;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The clients. They put, delete, run transactions and read in every keyspace, and tell the ledger
 * what they hear. A call that fails is not repeated. Thread-safe.
 *
 * <p>A removed node may serve until it meets a member, so its answers do not count here. {@link
 * RemovalCheck} checks what it does afterwards.
 */
final class Workload implements AutoCloseable {

    /** The time between two rounds of calls while blows fall, so that replicas come to differ. */
    static final Duration BUSY = Duration.ofMillis(70);

    /** The same while the operator works, which leaves the processors to the nodes. */
    static final Duration CALM = Duration.ofMillis(700);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int DELETE_PERIOD = 6;

    /** One client, which has at most one call under way. */
    private static final class Lane {
        final Supplier<CompletableFuture<?>> call;
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);

        Lane(Supplier<CompletableFuture<?>> call) {
            this.call = call;
        }
    }

    private final Fleet fleet;
    private final Ledger ledger;
    private final List<KeyspaceKind> keyspaces;
    private final SplittableRandom random;
    private final List<Lane> lanes = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<ScheduledFuture<?>> schedules = new ArrayList<>();
    private List<String> endpoints;
    private KvClient client;

    Workload(Disaster disaster, Fleet fleet, Ledger ledger) {
        this.fleet = fleet;
        this.ledger = ledger;
        keyspaces = disaster.keyspaces();
        random = new SplittableRandom(disaster.seed());
        endpoints = fleet.endpoints();
        client = fleet.client(endpoints, TIMEOUT);
        for (KeyspaceKind kind : keyspaces) lanes.add(new Lane(() -> putOrDelete(kind)));
        lanes.add(new Lane(this::transact));
        lanes.add(new Lane(() -> read(client, Disaster.oneOf(random, keyspaces))));
    }

    /** Begins a round of calls at this interval, with the machines that there are now. */
    synchronized void run(Duration interval) {
        cancelRounds();
        if (!endpoints.equals(fleet.endpoints())) {
            awaitCalls();
            client.close();
            endpoints = fleet.endpoints();
            client = fleet.client(endpoints, TIMEOUT);
        }
        schedules.add(
                timer.scheduleWithFixedDelay(
                        this::round, 0, interval.toMillis(), TimeUnit.MILLISECONDS));
    }

    private synchronized void round() {
        if (schedules.isEmpty()) return;
        for (Lane lane : lanes) if (lane.last.isDone()) lane.last = lane.call.get();
    }

    /** Also throws what has ended the rounds, which would otherwise stop in silence. */
    private void cancelRounds() {
        for (ScheduledFuture<?> schedule : schedules) {
            if (!schedule.cancel(false))
                throw new AssertionError("the clients have failed", schedule.exceptionNow());
        }
        schedules.clear();
    }

    /** Returns when no call is under way. */
    synchronized void pause() {
        cancelRounds();
        awaitCalls();
    }

    private void awaitCalls() {
        Polling.await("all calls end", () -> lanes.stream().allMatch(lane -> lane.last.isDone()));
    }

    private CompletableFuture<?> putOrDelete(KeyspaceKind kind) {
        Write write = ledger.begin(kind);
        CompletableFuture<?> put = put(client, write);
        if (random.nextInt(DELETE_PERIOD) > 0) return put;
        KvClient keyspace = client.keyspace(kind.keyspace());
        return put.thenCompose(_ -> {
            ledger.beginDelete(write);
            return counted(keyspace.deleteAsync(write.keyBytes()), it -> it.header())
                    .thenRun(() -> ledger.deleted(write));
        });
    }

    CompletableFuture<Void> put(KvClient through, Write write) {
        return counted(
                        put(
                                through.keyspace(write.kind.keyspace()),
                                write.kind,
                                write.keyBytes(),
                                write.value),
                        header -> header)
                .thenAccept(header -> ledger.acknowledged(write, header));
    }

    /** Writes a key in the way that its kind of keyspace takes. */
    static CompletableFuture<Header> put(
            KvClient keyspace, KeyspaceKind kind, Bytes key, Bytes value) {
        if (kind == KeyspaceKind.COUNTERS)
            return keyspace.updateAsync(key, new Update.Increment(1)).thenApply(it -> it.header());
        if (kind == KeyspaceKind.SETS)
            return keyspace.updateAsync(key, new Update.Add(value, Duration.ZERO))
                    .thenApply(it -> it.header());
        return keyspace.putAsync(key, value).thenApply(it -> it.header());
    }

    /** Begins a transaction across two consensus keyspaces, if the cluster has two. */
    synchronized CompletableFuture<?> transact() {
        var free = new ArrayList<>(keyspaces.stream().filter(kind -> !kind.isRing()).toList());
        if (free.size() < 2) return CompletableFuture.completedFuture(null);
        Ledger.Transaction parts =
                ledger.beginTransaction(
                        free.remove(random.nextInt(free.size())), Disaster.oneOf(random, free));
        MultiTxn txn =
                MultiTxn.in(parts.first().kind.keyspace(), putOf(parts.first()))
                        .and(parts.second().kind.keyspace(), putOf(parts.second()));
        return counted(client.txnAsync(txn), it -> it.header())
                .thenRun(
                        () -> List.of(parts.first(), parts.second()).forEach(ledger::acknowledged));
    }

    private static Txn putOf(Write write) {
        return Txn.when().then(Txn.put(write.keyBytes(), write.value));
    }

    /** Reads all keys of a keyspace, linearizably or with R + W > N, and checks them. */
    CompletableFuture<RangeResult> read(KvClient through, KeyspaceKind kind) {
        long begunAt = ledger.now();
        KvClient keyspace = through.keyspace(kind.keyspace());
        return counted(keyspace.rangeAsync(RangeQuery.prefix(Ledger.PREFIX)), RangeResult::header)
                .thenApply(found -> {
                    ledger.checkRead(kind, begunAt, found.kvs());
                    return found;
                });
    }

    private <T> CompletableFuture<T> counted(
            CompletableFuture<T> call, Function<T, Header> header) {
        return call.thenCompose(result ->
                fleet.hasReturnedAfterRemoval(header.apply(result).node())
                        ? CompletableFuture.failedFuture(
                                new IllegalStateException("a removed node has answered"))
                        : CompletableFuture.completedFuture(result));
    }

    @Override
    public void close() {
        timer.shutdownNow();
        timer.close();
        client.close();
    }
}
