package io.quorate.cli.verify;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.NotDoneException;
import io.quorate.client.Transaction;
import io.quorate.verify.Anomaly;
import io.quorate.verify.HistoryRecorder;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;
import io.quorate.verify.Verdict;
import io.quorate.verify.cycle.ListAppend;

import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A workload that tests transactions across keyspaces, and checks their results. Clients transfer
 * money between {@link Accounts}, and check that the total stays the same. Clients also read and
 * append to lists in transactions, and read the same lists with plain gets. Thread-safe.
 */
public final class TxnWorkload {

    private static final int STEPS_MAX = 4;

    private final Accounts accounts;
    private final String listPrefix;
    private final ListNames lists;
    private final HistoryRecorder recorder = new HistoryRecorder();
    private final Queue<Anomaly> wrongSums = new ConcurrentLinkedQueue<>();
    private final AtomicLong elements = new AtomicLong();
    private final AtomicLong transfers = new AtomicLong();
    private final AtomicLong audits = new AtomicLong();

    /**
     * Prepares the workload.
     *
     * @param keyspaces at least two consensus keyspaces
     * @param prefix the prefix of every key that the workload uses
     * @param keys the number of bank accounts in each keyspace. Also the number of lists per
     *     keyspace that clients read and append to at any one time
     */
    public TxnWorkload(List<String> keyspaces, String prefix, int keys) {
        this.accounts = new Accounts(keyspaces, prefix + "a/", keys);
        this.listPrefix = prefix;
        this.lists = new ListNames(keys);
    }

    /** The bank accounts. The caller must create them in the store before the workload begins. */
    public Accounts accounts() {
        return accounts;
    }

    /** How many transfers are known to be done. */
    public long transfers() {
        return transfers.get();
    }

    /**
     * Runs one random operation. Each client must run only one operation at a time.
     *
     * @param client the number under which the client's operations are recorded for checking
     * @throws KvException if the operation failed or its outcome is unknown
     */
    public void work(KvClient store, int client, RandomGenerator random) {
        switch (random.nextInt(10)) {
            case 0 -> audit(store);
            case 1, 2, 3 -> transfer(store, random);
            case 4, 5, 6 -> readList(store, client, list(random, lists.current(random)));
            default -> runSteps(store, client, random);
        }
    }

    /** Runs one bank transfer between accounts in two or more keyspaces. */
    public void transfer(Kv store, RandomGenerator random) {
        accounts.transfer(store, random.nextInt(1, accounts.keyspaces().size()), random);
        transfers.incrementAndGet();
    }

    private void audit(Kv store) {
        long sum = accounts.audit(store);
        audits.incrementAndGet();
        if (sum == accounts.sum()) return;
        String why = "a transaction found " + sum + " in all accounts, and not " + accounts.sum();
        wrongSums.add(new Anomaly("wrong sum", why, List.of()));
    }

    /**
     * Picks a random keyspace for the list with the given name. Returns KEYSPACE:NAME, the id under
     * which operations on that list are recorded.
     */
    private String list(RandomGenerator random, String name) {
        return accounts.keyspaces().get(random.nextInt(accounts.keyspaces().size())) + ":" + name;
    }

    private static String keyspaceOf(String list) {
        return list.substring(0, list.indexOf(':'));
    }

    private Bytes keyOf(String list) {
        return Bytes.utf8(listPrefix + list.substring(list.indexOf(':') + 1));
    }

    private Invocation step(RandomGenerator random) {
        if (random.nextBoolean())
            return new Invocation.ReadList(list(random, lists.current(random)), Level.LINEARIZABLE);
        String element = "e" + elements.incrementAndGet();
        return new Invocation.Append(list(random, lists.appending(random)), element);
    }

    private void readList(KvClient store, int client, String list) {
        Kv there = store.keyspace(keyspaceOf(list));
        recorded(
                client,
                new Invocation.ReadList(list, Level.LINEARIZABLE),
                () -> ListTransactions.elements(there.get(keyOf(list)).kv().map(KeyValue::value)));
    }

    private void runSteps(Kv store, int client, RandomGenerator random) {
        int count = random.nextInt(1, STEPS_MAX + 1);
        List<Invocation> steps = Stream.generate(() -> step(random)).limit(count).toList();
        Function<Transaction, Response> body =
                txn -> new Response.Each(steps.stream().map(step -> run(txn, step)).toList());
        recorded(client, new Invocation.Transaction(steps), () -> store.transact(body));
    }

    private Response run(Transaction txn, Invocation step) {
        String list = step.onlyKey().orElseThrow();
        Transaction there = txn.keyspace(keyspaceOf(list));
        Bytes key = keyOf(list);
        return ListTransactions.step(step, there.get(key), longer -> there.put(key, longer));
    }

    private void recorded(int client, Invocation invocation, Supplier<Response> operation) {
        int id = recorder.invoked(System.nanoTime(), client, invocation);
        try {
            Response response = operation.get();
            recorder.completed(System.nanoTime(), id, new Outcome.Ok(response, 0));
        } catch (KvException why) {
            Outcome outcome =
                    why instanceof NotDoneException ? new Outcome.Fail() : new Outcome.Unknown();
            recorder.completed(System.nanoTime(), id, outcome);
            throw why;
        }
    }

    /**
     * Reads all keys once more, and checks the recorded operations for anomalies. Call this only
     * after all clients have stopped.
     */
    public List<Finding> check(KvClient store) {
        Optional<String> weakness = Optional.empty();
        try {
            audit(store);
            for (String keyspace : accounts.keyspaces())
                lists.all().forEach(name -> readList(store, 0, keyspace + ":" + name));
        } catch (KvException why) {
            weakness = Optional.of("the last reads failed: " + why.getMessage());
        }
        if (transfers.get() == 0) weakness = Optional.of("no transfer was done");
        var sums = new Finding("sum of accounts", Verdict.of(audits.get(), List.copyOf(wrongSums)));
        var cycles = new Finding("list-append cycles", ListAppend.check(recorder.history()));
        return Finding.weakened(List.of(sums, cycles), weakness);
    }
}
