package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.store.BigEndian;
import io.quorate.replica.dynamo.RingStoreLayout;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Knows every write and what its client had seen, and judges each store after each change: the
 * values of a row must be exactly the maxima of the writes that the replica claims to know.
 */
final class CausalOracle implements RingObserver {

    static final List<Bytes> KEYS = Stream.of("a", "b", "c", "d", "e").map(Bytes::utf8).toList();

    /** How far the right clocks are off. */
    static final int SKEW_MILLIS_MAX = 100;

    private static final long DISK_WAIT_MILLIS_MIN = 100;

    final List<ModelWrite> writes = new ArrayList<>();

    /** The writes that a synced write supersedes. */
    final BitSet superseded = new BitSet();

    /** A corrupt replica forgets what its writes superseded, so stale siblings may show. */
    boolean hasCorruption;

    /** The ring has shrunk to one copy after a row became corrupt. That row may be lost. */
    private boolean hadOneCorruptCopy;

    /** A replica that does not know of its loss gives stale answers. */
    boolean hasSilentLoss;

    /** A node has crashed with a write that it had sent early, and whose dot no clock had yet. */
    boolean hasLostEarlyWrite;

    /** The longest time of a message in the network, if there is one. */
    long delayMillisMax = Long.MAX_VALUE;

    /** The highest rate of a node's clock; infinite if clocks jump. */
    double fastestClock = 1;

    /** The writes after a backup are lost. */
    boolean isRestored;

    /** The time of the member that has answered the read under check. */
    long readerMillis;

    /** How many deletes of expired values there were. */
    int expiries;

    private final RingView<?> cluster;
    private final Map<Bytes, List<ModelWrite>> byKey = new TreeMap<>();
    private final Map<Dot, ModelWrite> byDot = new TreeMap<>();
    private final Map<Bytes, ModelWrite> openDeletes = new TreeMap<>();
    private final Map<RingMember, Map<Bytes, Row>> buffered = new LinkedHashMap<>();
    private final Map<RingMember, DotSet> clocks = new LinkedHashMap<>();
    private final Map<RingMember, Integer> seats = new LinkedHashMap<>();

    CausalOracle(RingView<?> cluster) {
        this.cluster = cluster;
        KEYS.forEach(key -> byKey.put(key, new ArrayList<>()));
    }

    boolean keepsSiblings() {
        return cluster.ring.settings().conflict() == RingSettings.Conflict.SIBLINGS;
    }

    boolean hasLosses() {
        return isRestored || cluster.nodes.stream().anyMatch(node -> node.losses > 0);
    }

    /** Whether puts of a key may expire. No client deletes it, so each delete is a replica's. */
    boolean hasTtls(Bytes key) {
        return cluster.hasAllFeatures && KEYS.indexOf(key) >= 3;
    }

    /** Whether a read may hide a write, or a replica may have deleted it. */
    private boolean mayBeExpired(ModelWrite write) {
        return write.expiresMillis != 0
                && write.expiresMillis
                        <= Math.max(readerMillis, cluster.wallMillis() + SKEW_MILLIS_MAX);
    }

    List<ModelWrite> of(Bytes key) {
        return byKey.get(key);
    }

    ModelWrite put(Bytes key) {
        return add(key, Optional.of(RingStoreLayout.number(writes.size())));
    }

    /** A delete has no value to be known by, so only one of a key may wait for its dot. */
    Optional<ModelWrite> delete(Bytes key) {
        if (openDeletes.containsKey(key) && !openDeletes.get(key).isRefused)
            return Optional.empty();
        openDeletes.put(key, add(key, Optional.empty()));
        return Optional.of(writes.getLast());
    }

    /** Takes the next write of an earlier cluster, which no node of this one is known to have. */
    ModelWrite inherit(ModelWrite earlier) {
        ModelWrite write = add(earlier.key, earlier.value);
        write.past.or(earlier.past);
        write.ordered.or(earlier.ordered);
        write.dot = earlier.dot;
        write.stamp = earlier.stamp;
        write.isSynced = earlier.isSynced;
        write.isClosed = earlier.isClosed;
        if (write.isSynced) byDot.put(write.dot.orElseThrow(), write);
        return write;
    }

    private ModelWrite add(Bytes key, Optional<Bytes> value) {
        writes.add(new ModelWrite(writes.size(), key, value));
        of(key).add(writes.getLast());
        return writes.getLast();
    }

