package io.quorate.cli.verify;

import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.NotDoneException;
import io.quorate.client.core.Reason;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * The base class of all workloads of {@code kvctl verify}. Runs concurrent clients and records
 * their operations. The run ends when its time is up, the record reaches its size limit, or {@link
 * #stop} is called.
 *
 * @param <R> the type of a run's result
 */
public abstract class WorkloadDriver<R> {

    private static final long PAUSE_NANOS = 100_000_000;

    interface ClientFactory {

        /** Creates the task that a client runs in a loop. Clients are numbered from 1. */
        Runnable create(int number, SplittableRandom random);
    }

    final KvClient client;
    final WorkloadRun.Settings settings;
    final Map<String, KvException> leftBehind = new TreeMap<>();
    private final AtomicLong failures = new AtomicLong();

    private final List<String> createdKeyspaces = new ArrayList<>();
    private volatile boolean isStopped;

    WorkloadDriver(KvClient client, WorkloadRun.Settings settings) {
        this.client = client;
        this.settings = settings;
    }

    /**
     * Runs the workload, then deletes its keys or keyspaces. Throws a {@link KvException} if the
     * run could not begin.
     */
    public abstract R run();

    /** How many operations the run has recorded so far. May be called from any thread. */
    public abstract long soFar();

    /** Ends the run early, once the operations in flight have ended. Any thread may call it. */
    public void stop() {
        isStopped = true;
    }

    /** How many times a client's task has thrown a {@link KvException}, summed over all clients. */
    long failures() {
        return failures.get();
    }

    /** The keyspaces or key prefixes that could not be deleted, each with the error. */
    Map<String, KvException> leftBehind() {
        return leftBehind;
    }

    /** Whether the run has recorded its maximum number of operations. The clients then stop. */
    boolean isFull() {
        return soFar() >= settings.operationsMax();
    }

    /**
     * Runs each client on its own thread, and waits for all clients to finish. Throws {@code
     * CompletionException} if a client has crashed.
     */
    final void runClients(ClientFactory factory) {
        await(startClients(factory));
    }

    /** Waits for the clients. An interrupt stops them. */
    final void await(CompletableFuture<Void> clients) {
        try {
            clients.get();
        } catch (InterruptedException interrupted) {
            stop();
            clients.join();
            Thread.currentThread().interrupt();
        } catch (ExecutionException crashed) {
            throw new CompletionException(crashed.getCause());
        }
    }

    final CompletableFuture<Void> startClients(ClientFactory factory) {
        long end = System.nanoTime() + settings.time().toNanos();
        var seeds = new SplittableRandom(settings.seed());
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        for (int number = 1; number <= settings.clients(); number++) {
            Runnable step = factory.create(number, seeds.split());
            Runnable loop = () -> repeat(step, end);
            clients.add(CompletableFuture.runAsync(loop, Thread::startVirtualThread));
        }
        return CompletableFuture.allOf(clients.toArray(CompletableFuture<?>[]::new));
    }

    private void repeat(Runnable step, long end) {
        while (!isStopped && System.nanoTime() - end < 0 && !isFull()) {
            try {
                step.run();
            } catch (KvException failed) {
                onFailure(failed);
            }
        }
    }

    /** Counts a failed operation, and briefly pauses the calling client's thread. */
    void onFailure(KvException failed) {
        failures.incrementAndGet();
        LockSupport.parkNanos(PAUSE_NANOS);
    }

    /**
     * Creates a keyspace, and remembers it for {@link #deleteKeyspaces}, even if the outcome of the
     * creation is unknown.
     */
    final Keyspace create(String keyspace, Supplier<KeyspaceResult> request) {
        createdKeyspaces.add(keyspace);
        try {
            return request.get().keyspace();
        } catch (NotDoneException notCreated) {
            createdKeyspaces.remove(keyspace);
            throw notCreated;
        }
    }

    /** Deletes the keyspaces of this run. If that fails, adds them to {@link #leftBehind()}. */
    final void deleteKeyspaces() {
        for (String keyspace : createdKeyspaces) {
            try {
                client.keyspaces().delete(keyspace);
            } catch (KvException why) {
                if (why.reason() != Reason.KEYSPACE_NOT_FOUND) leftBehind.put(keyspace, why);
            }
        }
    }
}
