package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.Clock;
import io.quorate.core.dynamo.Message;
import io.quorate.core.store.BigEndian;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Knows every write and what its client had seen, and judges each store after each change: the
 * values of a row must be exactly the maxima of the writes that the replica claims to know.
 */
final class CausalOracle implements RingWatcher {

    static final List<Bytes> KEYS = Stream.of("a", "b", "c", "d", "e").map(Bytes::utf8).toList();

    private static final long DISK_WAIT_MILLIS_MIN = 100;

    final List<TrueWrite> writes = new ArrayList<>();

    /** The writes that a synced write supersedes. */
    final BitSet superseded = new BitSet();

    /** A corrupt replica forgets what its writes superseded, so stale siblings may show. */
    boolean hasRot;

    /** A replica that does not know of its loss gives stale answers. */
    boolean hasSilentLoss;

    /** A node has crashed with a write that it had sent early, and that no disk had yet. */
    boolean hasLostEarlyWrite;

    /** The longest time of a message in the network, if there is one. */
    long delayMillisMax = Long.MAX_VALUE;

    /** The highest rate of a node's clock; infinite if clocks jump. */
    double fastestClock = 1;

    /** The writes after a backup are lost. */
    boolean isRestored;

    private final RingView<?> cluster;
    private final Map<Bytes, List<TrueWrite>> byKey = new TreeMap<>();
    private final Map<Dot, TrueWrite> byDot = new TreeMap<>();
    private final Map<Bytes, TrueWrite> openDeletes = new TreeMap<>();
    private final Map<RingMember, Map<Bytes, Row>> drafts = new LinkedHashMap<>();
    private final Map<RingMember, Dots> clocks = new LinkedHashMap<>();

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

    List<TrueWrite> of(Bytes key) {
        return byKey.get(key);
    }

    TrueWrite put(Bytes key) {
        return add(key, Optional.of(Layout.number(writes.size())));
    }

    /** A delete has no value to be known by, so only one of a key may wait for its dot. */
    Optional<TrueWrite> delete(Bytes key) {
        if (openDeletes.containsKey(key) && !openDeletes.get(key).isRefused)
            return Optional.empty();
        openDeletes.put(key, add(key, Optional.empty()));
        return Optional.of(writes.getLast());
    }

    /** Takes the next write of an earlier cluster, which no node of this one is known to have. */
    TrueWrite inherit(TrueWrite earlier) {
        TrueWrite write = add(earlier.key, earlier.value);
        write.past.or(earlier.past);
        write.ordered.or(earlier.ordered);
        write.dot = earlier.dot;
        write.stamp = earlier.stamp;
        write.isForced = earlier.isForced;
        write.isClosed = earlier.isClosed;
        if (write.isForced) byDot.put(write.dot.orElseThrow(), write);
        return write;
    }

    private TrueWrite add(Bytes key, Optional<Bytes> value) {
        writes.add(new TrueWrite(writes.size(), key, value));
        of(key).add(writes.getLast());
        return writes.getLast();
    }

    /** The numbers of siblings, which must be synced writes. */
    BitSet numbers(List<Sibling> siblings) {
        var numbers = new BitSet();
        for (Sibling sibling : siblings) {
            TrueWrite write = byDot.get(sibling.dot());
            assertTrue(write != null && write.isForced, () -> sibling + " shows unforced");
            assertEquals(write.value, sibling.value());
            numbers.set(write.number);
        }
        return numbers;
    }

    @Override
    public void drafted(RingMember node, Bytes redo) {
        Map<Bytes, Row> draft = drafts.computeIfAbsent(node, _ -> new TreeMap<>());
        EntryRows.of(
                redo,
                (key, row) -> {
                    for (Sibling sibling : row.siblings()) {
                        if (!byDot.containsKey(sibling.dot())) name(node, key, sibling);
                        TrueWrite write = byDot.get(sibling.dot());
                        assertTrue(
                                write.key.equals(key) && write.value.equals(sibling.value()),
                                () -> "the dot of " + write + " is given again");
                    }
                    draft.put(key, row);
                });
    }