    /** The numbers of siblings, which must be synced writes. */
    BitSet numbers(List<Sibling> siblings) {
        var numbers = new BitSet();
        for (Sibling sibling : siblings) {
            ModelWrite write = byDot.get(sibling.dot());
            assertTrue(write != null && write.isSynced, () -> sibling + " shows unforced");
            assertEquals(write.value, sibling.value());
            numbers.set(write.number);
        }
        return numbers;
    }

    @Override
    public void submitted(RingMember node, Bytes redo) {
        Map<Bytes, Row> draft = buffered.computeIfAbsent(node, _ -> new TreeMap<>());
        RedoRowReader.of(
                redo,
                (key, row) -> {
                    for (Sibling sibling : row.siblings()) {
                        if (!byDot.containsKey(sibling.dot())) assignDot(node, key, sibling, row);
                        ModelWrite write = byDot.get(sibling.dot());
                        assertTrue(
                                write.key.equals(key) && write.value.equals(sibling.value()),
                                () -> "the dot of " + write + " is given again");
                    }
                    draft.put(key, row);
                });
    }

    private void assignDot(RingMember coordinator, Bytes key, Sibling sibling, Row after) {
        boolean isExpiry = sibling.isDelete() && hasTtls(key);
        if (isExpiry) openDeletes.put(key, add(key, Optional.empty()));
        ModelWrite write =
                sibling.isDelete()
                        ? openDeletes.remove(key)
                        : writes.get((int) BigEndian.getLong(sibling.value().orElseThrow(), 0));
        assertTrue(write.dot.isEmpty() && !write.isRefused, () -> write + " gets " + sibling.dot());
        write.dot = Optional.of(sibling.dot());
        write.stamp = sibling.stamp();
        write.expiresMillis = sibling.expiresMillis();
        write.dotAssignedMillis = cluster.time.millis();
        write.unsyncedAt = Optional.of(coordinator);
        assertTrue(
                write.dotAssignedMillis - write.dueMillis <= delayMillisMax,
                () -> write + " gets its dot after its caller gave up");
        write.syncedBy.put(
                coordinator,
                coordinator.losses
                        - (cluster.members.contains(coordinator.id) && !hasCorruption ? 0 : 1));
        byDot.put(sibling.dot(), write);
        if (keepsSiblings() && !isExpiry) return;
        Optional<Row> readable =
                Optional.ofNullable(buffered.get(coordinator).get(key))
                        .or(() -> coordinator.row(key));
        // Only the coordinator's cache knows what was in a row that is corrupt on its disk.
        if (readable.isEmpty())
            of(key).stream().filter(it -> it != write).forEach(it -> superseded.set(it.number));
        Row held = readable.orElse(Row.NONE);
        if (isExpiry) held = removedByExpiry(held, after);
        for (Sibling old : held.siblings()) {
            write.past.set(byDot.get(old.dot()).number);
            write.past.or(byDot.get(old.dot()).past);
        }
        for (ModelWrite other : of(key)) {
            if (other.value.isEmpty() && other.visibleAt.contains(coordinator))
                write.seenDeletes.set(other.number);
        }
    }

    /** No value goes before its time, unless it had lost to one that does expire. */
    private Row removedByExpiry(Row held, Row after) {
        expiries++;
        Row removed = held.filter(old -> !after.dots().covers(old.dot()));
        long now = cluster.wallMillis() + SKEW_MILLIS_MAX;
        for (Sibling value : removed.values()) {
            assertTrue(
                    removed.values().stream()
                            .anyMatch(it ->
                                    it.isExpiredAt(now)
                                            && (it.equals(value)
                                                    || (!keepsSiblings()
                                                            && it.stamp() >= value.stamp()))),
                    () -> value + " expires early, at " + now);
        }
        return removed;
    }

    @Override
    public void synced(RingMember node, Bytes redo) {
        RedoRowReader.of(
                redo,
                (key, row) -> {
                    for (Sibling sibling : row.siblings()) synced(node, byDot.get(sibling.dot()));
                    for (ModelWrite write : of(key)) {
                        if (write.isSentEarly && row.context().covers(write.dot.orElseThrow()))
                            synced(node, write);
                    }
                },
                // A write that was sent early may lose in its first merge, and be in no row.
                dot -> {
                    byDot.get(dot).isListed = true;
                    synced(node, byDot.get(dot));
                });
    }

    private void synced(RingMember node, ModelWrite write) {
        write.isSynced = true;
        write.unsyncedAt = write.unsyncedAt.filter(coordinator -> !coordinator.equals(node));
        superseded.or(write.past);
    }

