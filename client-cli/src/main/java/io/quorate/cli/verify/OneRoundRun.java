package io.quorate.cli.verify;

import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.core.Reason;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/** A workload that makes its own keyspaces, loads them once, checks them, and deletes them. */
public abstract class OneRoundRun {

    /** The pause of a client after a failure. */
    private static final long PAUSE_NANOS = 100_000_000;

    /** Creates the clients of a workload. */
    interface ClientFactory {

        /**
         * Returns what one client does in each turn, which may throw a {@link KvException}.
         *
         * @param number the client's number, from 1
         */
        Runnable create(int number, RandomGenerator random);
    }

    final KvClient client;
    final WorkloadRun.Settings settings;
    private final AtomicLong failures = new AtomicLong();
    private final Map<String, KvException> leftBehind = new TreeMap<>();
    private volatile boolean isStopped;

    OneRoundRun(KvClient client, WorkloadRun.Settings settings) {
        this.client = client;
        this.settings = settings;
    }

    /**
     * Runs the workload, and returns a finding for each guarantee.
     *
     * @throws KvException if the run could not begin
     */
    public abstract List<Finding> run();

    /** How many operations are recorded. */
    public abstract long soFar();

    /** Ends the run early. */
    public void stop() {
        isStopped = true;
    }

    /** How many operations were not done, or have an unknown outcome. */
    public long failures() {
        return failures.get();
    }

    /** For each keyspace that could not be deleted, why not. */
    public Map<String, KvException> leftBehind() {
        return leftBehind;
    }

    /** Runs each client on its own thread, until the time is over or the history is full. */
    final void runClients(ClientFactory factory) {
        long end = System.nanoTime() + settings.time().toNanos();
        var seeds = new SplittableRandom(settings.seed());
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        for (int number = 1; number <= settings.clients(); number++) {
            Runnable turn = factory.create(number, seeds.split());
            clients.add(
                    CompletableFuture.runAsync(
                            () -> repeat(turn, end), Thread::startVirtualThread));
        }
        clients.forEach(CompletableFuture::join);
    }

    private void repeat(Runnable turn, long end) {
        while (!isStopped && System.nanoTime() - end < 0 && soFar() < settings.operationsMax()) {
            try {
                turn.run();
            } catch (KvException failed) {
                failures.incrementAndGet();
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /** Deletes a keyspace if it exists, or adds it to {@link #leftBehind()}. */
    final void delete(String keyspace) {
        try {
            client.keyspaces().delete(keyspace);
        } catch (KvException why) {
            if (why.reason() != Reason.KEYSPACE_NOT_FOUND) leftBehind.put(keyspace, why);
        }
    }
}
