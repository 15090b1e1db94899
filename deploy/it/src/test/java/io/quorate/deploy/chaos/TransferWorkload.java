package io.quorate.deploy.chaos;

import io.quorate.cli.verify.Finding;
import io.quorate.cli.verify.TxnWorkload;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.deploy.harness.LoadThrottle;
import io.quorate.deploy.harness.Polling;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Clients that run transactions across keyspaces, until they are stopped. Used by one thread. */
final class TransferWorkload implements AutoCloseable {

    private static final int ACCOUNTS = 4;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(50);

    final TxnWorkload workload;

    private final KvClient patient;
    private final List<CompletableFuture<Void>> callers = new ArrayList<>();
    private volatile boolean isOver;

    /** Opens the accounts. The client stays the caller's. */
    TransferWorkload(KvClient patient, List<String> keyspaces) {
        this.patient = patient;
        workload = new TxnWorkload(keyspaces, "transfers/", ACCOUNTS);
        workload.accounts().open(patient.exactlyOnce());
    }

    /** Starts clients, of which every second is registered. */
    void start(int clients, Duration pause, SplittableRandom random) {
        KvClient client = patient.with(patient.options().withTimeout(CALL_TIMEOUT));
        List<KvClient> stores = List.of(client, client.exactlyOnce());
        for (int i = 1; i <= clients; i++) {
            int number = i;
            RandomGenerator own = random.split();
            callers.add(
                    CompletableFuture.runAsync(
                            () -> work(stores.get(number % 2), number, pause, own),
                            Thread::startVirtualThread));
        }
    }

    private void work(KvClient store, int number, Duration pause, RandomGenerator random) {
        while (!isOver) {
            try {
                workload.work(store, number, random);
            } catch (KvException recorded) {
                Polling.sleep(PAUSE_AFTER_FAILURE);
            }
            Polling.sleep(pause);
            LoadThrottle.pauseIfThrottled();
        }
    }

    /** Stops the clients, checks what they saw, and waits until no transaction is open. */
    List<Finding> check() {
        close();
        List<Finding> findings = workload.check(patient);
        Polling.await(
                "no transaction is left",
                () -> patient.transactions().list().transactions().isEmpty());
        return findings;
    }

    @Override
    public void close() {
        isOver = true;
        callers.forEach(CompletableFuture::join);
    }
}