    @Override
    public void crashed(RingMember node) {
        for (ModelWrite write : writes) {
            if (!write.unsyncedAt.equals(Optional.of(node))) continue;
            write.unsyncedAt = Optional.empty();
            write.syncedBy.remove(node);
            if (write.isSentEarly) hasLostEarlyWrite |= !write.isListed;
            else byDot.remove(write.dot.orElseThrow());
        }
        buffered.remove(node);
        clocks.remove(node);
    }

    @Override
    public void sent(RingMember from, RingMessage message) {
        switch (message) {
            case RingMessage.Merge it -> requireSyncedOrOverdue(it.row());
            case RingMessage.KeepHint it -> requireSyncedOrOverdue(it.row());
            case RingMessage.Fetched it -> requireSynced(from, it.page().seen());
            case RingMessage.Missing it -> requireSynced(from, it.page().seen());
            case RingMessage.FullSyncResponse it -> requireSynced(from, it.page().seen());
            case RingMessage.Compare it -> requireSynced(from, it.report().seen());
            case RingMessage.Compared it -> requireSynced(from, it.report().seen());
            default -> {}
        }
    }

    /** An unsynced write may leave only when it has waited for the disk in vain. */
    private void requireSyncedOrOverdue(Row row) {
        for (Sibling sibling : row.siblings()) {
            ModelWrite write = byDot.get(sibling.dot());
            assertTrue(
                    write != null
                            && (write.isSynced
                                    || cluster.time.millis() + 1 - write.dotAssignedMillis
                                            >= DISK_WAIT_MILLIS_MIN / fastestClock),
                    () -> sibling + " leaves unforced");
            assertEquals(write.value, sibling.value());
            write.isSentEarly |= !write.isSynced;
        }
    }

    /** Whether a delete with a later time may have removed a write that it had not seen. */
    private boolean isDeletedByTime(ModelWrite write) {
        return !keepsSiblings() && of(write.key).stream().anyMatch(it -> it.deletesByTime(write));
    }

    /** A replica that knows a delete keeps no concurrent value with an earlier time. */
    private void requireDeletesWinByTime(Bytes key, BitSet values, Predicate<ModelWrite> isKnown) {
        if (keepsSiblings() || hasLosses()) return;
        for (ModelWrite delete : of(key)) {
            if (superseded.get(delete.number) || !isKnown.test(delete)) continue;
            for (ModelWrite value : values.stream().mapToObj(writes::get).toList()) {
                assertFalse(
                        delete.deletesByTime(value) && !value.seenDeletes.get(delete.number),
                        () -> value + " outlives the later " + delete);
            }
        }
    }

    private static void requireSynced(RingMember from, DotSet told) {
        assertTrue(from.clock().seen().covers(told), () -> from + " tells an unforced clock");
    }

    @Override
    public void applied(RingMember node) {
        NodeClock clock = node.clock();
        cluster.time.trace(() -> node + " has " + clock + KEYS.stream().map(node::row).toList());
        if (hasDroppedItsRows(node, clock)) forget(node);
        hadOneCorruptCopy |= hasCorruption && cluster.ring.settings().copies() == 1;
        DotSet before = clocks.put(node, clock.seen());
        assertTrue(
                hasCorruption || before == null || clock.seen().covers(before), "a clock shrinks");
        DotSet newDots = before == null ? clock.listed() : clock.listed().without(before);
        node.rows()
                .changes(newDots)
                .forEach((dot, key) -> assertEquals(byDot.get(dot).key, key, "a wrong change"));
        for (ModelWrite write : writes) {
            // A write that was sent early may have reached no disk. Later contexts cover its gap.
            boolean isSettled = write.isSynced || (write.isSentEarly && write.unsyncedAt.isEmpty());
            if (!write.isClosed && isSettled && clock.closed().covers(write.dot.orElseThrow()))
                close(write);
        }
        for (Bytes key : KEYS) node.row(key).ifPresent(row -> checkRow(node, key, row, clock));
    }

    /** A node that an alteration has taken out of the ring may give up all that it has. */
    private boolean hasDroppedItsRows(RingMember node, NodeClock clock) {
        Optional<Ring> ring = node.rows().metadata().map(RingMetadata::ring);
        Optional<Integer> seat =
                ring.flatMap(its -> its.seatOf(node.id).stream().boxed().findAny());
        Integer before = seat.map(its -> seats.put(node, its)).orElse(null);
        if (ring.filter(Ring::isAltered).isEmpty()) return false;
        // One turn may drop a restored node's rows, and give the node its first seat.
        if (seat.isEmpty() || before == null) return clock.equals(NodeClock.NONE);
        return !before.equals(seat.get());
    }