    private void name(RingMember coordinator, Bytes key, Sibling sibling) {
        TrueWrite write =
                sibling.isDelete()
                        ? openDeletes.remove(key)
                        : writes.get((int) BigEndian.getLong(sibling.value().orElseThrow(), 0));
        assertTrue(write.dot.isEmpty() && !write.isRefused, () -> write + " gets " + sibling.dot());
        write.dot = Optional.of(sibling.dot());
        write.stamp = sibling.stamp();
        write.draftedMillis = cluster.time.millis();
        write.unforcedAt = Optional.of(coordinator);
        assertTrue(
                write.draftedMillis - write.dueMillis <= delayMillisMax,
                () -> write + " gets its dot after its caller gave up");
        write.keepers.put(
                coordinator,
                coordinator.losses - (cluster.members.contains(coordinator.id) && !hasRot ? 0 : 1));
        byDot.put(sibling.dot(), write);
        if (keepsSiblings()) return;
        Row held =
                Optional.ofNullable(drafts.get(coordinator).get(key))
                        .or(() -> coordinator.row(key))
                        .orElseThrow();
        for (Sibling old : held.siblings()) {
            write.past.set(byDot.get(old.dot()).number);
            write.past.or(byDot.get(old.dot()).past);
        }
        for (TrueWrite other : of(key)) {
            if (other.value.isEmpty() && other.shownBy.contains(coordinator))
                write.seenDeletes.set(other.number);
        }
    }

    @Override
    public void forced(RingMember node, Bytes redo) {
        EntryRows.of(
                redo,
                (_, row) -> {
                    for (Sibling sibling : row.siblings()) {
                        TrueWrite write = byDot.get(sibling.dot());
                        write.isForced = true;
                        write.unforcedAt =
                                write.unforcedAt.filter(coordinator -> !coordinator.equals(node));
                        superseded.or(write.past);
                    }
                });
    }

    @Override
    public void crashed(RingMember node) {
        for (TrueWrite write : writes) {
            if (!write.unforcedAt.equals(Optional.of(node))) continue;
            write.unforcedAt = Optional.empty();
            write.keepers.remove(node);
            if (write.isSentEarly) hasLostEarlyWrite |= !write.isForced;
            else byDot.remove(write.dot.orElseThrow());
        }
        drafts.remove(node);
        clocks.remove(node);
    }

    @Override
    public void sent(RingMember from, Message message) {
        switch (message) {
            case Message.Merge it -> requireForcedOrOverdue(it.row());
            case Message.KeepHint it -> requireForcedOrOverdue(it.row());
            case Message.Fetched it -> requireForced(from, it.page().seen());
            case Message.Missing it -> requireForced(from, it.page().seen());
            case Message.Walked it -> requireForced(from, it.page().seen());
            case Message.Compare it -> requireForced(from, it.report().seen());
            case Message.Compared it -> requireForced(from, it.report().seen());
            default -> {}
        }
    }

    /** An unsynced write may leave only when it has waited for the disk in vain. */
    private void requireForcedOrOverdue(Row row) {
        for (Sibling sibling : row.siblings()) {
            TrueWrite write = byDot.get(sibling.dot());
            assertTrue(
                    write != null
                            && (write.isForced
                                    || cluster.time.millis() + 1 - write.draftedMillis
                                            >= DISK_WAIT_MILLIS_MIN / fastestClock),
                    () -> sibling + " leaves unforced");
            assertEquals(write.value, sibling.value());
            write.isSentEarly |= !write.isForced;
        }
    }

    /** Whether a delete with a later time may have removed a write that it had not seen. */
    private boolean isDeletedByTime(TrueWrite write) {
        return !keepsSiblings() && of(write.key).stream().anyMatch(it -> it.deletesByTime(write));
    }

