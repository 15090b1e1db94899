package io.quorate.cli.verify;

import io.quorate.client.Bytes;
import io.quorate.client.Keys;
import io.quorate.client.Kv;
import io.quorate.client.KvClient;
import io.quorate.client.Limits;
import io.quorate.client.MultiTxn;
import io.quorate.client.MultiTxnResult;
import io.quorate.client.Transaction;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * The bank workload. Transfers move money between accounts, so the sum of all balances must never
 * change.
 *
 * @param each the number of accounts in each keyspace
 */
public record Accounts(List<String> keyspaces, String prefix, int each) {

    private static final long FIRST_BALANCE = 1_000;

    private record Account(String keyspace, int number) {}

    /** The sum of all balances. */
    public long sum() {
        return FIRST_BALANCE * each * keyspaces.size();
    }

    private Bytes key(int number) {
        return Bytes.utf8(prefix + number);
    }

    private static Bytes text(long balance) {
        return Bytes.utf8(Long.toString(balance));
    }

    private static long balance(Bytes text) {
        return Long.parseLong(OperationExecutor.text(text));
    }

    /** Gives each account its first balance. */
    public void open(KvClient client) {
        for (String keyspace : keyspaces) {
            for (int from = 0; from < each; from += Limits.TXN_LIST_MAX) {
                Map<Bytes, Bytes> some = new LinkedHashMap<>();
                for (int i = from; i < Math.min(each, from + Limits.TXN_LIST_MAX); i++)
                    some.put(key(i), text(FIRST_BALANCE));
                client.keyspace(keyspace).txn(Txn.putAll(some));
            }
        }
    }

    /**
     * Transfers money from one random account to several others in one transaction. Each account is
     * in a different keyspace. Returns how many attempts the transaction took.
     *
     * @param receivers the number of accounts that receive money
     */
    public int transfer(Kv store, int receivers, RandomGenerator random) {
        List<String> order = new ArrayList<>(keyspaces);
        Collections.shuffle(order, random);
        List<Account> accounts =
                order.stream()
                        .limit(1L + receivers)
                        .map(keyspace -> new Account(keyspace, random.nextInt(each)))
                        .toList();
        long amount = random.nextLong(1, 100);
        var runs = new AtomicInteger();
        return store.transact(txn -> {
            add(txn, accounts.getFirst(), -amount * (accounts.size() - 1));
            accounts.stream().skip(1).forEach(account -> add(txn, account, amount));
            return runs.incrementAndGet();
        });
    }

    /** Adds to a balance. A missing account counts as 0, so a lost account makes the sum wrong. */
    private void add(Transaction txn, Account account, long amount) {
        Transaction there = txn.keyspace(account.keyspace());
        Bytes key = key(account.number());
        there.put(key, text(there.get(key).map(Accounts::balance).orElse(0L) + amount));
    }

    /** Reads all accounts in one transaction, and returns the sum of their balances. */
    public long audit(Kv store) {
        Txn all = Txn.when().then(Txn.read(Keys.prefix(Bytes.utf8(prefix))));
        var parts = keyspaces.stream().map(keyspace -> new MultiTxn.Part(keyspace, all)).toList();
        MultiTxnResult found = store.txn(new MultiTxn(parts));
        long sum = 0;
        for (String keyspace : keyspaces) {
            var read = (TxnResult.Read) found.in(keyspace).results().getFirst();
            sum += read.kvs().stream().mapToLong(kv -> balance(kv.value())).sum();
        }
        return sum;
    }
}
