package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.verify.Finding;
import io.quorate.cli.verify.TxnWorkload;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.Eventually;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/** Transactions across all consensus keyspaces, on the keys with one prefix. */
final class TxnLoad {

    private static final List<String> KEYSPACES =
            Arrays.stream(KeyspaceKind.values())
                    .filter(kind -> !kind.isRing())
                    .map(KeyspaceKind::keyspace)
                    .toList();
    private static final AtomicInteger PREFIXES = new AtomicInteger();
    private static final int ACCOUNTS = 4;

    private final TxnWorkload workload =
            new TxnWorkload(KEYSPACES, "txn" + PREFIXES.incrementAndGet() + "/", ACCOUNTS);

    /** Opens the accounts. */
    TxnLoad(KvClient client) {
        Eventually.holds(() -> workload.accounts().open(client));
    }

    /**
     * @param caller from 0
     */
    void work(KvClient client, int caller, RandomGenerator random, CallStats stats) {
        stats.countTxn(() -> workload.work(client, caller + 1, random));
    }

    /** The sum was always right, no transaction is out of order, and none is left open. */
    void audit(KvClient client) {
        workload.transfer(client, new SplittableRandom());
        List<Finding> findings = workload.check(client);
        assertTrue(Finding.worst(findings).holds(), () -> "transactions: " + findings);
        Eventually.holds(
                () -> assertEquals(List.of(), client.transactions().list().transactions()));
    }

    /** A restore may lose whole transactions, so only the sum is certain. */
    void auditSum(KvClient client) {
        long sum = Eventually.get(() -> sum(client));
        assertEquals(workload.accounts().sum(), sum, "the sum after a restore");
    }

    /** A transaction is aborted if a new cluster moves a leader, or other clients hold its keys. */
    private long sum(KvClient client) {
        try {
            return workload.accounts().audit(client);
        } catch (NotDoneException why) {
            if (why.reason() != Reason.TXN_ABORTED) throw why;
            throw new AssertionError(why);
        }
    }
}