    /**
     * Once the replicas agree, no value is left that a concurrent delete with a later time beats.
     */
    private void requireDeletesWinByTime(Bytes key, BitSet values) {
        if (keepsSiblings() || hasLosses()) return;
        for (TrueWrite delete : of(key)) {
            if (superseded.get(delete.number)) continue;
            for (TrueWrite value : values.stream().mapToObj(writes::get).toList()) {
                assertFalse(
                        delete.deletesByTime(value) && !value.seenDeletes.get(delete.number),
                        () -> value + " outlives the later " + delete);
            }
        }
    }

    private static void requireForced(RingMember from, Dots told) {
        assertTrue(from.clock().seen().covers(told), () -> from + " tells an unforced clock");
    }

    @Override
    public void applied(RingMember node) {
        Clock clock = node.clock();
        cluster.time.trace(() -> node + " has " + clock + KEYS.stream().map(node::row).toList());
        Dots before = clocks.put(node, clock.seen());
        assertTrue(hasRot || before == null || clock.seen().covers(before), "a clock shrinks");
        Dots news = before == null ? clock.listed() : clock.listed().without(before);
        node.rows()
                .changes(news)
                .forEach((dot, key) -> assertEquals(byDot.get(dot).key, key, "a wrong change"));
        for (TrueWrite write : writes) {
            if (!write.isClosed && write.isIn(clock.closed())) close(write);
        }
        for (Bytes key : KEYS) node.row(key).ifPresent(row -> judge(node, key, row, clock));
    }

    private void close(TrueWrite write) {
        assertTrue(hasLosses(), () -> write + " is closed, and no disk was lost");
        write.isClosed = true;
        for (RingMember replica : cluster.replicas()) {
            Dots held = replica.row(write.key).orElse(Row.NONE).dots();
            assertFalse(
                    write.isIn(held) && write.isSafe(),
                    () -> write + " is closed, and " + replica + " has it");
        }
    }

    private void judge(RingMember node, Bytes key, Row row, Clock clock) {
        assertTrue(clock.seen().with(clock.strays()).covers(row.dots()), "a stray is not noted");
        BitSet live = numbers(row.values());
        Dots known = row.fill(clock.seen()).context();
        BitSet excused = hasRot || !keepsSiblings() ? (BitSet) superseded.clone() : new BitSet();
        for (TrueWrite write : of(key)) {
            if (!write.isIn(known)) continue;
            write.shownBy.add(node);
            excused.or(write.past);
            assertTrue(
                    hasRot || write.isClosed || !write.past.intersects(live),
                    () -> node + " knows " + write + " and has " + live);
        }
        for (TrueWrite write : of(key)) {
            if (write.value.isEmpty() || write.isClosed || !write.isIn(known)) continue;
            assertTrue(
                    live.get(write.number) || excused.get(write.number) || isDeletedByTime(write),
                    () -> node + " has dropped " + write);
        }
    }

    /** Whether a replica's store has ever shown a write's effect. It shows only what is synced. */
    boolean hasForced(RingMember replica, TrueWrite write) {
        return write.shownBy.contains(replica)
                || write.isIn(replica.clock().seen())
                || superseded.get(write.number);
    }

    /**
     * Values that reflect a write have nothing that it superseded, and have it or a reason not to.
     */
    void requireReflected(TrueWrite write, BitSet values, String promise) {
        boolean mayLack =
                write.value.isEmpty()
                        || superseded.get(write.number)
                        || isDeletedByTime(write)
                        || (!keepsSiblings() && !values.isEmpty());
        assertTrue(
                !write.past.intersects(values) && (mayLack || values.get(write.number)),
                () -> promise + ": " + values + " after " + write);
    }

    /** All replicas have the same values, which reflect each write that an unharmed disk has. */
    void requireConverged() {
        for (Bytes key : KEYS) {
            List<BitSet> values = distinctValues(key);
            assertEquals(1, values.size(), () -> "the rows differ: " + values);
            requireDeletesWinByTime(key, values.getFirst());
            for (TrueWrite write : of(key)) {
                if (write.isForced && write.isSafe())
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
