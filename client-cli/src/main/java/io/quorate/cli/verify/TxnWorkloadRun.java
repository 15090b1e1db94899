package io.quorate.cli.verify;

import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Creates three keyspaces, each in a new consensus group, runs a {@link TxnWorkload} on them, and
 * deletes the keyspaces.
 */
final class TxnWorkloadRun extends WorkloadDriver<List<Finding>> {

    private static final List<String> ENGINES = List.of("raft", "paxos", "raft");

    private final List<String> keyspaces;
    private final AtomicLong operations = new AtomicLong();

    /** Prepares a run. The names of its new keyspaces begin with {@code stem}. */
    TxnWorkloadRun(KvClient client, String stem, WorkloadRun.Settings settings) {
        super(client, settings);
        this.keyspaces =
                IntStream.rangeClosed(1, ENGINES.size()).mapToObj(i -> stem + "-" + i).toList();
    }

    @Override
    public long soFar() {
        return operations.get();
    }

    @Override
    public List<Finding> run() {
        try {
            for (int i = 0; i < keyspaces.size(); i++)
                createGroup(keyspaces.get(i), ENGINES.get(i));
            var workload = new TxnWorkload(keyspaces, "", settings.keys());
            workload.accounts().open(client.exactlyOnce());
            load(workload);
            return workload.check(client);
        } finally {
            deleteKeyspaces();
        }
    }

    private void createGroup(String name, String engine) {
        create(name, () -> client.keyspaces().createInNewGroup(name, KeyspaceLimits.NONE, engine));
    }

    /** Runs the clients. Half of them use exactly-once writes. */
    private void load(TxnWorkload workload) {
        List<KvClient> stores = List.of(client, client.exactlyOnce());
        runClients((number, random) ->
                () -> {
                    workload.work(stores.get(number % 2), number, random);
                    operations.incrementAndGet();
                });
    }
}
