package io.quorate.deploy.operations;

import io.quorate.client.Batching;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RequestOptions;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.LoadThrottle;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.Polling;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Clients that know only the balancer's address. Each goes through all kinds of keyspaces in turn,
 * so every kind gets the same calls over the same connections, however fast the machine is. The
 * methods are for one thread.
 */
final class ClientLoad implements AutoCloseable {

    private static final int CALLERS = 5;

    /** Longer than elections and stalls of a busy machine. A ring gives up on a write after 5 s. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration PAUSE = Duration.ofMillis(110);

    /** For how many rounds in a row no call of a caller may fail, before the keyspaces serve. */
    private static final int CLEAN_ROUNDS = 2;

    static final String KEYS = "key/";

    private final String address;
    private final Supplier<KvClient.Builder> clients;
    private final List<Caller> callers = new ArrayList<>();

    /** A caller holds the read lock for a turn. The fields below change under the write lock. */
    private final ReadWriteLock turns = new ReentrantReadWriteLock(true);

    private final Map<KeyspaceKind, CheckedWorkload> workloads = new EnumMap<>(KeyspaceKind.class);
    private Optional<TxnLoad> txns = Optional.empty();
    private CallStats stats = new CallStats();
    private int scratches;
    private volatile boolean isClosed;

    /**
     * Begins at once. The keyspaces of these kinds must exist.
     *
     * @param address may be several, with commas between
     */
    ClientLoad(
            String address,
            Supplier<KvClient.Builder> clients,
            List<KeyspaceKind> kinds,
            long seed) {
        this.clients = clients;
        this.address = address;
        for (KeyspaceKind kind : kinds) workloads.put(kind, new CheckedWorkload(kind, KEYS));
        var random = new SplittableRandom(seed);
        for (int i = 0; i < CALLERS; i++) callers.add(new Caller(i, random.split()));
    }

    /** Adds transactions across groups, on new keys. The cluster must have their version. */
    void beginTxns() {
        try (var client = LongTimeoutClient.of(address)) {
            var fresh = new TxnLoad(client);
            paused(() -> txns = Optional.of(fresh));
        }
    }

    /** Runs a task while no call is under way. */
    void paused(Runnable task) {
        turns.writeLock().lock();
        try {
            task.run();
        } finally {
            turns.writeLock().unlock();
        }
    }

    /** Gives one caller a new client, after a task that chooses where it will connect. */
    void reconnectOne(Runnable before) {
        paused(() -> {
            Caller caller = callers.getFirst();
            caller.client.close();
            before.run();
            caller.client = connect(caller.number);
            caller.client.statusAsync(address).join();
        });
    }

    /** Gives each caller a new client. */
    void reconnectAll() {
        paused(() -> {
            for (Caller caller : callers) {
                caller.client.close();
                caller.client = connect(caller.number);
            }
        });
    }

    /** Leaves a keyspace alone while a task runs. Afterwards it must have none of its keys. */
    void whileRecreated(KeyspaceKind kind, Runnable task) {
        boolean hadTxns = txns.isPresent();
        paused(() -> {
            workloads.remove(kind);
            txns = Optional.empty();
        });
        task.run();
        paused(() -> workloads.put(kind, new CheckedWorkload(kind, KEYS)));
        if (hadTxns) beginTxns();
    }

    /**
     * Works on other keys while a task runs, and forgets them: a restore or a promotion may lack
     * these writes.
     *
     * @param isEmptied the keyspaces that must have none of their earlier keys afterwards
     */
    void onScratchKeys(Predicate<KeyspaceKind> isEmptied, Runnable task) {
        String scratch = "scratch" + ++scratches + "/";
        Map<KeyspaceKind, CheckedWorkload> lasting = new EnumMap<>(workloads);
        lasting.replaceAll(
                (kind, its) -> isEmptied.test(kind) ? new CheckedWorkload(kind, KEYS) : its);
        paused(() -> workloads.replaceAll((kind, _) -> new CheckedWorkload(kind, scratch)));
        Optional<TxnLoad> lastingTxns = txns;
        if (lastingTxns.isPresent()) beginTxns();
        task.run();
        try (var client = LongTimeoutClient.of(address)) {
            txns.ifPresent(its -> its.auditSum(client));
        }
        paused(() -> {
            workloads.putAll(lasting);
            txns = lastingTxns;
        });
    }

    /** Waits until each keyspace has served each caller several times in a row. */
    void awaitService() {
        callers.forEach(caller -> caller.cleanRounds.set(-1)); // The present round began earlier.
        Eventually.holds(() -> {
            for (Caller caller : callers) {
                if (caller.work.isDone()) caller.work.join();
                if (caller.cleanRounds.get() >= CLEAN_ROUNDS) continue;
                throw new AssertionError(
                        "not all keyspaces serve: "
                                + stats
                                + "\n"
                                + stats.failures().reversed().stream().limit(3).toList());
            }
        });
    }

    /** Checks that no acknowledged write is lost, and that every answer so far was right. */
    void audit() {
        try (var client = LongTimeoutClient.of(address)) {
            audit(client);
        }
    }

    void audit(KvClient client) {
        paused(() -> {
            workloads.values().forEach(workload -> workload.audit(client));
            txns.ifPresent(its -> its.audit(client));
        });
    }

    /** Lets the calls end that were under way at a kill. Chance decides which kinds they are of. */
    void excuseCallsUnderWay() {
        paused(() -> stats.excuse());
    }

    /** The calls since the last {@link #resetStats}. */
    CallStats stats() {
        return stats;
    }

    /** Ends the present tally, and returns it. */
    CallStats resetStats() {
        CallStats ended = stats;
        paused(() -> stats = new CallStats());
        return ended;
    }

    /** The last caller sends batches, as a client under load does. */
    private KvClient connect(int caller) {
        var options = RequestOptions.defaults().withTimeout(CALL_TIMEOUT);
        return clients.get()
                .endpoints(List.of(address.split(",", -1)))
                .options(options)
                .batching(caller == CALLERS - 1 ? Batching.ALWAYS : Batching.BY_LOAD)
                .build();
    }

    @Override
    public void close() {
        isClosed = true;
        callers.forEach(caller -> caller.client.close());
        callers.forEach(caller -> caller.work.join());
    }

    private final class Caller {

        private final int number;
        private final SplittableRandom random;
        private final AtomicInteger cleanRounds = new AtomicInteger();
        private final CompletableFuture<Void> work;
        private KvClient client;

        Caller(int number, SplittableRandom random) {
            this.number = number;
            this.random = random;
            client = connect(number);
            work = CompletableFuture.runAsync(this::run, Thread.ofVirtual()::start);
        }

        private void run() {
            // Callers begin at different kinds, so that a fault meets a call of each.
            KeyspaceKind[] kinds = KeyspaceKind.values();
            while (!isClosed) {
                for (int i = 0; i < kinds.length && !isClosed; i++) {
                    takeTurn(kinds[(number + i) % kinds.length]);
                    Polling.sleep(PAUSE);
                    LoadThrottle.pauseIfThrottled();
                }
                cleanRounds.incrementAndGet();
            }
        }

        private void takeTurn(KeyspaceKind kind) {
            turns.readLock().lock();
            try {
                CheckedWorkload workload = workloads.get(kind);
                if (workload != null) workload.readAndWrite(client, number, random, stats);
                if (kind == KeyspaceKind.GROUP_1)
                    txns.ifPresent(its -> its.work(client, number, random, stats));
            } catch (KvException counted) {
                cleanRounds.set(-1);
            } finally {
                turns.readLock().unlock();
            }
        }
    }
}
