package io.quorate.cli.backup;

import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Transactions;
import io.quorate.client.core.Reason;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps the groups from beginning transactions across groups while their snapshots are taken. It
 * may fail unnoticed, as when a leader changes, so only the snapshots show whether it has worked.
 */
final class TxnPause implements AutoCloseable {

    /** Longer than groups have for their votes. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(4);

    /** A group that needs longer has no leader, and so begins nothing. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

    private static final long POLL_NANOS = 10_000_000;

    private final Transactions transactions;
    private final Set<Integer> groups;
    private final Set<Integer> paused;
    private boolean isDrained = true;

    private TxnPause(KvClient client, Set<Integer> groups) {
        this.transactions =
                client.with(client.options().withTimeout(REQUEST_TIMEOUT)).transactions();
        this.groups = groups;
        this.paused = new TreeSet<>(groups);
    }

    /**
     * Pauses some groups, and waits until their open transactions are complete.
     *
     * @param duration after so long from its return, the pause ends by itself
     */
    static TxnPause begin(KvClient client, Set<Integer> groups, Duration duration) {
        var pause = new TxnPause(client, groups);
        long end = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
        while (pause.renew(duration) > 0) {
            if (System.nanoTime() - end >= 0) {
                pause.isDrained = false;
                break;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return pause;
    }

    /** Whether all groups have answered, and had no open transaction left. */
    boolean isDrained() {
        return isDrained;
    }

    /** Returns how many transactions are open. */
    private int renew(Duration duration) {
        Map<Integer, CompletableFuture<Transactions.Paused>> responses = new TreeMap<>();
        for (int group : paused) responses.put(group, transactions.pauseAsync(group, duration));
        int open = 0;
        for (var response : responses.entrySet()) {
            try {
                open += HeldSnapshot.await(response.getValue()).open();
            } catch (KvException failed) {
                paused.remove(response.getKey());
                isDrained &= failed.reason() == Reason.KEYSPACE_NOT_FOUND;
            }
        }
        return open;
    }

    /** A request that has failed may have paused its group all the same. */
    @Override
    public void close() {
        paused.addAll(groups);
        renew(Duration.ZERO);
    }
}
