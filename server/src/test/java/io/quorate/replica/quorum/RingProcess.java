package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.dynamo.Letter;
import io.quorate.core.engine.Durable;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.Recovered;
import io.quorate.replica.Arrival;
import io.quorate.replica.Durability;
import io.quorate.replica.Outbox;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/** The real replica from one start to its crash. It gets turns only for mail and when it asks. */
final class RingProcess implements Durability, Outbox {

    private static final int FETCHED_MAX = 20;

    /** A batch of the journal with the smallest segments, less its own bytes. */
    private static final int ENTRY_BYTES_MAX = (2 << 20) - 1_024;

    final QuorumResident resident;

    private final RingCluster cluster;
    private final Timeline time;
    private final RingNode node;
    private final long clockOffset;
    private final Queue<Arrival> mailbox = new ArrayDeque<>();
    private final Queue<Effect.Persist> unforced = new ArrayDeque<>();
    private final Pieces drafted = new Pieces();
    private final Pieces forced = new Pieces();
    private long wakeNanos = -1;
    private long pausedSinceNanos = -1;
    private boolean isAlive = true;

    RingProcess(RingCluster cluster, RingNode node) {
        this.cluster = cluster;
        this.time = cluster.time;
        this.node = node;
        this.clockOffset = time.random.nextLong() / 2;
        var ports =
                new QuorumPorts(
                        this,
                        this,
                        _ -> within(20, this::flushStore),
                        cluster::propose,
                        node::wallMillis,
                        () -> pausedSinceNanos < 0 ? 0 : time.nanos() - pausedSinceNanos,
                        note -> time.trace(() -> node + " " + note));
        Recovered recovered = node.disk.recovered(time.random.nextInt(FETCHED_MAX));
        resident =
                new QuorumResident(
                        node.id,
                        new GroupId(2),
                        node.roster,
                        node.disk.store,
                        recovered,
                        ports,
                        cluster.limits,
                        cluster.memory.get(),
                        time.random.nextLong());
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

    void post(Arrival arrival) {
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
        resident.turn(time.nanos() + clockOffset, mailbox);
        pausedSinceNanos = -1;
        node.turns++;
        if (!before.equals(RingStore.applied(node.disk.store))) cluster.watcher.applied(node);
        long wanted = resident.wakeNanos() - clockOffset;
        if (wanted == wakeNanos) return;
        wakeNanos = wanted;
        time.at(
                wanted,
                () -> {
                    if (wanted == wakeNanos) post(new Arrival.Tick());
                });
    }

    @Override
    public void persist(GroupId group, Effect.Persist persist) {
        if (unforced.isEmpty()) within(cluster.forceMillis, this::force);
        unforced.add(persist);
        redo(persist, drafted).ifPresent(redo -> cluster.watcher.drafted(node, redo));
    }

    /** The fragments of one redo may take several fsyncs, so a crash can come between them. */
    private void force() {
        if (node.isJournalStalled) {
            within(50, this::force);
            return;
        }
        long ticket = 0;
        while (!unforced.isEmpty()) {
            Effect.Persist persist = unforced.remove();
            persist.records().forEach(node.disk::force);
            ticket = persist.ticket();
            Optional<Bytes> redo = redo(persist, forced);
            if (redo.isPresent()) cluster.watcher.forced(node, redo.get());
            else if (time.oneIn(4)) break;
        }
        if (!unforced.isEmpty()) within(cluster.forceMillis, this::force);
        post(new Arrival.Persisted(ticket));
    }

    /** What the one entry of a persist completes. */
    static Optional<Bytes> redo(Effect.Persist persist, Pieces pieces) {
        List<Entry> entries = new ArrayList<>();
        for (Durable record : persist.records()) {
            if (record instanceof Durable.Written written) entries.addAll(written.entries());
        }
        assertEquals(1, entries.size());
        Bytes payload = entries.getFirst().payload();
        assertTrue(payload.size() <= ENTRY_BYTES_MAX, "the journal takes no entry of this size");
        if (Pieces.completes(payload)) return Optional.of(pieces.completedBy(payload));
        pieces.add(payload);
        return Optional.empty();
    }

    @Override
    public void fetch(GroupId group, Effect.FetchEntries fetch) {
        List<Entry> entries =
                node.disk.entries(fetch.from(), Math.min(fetch.to(), fetch.from() + FETCHED_MAX));
        within(2, () -> post(new Arrival.Fetched(fetch.ticket(), entries)));
    }

    @Override
    public void release(GroupId group, long index) {
        node.disk.release(index);
    }

    private void flushStore() {
        if (!node.isFull) node.disk.store.flush();
        post(new Arrival.Flushed(RingStore.durable(node.disk.store)));
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        cluster.send(node, cluster.node(to), (Letter) message);
    }

    @Override
    public void flush() {}
}
