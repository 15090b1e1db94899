package io.quorate.cli.verify;

import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.NotDoneException;
import io.quorate.client.core.Reason;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Runs a {@link TxnWorkload} in three new groups for a while, and deletes them. */
final class TxnWorkloadRun extends OneRoundRun {

    private static final List<String> ENGINES = List.of("raft", "paxos", "raft");

    /** The pause after a failure. */
    private static final long PAUSE_NANOS = 100_000_000;

    private final KvClient client;
    private final List<String> keyspaces;
    private final WorkloadRun.Settings settings;
    private final AtomicLong operations = new AtomicLong();

    /**
     * @param stem an unused prefix for the names of the keyspaces to create
     */
    TxnWorkloadRun(KvClient client, String stem, WorkloadRun.Settings settings) {
        this.client = client;
        this.keyspaces =
                IntStream.rangeClosed(1, ENGINES.size()).mapToObj(i -> stem + "-" + i).toList();
        this.settings = settings;
    }

    @Override
    public long soFar() {
        return operations.get();
    }

    @Override
    public List<Finding> run() {
        List<String> made = new ArrayList<>();
        try {
            for (int i = 0; i < keyspaces.size(); i++)
                create(keyspaces.get(i), ENGINES.get(i), made);
            var workload = new TxnWorkload(keyspaces, "", settings.keys());
            workload.accounts().open(client.exactlyOnce());
            load(workload);
            return workload.check(client);
        } finally {
            made.forEach(this::delete);
        }
    }

    private void create(String keyspace, String engine, List<String> made) {
        made.add(keyspace);
        try {
            client.keyspaces().createInNewGroup(keyspace, KeyspaceLimits.NONE, engine);
        } catch (NotDoneException notMade) {
            made.remove(keyspace);
            throw notMade;
        }
    }

    private void delete(String keyspace) {
        try {
            client.keyspaces().delete(keyspace);
        } catch (KvException why) {
            if (why.reason() != Reason.KEYSPACE_NOT_FOUND) leftBehind.put(keyspace, why);
        }
    }

    /** Runs the clients. Every second one uses exactly-once writes. */
    private void load(TxnWorkload workload) {
        long end = System.nanoTime() + settings.time().toNanos();
        var seeds = new SplittableRandom(settings.seed());
        List<KvClient> stores = List.of(client, client.exactlyOnce());
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        for (int i = 1; i <= settings.clients(); i++) {
            int number = i;
            RandomGenerator random = seeds.split();
            clients.add(
                    CompletableFuture.runAsync(
                            () ->
                                    repeat(
                                            () ->
                                                    workload.work(
                                                            stores.get(number % 2), number, random),
                                            end),
                            Thread::startVirtualThread));
        }
        clients.forEach(CompletableFuture::join);
    }

    private void repeat(Runnable operation, long endNanos) {
        while (!isStopped
                && System.nanoTime() - endNanos < 0
                && soFar() < settings.operationsMax()) {
            try {
                operation.run();
                operations.incrementAndGet();
            } catch (KvException failed) {
                failures.incrementAndGet();
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }
}