    private void forget(RingMember former) {
        clocks.remove(former);
        buffered.remove(former);
        for (ModelWrite write : writes) write.visibleAt.remove(former);
    }

    /** From now on, only the disks of the replicas keep the writes of a leaver safe. */
    @Override
    public void left(RingMember leaver) {
        for (ModelWrite write : writes) {
            Integer losses = write.syncedBy.remove(leaver);
            if (losses == null || losses != leaver.losses || !write.isSynced) continue;
            List<? extends RingMember> heirs =
                    cluster.replicas().stream().filter(it -> hasSynced(it, write)).toList();
            assertTrue(!heirs.isEmpty() || hasLosses(), () -> leaver + " leaves with " + write);
            for (RingMember heir : heirs) if (heir.losses == 0) write.syncedBy.putIfAbsent(heir, 0);
        }
    }

    private void close(ModelWrite write) {
        assertTrue(
                hasLosses() || (write.isSentEarly && !write.isListed),
                () -> write + " is closed, and no disk was lost");
        write.isClosed = true;
        for (RingMember replica : cluster.replicas()) {
            DotSet held = replica.row(write.key).orElse(Row.NONE).dots();
            assertFalse(
                    write.isIn(held) && write.isSafe(),
                    () -> write + " is closed, and " + replica + " has it");
        }
    }

    private void checkRow(RingMember node, Bytes key, Row row, NodeClock clock) {
        assertTrue(clock.seen().with(clock.strays()).covers(row.dots()), "a stray is not noted");
        BitSet live = numbers(row.values());
        DotSet known = row.fill(clock.seen()).context();
        requireDeletesWinByTime(key, live, delete -> delete.isIn(known));
        BitSet excused =
                hasCorruption || !keepsSiblings() ? (BitSet) superseded.clone() : new BitSet();
        for (ModelWrite write : of(key)) {
            if (!write.isIn(known)) continue;
            write.visibleAt.add(node);
            excused.or(write.past);
            assertTrue(
                    hasCorruption || write.isClosed || !write.past.intersects(live),
                    () -> node + " knows " + write + " and has " + live);
        }
        for (ModelWrite write : of(key)) {
            if (write.value.isEmpty() || write.isClosed || !write.isIn(known)) continue;
            assertTrue(
                    live.get(write.number)
                            || excused.get(write.number)
                            || isDeletedByTime(write)
                            || hadOneCorruptCopy,
                    () -> node + " has dropped " + write);
        }
    }

    /** Whether a replica's store has ever shown a write's effect. It shows only what is synced. */
    boolean hasSynced(RingMember replica, ModelWrite write) {
        return write.visibleAt.contains(replica)
                || write.isIn(replica.clock().seen())
                || superseded.get(write.number);
    }

    /**
     * Values that reflect a write have nothing that it superseded, and have it or a reason not to.
     */
    void requireReflected(ModelWrite write, BitSet values, String promise) {
        boolean mayLack =
                write.value.isEmpty()
                        || superseded.get(write.number)
                        || isDeletedByTime(write)
                        || mayBeExpired(write)
                        || (!keepsSiblings()
                                && (!values.isEmpty()
                                        || of(write.key).stream().anyMatch(this::mayBeExpired)));
        assertTrue(
                !write.past.intersects(values) && (mayLack || values.get(write.number)),
                () -> promise + ": " + values + " after " + write);
    }

    /** All replicas have the same values, which reflect each write that an unharmed disk has. */
    void requireConverged() {
        for (Bytes key : KEYS) {
            List<BitSet> values = distinctValues(key);
            assertEquals(1, values.size(), () -> "the rows differ: " + values);
            requireDeletesWinByTime(key, values.getFirst(), _ -> true);
            for (ModelWrite write : of(key)) {
                if (write.isSynced && write.isSafe())
                    requireReflected(write, values.getFirst(), "in the end");
            }
        }
    }

    /** The values that the replicas have of a key, each set once. */
    List<BitSet> distinctValues(Bytes key) {
        return cluster.replicas().stream()
                .map(replica -> numbers(replica.rows().row(key).values()))
                .distinct()
                .toList();
    }
}
