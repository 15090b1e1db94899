package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.clock.ClockReading;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.state.row.LatestCache;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.RedoFragments;
import io.quorate.replica.dynamo.RingPorts;
import io.quorate.replica.dynamo.RingReplica;
import io.quorate.replica.dynamo.RingStore;
import io.quorate.replica.journal.JournalQueue.Request;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;

/** The real replica from one start to its crash. It gets turns only for mail and when it asks. */
final class RingProcess implements JournalPort, Outbox {

    private static final int FETCHED_MAX = 20;

    /** A batch of the journal with the smallest segments, less its own bytes. */
    private static final int ENTRY_BYTES_MAX = (2 << 20) - 1_024;

    /** So small that rows are evicted all the time. */
    private static final int CACHE_BYTES = 4 << 10;

    final RingReplica replica;

    private final RingCluster cluster;
    private final Timeline time;
    private final RingNode node;
    private final long clockOffset;
    private final LatestCache cache = new LatestCache(CACHE_BYTES);
    private final Queue<ReplicaInput> mailbox = new ArrayDeque<>();
    private final Queue<Effect.Persist> unsynced = new ArrayDeque<>();
    private final RedoFragments submitted = new RedoFragments();
    private final RedoFragments synced = new RedoFragments();
    private long wakeNanos = -1;
    private long pausedSinceNanos = -1;
    private boolean isAlive = true;

    RingProcess(RingCluster cluster, RingNode node) {
        this.cluster = cluster;
        this.time = cluster.time;
        this.node = node;
        this.clockOffset = time.random.nextLong() / 2;
        Supplier<ClockReading> clock = node.measureClocks(() -> isAlive);
        var ports =
                new RingPorts(
                        this,
                        this,
                        _ -> within(20, this::flushStore),
                        cluster::propose,
                        clock,
                        () -> pausedSinceNanos < 0 ? 0 : time.nanos() - pausedSinceNanos,
                        note -> time.trace(() -> node + " " + note));
        RecoveredState recovered = node.disk.recovered(time.random.nextInt(FETCHED_MAX));
        replica =
                new RingReplica(
                        node.id,
                        new GroupId(2),
                        node.roster,
                        node.disk.store,
                        recovered,
                        ports,
                        cluster.limits,
                        cluster.memory.get(),
                        cache,
                        time.random.nextLong());
    }

    /** The rows of another group take the whole cache. */
    void evictRows() {
        for (int i = 0; i < CACHE_BYTES / 16; i++)
            cache.put(Bytes.utf8("other-" + i), Bytes.EMPTY, Bytes.EMPTY);
    }

    void kill() {
        isAlive = false;
    }

    private void within(long millis, Runnable work) {
        time.within(
                millis,
                () -> {
                    if (isAlive) work.run();
                });
    }

    void post(ReplicaInput arrival) {
        if (mailbox.isEmpty()) within(1, this::turn);
        mailbox.add(arrival);
    }

    private void turn() {
        if (node.isPaused) {
            if (pausedSinceNanos < 0) pausedSinceNanos = time.nanos();
            within(50, this::turn);
            return;
        }
        LogId before = RingStore.applied(node.disk.store);
        replica.turn(time.nanos() + clockOffset, mailbox);
        pausedSinceNanos = -1;
        node.turns++;
        if (!before.equals(RingStore.applied(node.disk.store))) cluster.observer.applied(node);
        long wanted = replica.wakeNanos() - clockOffset;
        if (wanted == wakeNanos) return;
        wakeNanos = wanted;
        time.at(
                wanted,
                () -> {
                    if (wanted == wakeNanos) post(new ReplicaInput.Tick());
                });
    }

    @Override
    public void submit(Request request) {
        switch (request) {
            case Request.Persist(GroupId _, Effect.Persist persist) -> persist(persist);
            case Request.Fetch(GroupId _, Effect.FetchEntries fetch) -> fetch(fetch);
            case Request.Release(GroupId _, long index) -> release(index);
            case Request.RemoveGroup _ -> throw new AssertionError("a replica removes no group");
        }
    }

    private void persist(Effect.Persist persist) {
        if (unsynced.isEmpty()) within(cluster.fsyncMillis, this::sync);
        unsynced.add(persist);
        redo(persist, submitted).ifPresent(redo -> cluster.observer.submitted(node, redo));
    }

    /** The fragments of one redo may take several fsyncs, so a crash can come between them. */
    private void sync() {
        if (node.isJournalStalled) {
            within(50, this::sync);
            return;
        }
        long ticket = 0;
        while (!unsynced.isEmpty()) {
            Effect.Persist persist = unsynced.remove();
            persist.records().forEach(node.disk::sync);
            ticket = persist.ticket();
            Optional<Bytes> redo = redo(persist, synced);
            if (redo.isPresent()) cluster.observer.synced(node, redo.get());
            else if (time.oneIn(4)) break;
        }
        if (!unsynced.isEmpty()) within(cluster.fsyncMillis, this::sync);
        post(new ReplicaInput.Persisted(ticket));
    }

    /** What the one entry of a persist completes. */
    static Optional<Bytes> redo(Effect.Persist persist, RedoFragments pieces) {
        List<Entry> entries = new ArrayList<>();
        for (JournalRecord record : persist.records()) {
            if (record instanceof JournalRecord.Written written) entries.addAll(written.entries());
        }
        assertEquals(1, entries.size());
        Bytes payload = entries.getFirst().payload();
        assertTrue(payload.size() <= ENTRY_BYTES_MAX, "the journal takes no entry of this size");
        if (RedoFragments.completes(payload)) return Optional.of(pieces.completedBy(payload));
        pieces.add(payload);
        return Optional.empty();
    }

    private void fetch(Effect.FetchEntries fetch) {
        List<Entry> entries =
                node.disk.entries(fetch.from(), Math.min(fetch.to(), fetch.from() + FETCHED_MAX));
        within(2, () -> post(new ReplicaInput.Fetched(fetch.ticket(), entries)));
    }

    private void release(long index) {
        node.disk.release(index);
    }

    private void flushStore() {
        if (!node.isFull) node.disk.store.flush();
        post(new ReplicaInput.Flushed(RingStore.durable(node.disk.store)));
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        cluster.send(node, cluster.node(to), (RingEnvelope) message);
    }

    @Override
    public void flush() {}
}
