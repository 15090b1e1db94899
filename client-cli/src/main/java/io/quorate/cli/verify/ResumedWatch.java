package io.quorate.cli.verify;

import io.quorate.client.Bytes;
import io.quorate.client.KeyChange;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Partitioning;
import io.quorate.client.Token;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.client.WatchUpdate;
import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.Operation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;
import io.quorate.verify.Verdict;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Watches all keys of a partitioned keyspace, on its own thread. To test resumption, it frequently
 * closes the watch and reopens it from the last resume token. Afterwards it checks that no change
 * was lost or repeated.
 */
final class ResumedWatch implements AutoCloseable {

    private static final WatchQuery ALL = WatchQuery.prefix(Bytes.EMPTY);
    private static final Duration POLL = Duration.ofMillis(100);

    /** How long the watch may take to catch up after the last write. */
    private static final Duration CATCH_UP = Duration.ofSeconds(30);

    /**
     * The watch is closed and resumed after this many revisions. One server response can carry
     * several revisions, so this often tests resuming from the middle of a response.
     */
    private static final int REVISIONS_PER_WATCH = 37;

    private record Change(String key, Optional<String> value) {}

    private final KvClient client;
    private final Partitioning partitions;
    private final Thread thread;

    /**
     * The changes that the watch has delivered, as one map per partition, keyed by revision. The
     * lock on {@code this} guards this field, {@code anomalies} and {@code token}.
     */
    private final List<NavigableMap<Long, Change>> changes;

    private final List<Anomaly> anomalies = new ArrayList<>();
    private Token token;
    private volatile boolean isClosed;

    ResumedWatch(KvClient client, Partitioning partitions) {
        this.client = client;
        this.partitions = partitions;
        this.changes =
                partitions.groups().stream()
                        .<NavigableMap<Long, Change>>map(_ -> new TreeMap<>())
                        .toList();
        try (Watch first = client.watch(ALL)) {
            var _ = first.next();
            token = first.token().orElseThrow();
        }
        thread = Thread.ofVirtual().start(this::run);
    }

    private void run() {
        while (!isClosed) {
            try (Watch watch = client.resumeWatch(ALL, token())) {
                for (int left = REVISIONS_PER_WATCH; left > 0 && !isClosed; ) {
                    Optional<WatchUpdate> update = watch.poll(POLL);
                    if (update.isPresent()) add(update.get(), watch.token().orElseThrow());
                    if (update.isPresent() && !update.get().isMark()) left--;
                }
            } catch (KvException failed) {
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    private synchronized Token token() {
        return token;
    }

    private synchronized void add(WatchUpdate update, Token after) {
        token = after;
        for (KeyChange change : update.changes()) {
            NavigableMap<Long, Change> own = changes.get(partitions.of(change.key()));
            Optional<String> value =
                    change instanceof KeyChange.Put put
                            ? Optional.of(OperationExecutor.text(put.kv().value()))
                            : Optional.empty();
            var next = new Change(OperationExecutor.text(change.key()), value);
            if (own.ceilingKey(update.revision()) != null)
                anomalies.add(
                        new Anomaly(
                                "repeated event",
                                "the watch showed "
                                        + next
                                        + " at revision "
                                        + update.revision()
                                        + ", after revision "
                                        + own.lastKey(),
                                List.of()));
            own.put(update.revision(), next);
        }
    }

    /**
     * Waits until the watch has caught up, and then checks that it delivered every acknowledged
     * write of every partition exactly once.
     */
    Verdict check(List<History> histories) {
        long deadline = System.nanoTime() + CATCH_UP.toNanos();
        Verdict verdict = new Verdict.Holds(0);
        for (int partition = 0; partition < histories.size(); partition++) {
            List<Operation> writes =
                    histories.get(partition).operations().stream()
                            .filter(ResumedWatch::hasChanged)
                            .toList();
            long last = writes.stream().mapToLong(Operation::revision).max().orElse(0);
            while (through(partition) < last && System.nanoTime() - deadline < 0)
                LockSupport.parkNanos(POLL.toNanos());
            verdict =
                    verdict.and(
                            through(partition) < last
                                    ? new Verdict.Undecided(
                                            "the watch did not catch up in partition " + partition)
                                    : find(partition, writes));
        }
        synchronized (this) {
            return verdict.and(Verdict.of(0, anomalies));
        }
    }

    private static boolean hasChanged(Operation operation) {
        return operation.outcome() instanceof Outcome.Ok(Response response, _)
                && (response instanceof Response.Stored || response instanceof Response.Deleted);
    }

    private long through(int partition) {
        return token().floors().groups().get(partitions.groups().get(partition)).read();
    }

    private synchronized Verdict find(int partition, List<Operation> writes) {
        List<Anomaly> lost = new ArrayList<>();
        for (Operation write : writes) {
            var made =
                    new Change(
                            write.invocation().onlyKey().orElseThrow(),
                            write.invocation().writtenValue());
            if (!made.equals(changes.get(partition).get(write.revision())))
                lost.add(
                        new Anomaly(
                                "lost event", "the watch did not show this write", List.of(write)));
        }
        return Verdict.of(writes.size(), lost);
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
