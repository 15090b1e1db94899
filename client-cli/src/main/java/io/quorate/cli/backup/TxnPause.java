package io.quorate.cli.backup;

import io.quorate.cli.base.Futures;
import io.quorate.cli.base.Poller;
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

/**
 * Stops groups from starting cross-group transactions while a backup takes their snapshots. The
 * pause can end unnoticed, for example when a leader changes. So the backup must still check that
 * the snapshots agree on those transactions.
 */
final class TxnPause implements AutoCloseable {

    /**
     * How long to wait for open cross-group transactions to finish. This is longer than the timeout
     * of their prepare phase (two-phase commit).
     */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(4);

    /**
     * The timeout of a request to pause a group's cross-group transactions. A group that does not
     * answer in this time is assumed to have no leader, and so to be unable to start transactions.
     */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

    private static final long POLL_NANOS = 10_000_000;

    private final Transactions transactions;
    private final Set<Integer> groups;
    private final Set<Integer> paused;
    private boolean isDrained = true;

    /**
     * Stops the groups from starting cross-group transactions, and waits up to {@link
     * #DRAIN_TIMEOUT} for the open ones to finish. The pause expires {@code duration} after this
     * constructor returns.
     */
    TxnPause(KvClient client, Set<Integer> groups, Duration duration) {
        this.transactions =
                client.with(client.options().withTimeout(REQUEST_TIMEOUT)).transactions();
        this.groups = groups;
        this.paused = new TreeSet<>(groups);
        long end = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
        if (!Poller.untilDeadline(POLL_NANOS, end).await(() -> renew(duration) == 0))
            isDrained = false;
    }

    /** Whether every group has confirmed the pause and has no open transaction left. */
    boolean isDrained() {
        return isDrained;
    }

    /**
     * Renews the pause of cross-group transactions in each paused group, so that the pause ends
     * {@code duration} from now. Returns how many cross-group transactions are still open.
     */
    private int renew(Duration duration) {
        Map<Integer, CompletableFuture<Transactions.Paused>> responses = new TreeMap<>();
        for (int group : paused) responses.put(group, transactions.pauseAsync(group, duration));
        int open = 0;
        for (var response : responses.entrySet()) {
            try {
                open += Futures.await(response.getValue()).open();
            } catch (KvException failed) {
                paused.remove(response.getKey());
                isDrained &= failed.reason() == Reason.KEYSPACE_NOT_FOUND;
            }
        }
        return open;
    }

    /**
     * Resumes transactions in all groups. That includes the groups whose pause request failed,
     * because such a request may still have taken effect.
     */
    @Override
    public void close() {
        paused.addAll(groups);
        renew(Duration.ZERO);
    }
}
