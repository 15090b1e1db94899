package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.RecoveredState;
import io.quorate.replica.Scheduler;
import io.quorate.replica.dynamo.RedoFragments;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The clients, the oracle and the checks of this package, for a ring that the simulator of whole
 * clusters runs.
 */
public final class CheckedRing extends RingView<RingMember> {

    /** Its entries fit the smallest batch of that simulator's journals. */
    private static final int PAGE_BYTES_MAX = 2_000;

    /** A run writes too little to reach the usual one. */
    private static final int FLUSH_BYTES_MAX = 30_000;

    private static final int CLIENTS = 3;
    private static final long PAUSE_MILLIS_MAX = 500;

    /** The oracle looks at all writes after each change of a store. */
    private static final int WRITES_MAX = 200;

    /** Short, because many requests find group 1 without a leader. */
    private static final long ALTERATION_PAUSE_MILLIS_MAX = 5_000;

    /** A healed cluster may still have lossy and slow links, and clocks at half speed. */
    private static final long HEALED_MILLIS_MAX = 60_000;

    /** What one process has given to the journal, and the oracle does not know to be durable. */
    private static final class Unsynced {
        private final Queue<Effect.Persist> persists = new ArrayDeque<>();
        private final RedoFragments submitted = new RedoFragments();
        private final RedoFragments synced = new RedoFragments();
    }

    /** The first members of a restored cluster, and the first seat that is none of theirs. */
    private List<NodeId> restored = List.of();

    private int laterSeat;
    private int writesMax = WRITES_MAX;
    private final CausalOracle oracle = new CausalOracle(this);
    private final Map<RingMember, Unsynced> unsynced = new LinkedHashMap<>();

    private Optional<RingFeatures> features = Optional.empty();

    /** The oracle, unless the ring holds a data type. */
    private final RingObserver observer;

    /** The settings of the last alteration that the directory took, or else the first ones. */
    private RingSettings wanted;

    public CheckedRing(
            Scheduler scheduler, SplittableRandom random, Ring ring, double fastestClock) {
        var time = new Timeline(scheduler, random, Long.MAX_VALUE);
        RingLimits usual = RingLimits.defaults();
        var small =
                new RingLimits(
                        usual.pageRows(),
                        PAGE_BYTES_MAX,
                        usual.gapsMax(),
                        usual.changesBytesMax(),
                        usual.hintBytesMax(),
                        FLUSH_BYTES_MAX);
        super(time, RingSimulation.limits(time, small));
        this.ring = ring;
        oracle.fastestClock = fastestClock;
        observer = hasDataType() ? new RingObserver() {} : oracle;
        wanted = ring.settings();
    }

    /** Turns on times to live, data types and wrong clocks. The ring must know its members. */
    public void enableFeatures() {
        features = Optional.of(new RingFeatures(this, oracle, _ -> {}));
        features.get().setClocks();
    }

    public boolean hasFeatures() {
        return hasAllFeatures;
    }

    /** Runs {@code alter} at random times. */
    public void startAlterations(BooleanSupplier goesOn, Runnable alter) {
        features.orElseThrow().scheduleAlterations(ALTERATION_PAUSE_MILLIS_MAX, goesOn, alter);
    }

    /** Any settings with R + W > N, on any voters. */
    public Ring.Target anyTarget() {
        return features.orElseThrow().anyTarget();
    }

    /** How many deletes of expired values there were. */
    public int expiries() {
        return oracle.expiries;
    }

    /** Adds the next node, from n1 on. */
    public void add(RingMember node) {
        nodes.add(node);
    }

    public Ring ring() {
        return ring;
    }

    public RingLimits limits() {
        return limits;
    }

    /** The writes whose effect is in a node's store, by their numbers. */
    public BitSet writesIn(RingMember node) {
        var known = new BitSet();
        DotSet seen = node.clock().seen();
        for (ModelWrite write : oracle.writes) {
            known.set(
                    write.number,
                    write.isIn(node.row(write.key).orElseThrow().fill(seen).context()));
        }
        return known;
    }

    /**
     * Begins with the writes of an earlier ring. Each first member has those of the backup, so
     * every read must reflect them. The others are lost.
     */
    public void restore(CheckedRing old, BitSet saved) {
        oracle.isRestored = true;
        restored = List.copyOf(members);
        // This run's time begins at 0 again, but wall clocks go on, and a restore takes a minute.
        long endMillis = old.nodes.stream().mapToLong(RingMember::wallMillis).max().orElseThrow();
        nodes.forEach(node -> node.wallAheadMillis += endMillis + 60_000 - node.wallMillis());
        laterSeat = ring.seats().size() + ring.settings().copies();
        writesMax += old.oracle.writes.size();
        for (ModelWrite earlier : old.oracle.writes) {
            ModelWrite write = oracle.inherit(earlier);
            if (!saved.get(write.number) || write.isClosed) continue;
            oracle.superseded.or(write.past);
            write.copies = ring.settings().copies();
            members.forEach(id -> write.syncedBy.put(node(id), 0));
        }
    }

    /** The directory has this ring now. What only a removed voter holds may be given up. */
    public void update(Ring next, Collection<NodeId> voters) {
        List<NodeId> leavers = ring.at(Ring.Stage.LEAVING);
        setRing(next);
        next.target().ifPresent(target -> wanted = target.settings());
        members.stream().filter(id -> !voters.contains(id)).forEach(id -> node(id).losses++);
        members.clear();
        members.addAll(voters);
        for (NodeId leaver : leavers) {
            if (hasAllFeatures && members.contains(leaver) && !next.holders().contains(leaver))
                observer.left(node(leaver));
        }
    }

    /**
     * Starts clients that call any voter.
     *
     * @param tally learns the kind of each reply
     */
    public void startClients(BooleanSupplier goesOn, Consumer<String> tally) {
        var load =
                new RingClient.Load(
                        () -> goesOn.getAsBoolean() && oracle.writes.size() < writesMax,
                        PAUSE_MILLIS_MAX,
                        members,
                        OptionalInt.empty());
        features.ifPresent(its -> its.startClients(load));
        for (int i = 0; i < CLIENTS && features.isEmpty(); i++)
            new RingClient(this, oracle, tally, load).beginSession();
    }

    /** Starts a client of some nodes, and says whether it has both written and read a quorum. */
    public BooleanSupplier probe(List<NodeId> at, int quorum, BooleanSupplier goesOn) {
        Set<String> missing = new TreeSet<>(List.of("Done", "Found"));
        var load =
                new RingClient.Load(
                        () -> goesOn.getAsBoolean() && !missing.isEmpty(),
                        PAUSE_MILLIS_MAX,
                        at,
                        OptionalInt.of(quorum));
        new RingClient(this, oracle, missing::remove, load).beginSession();
        return missing::isEmpty;
    }

    /** A node gives records to its journal. */
    public void submitted(RingMember node, Effect.Persist persist) {
        Unsynced its = unsynced.get(node);
        its.persists.add(persist);
        RingProcess.redo(persist, its.submitted).ifPresent(redo -> observer.submitted(node, redo));
    }

    /** Its records up to a ticket are durable. */
    public void synced(RingMember node, long ticket) {
        syncWhile(node, persist -> persist.ticket() <= ticket);
    }

    private void syncWhile(RingMember node, Predicate<Effect.Persist> isDurable) {
        Unsynced its = unsynced.computeIfAbsent(node, _ -> new Unsynced());
        while (!its.persists.isEmpty() && isDurable.test(its.persists.element())) {
            RingProcess.redo(its.persists.remove(), its.synced)
                    .ifPresent(redo -> observer.synced(node, redo));
        }
    }

    /** A process begins. Only now it shows which unsynced records the last one has left. */
    public void recovered(RingMember node, RecoveredState found) {
        long last =
                Stream.concat(
                                found.skipped().lastOfTerms().stream(),
                                found.tail().stream().map(Entry::id))
                        .mapToLong(LogId::index)
                        .reduce(found.base().index(), Math::max);
        syncWhile(node, persist -> index(persist) <= last);
        unsynced.put(node, new Unsynced());
        observer.crashed(node);
        if (found.hole().isPresent()) node.lostData();
    }

    private static long index(Effect.Persist persist) {
        for (JournalRecord record : persist.records()) {
            if (record instanceof JournalRecord.Written(List<Entry> entries))
                return entries.getFirst().index();
        }
        throw new AssertionError("a ring writes no entry: " + persist);
    }

    /** A turn has changed a node's store. */
    public void applied(RingMember node) {
        observer.applied(node);
        if (restored.contains(node.id) && !node.hasLostData) requireNoWait(node);
        QuorumOverlapCheck.requireOfEveryRead(this, oracle);
        if (node.serves() && nodes.stream().noneMatch(each -> each.hasLostData))
            requireComplete(node);
    }

    /** A backup takes a node's store. Only a node that has missed a new ring may lag far. */
    public void saved(RingMember node) {
        if (node.status().ring().equals(ring) && nodes.stream().noneMatch(each -> each.hasLostData))
            requireComplete(node);
    }

    /** The first replicas of a restored ring have the whole backup, and so wait for nobody. */
    private void requireNoWait(RingMember node) {
        RingMetadata metadata = node.rows().metadata().orElseThrow();
        int seat = metadata.ring().seatOf(node.id).orElse(laterSeat);
        assertTrue(
                seat >= laterSeat
                        || metadata.dataState().equals(new RingMetadata.DataState.Joined(seat)),
                () -> node + " was restored, and waits");
    }

    /** No order of removals loses a write that all replicas had, if the disks keep it. */
    private void requireComplete(RingMember replica) {
        // While an alteration lowers N, a leaver may still be the only one with a write.
        int all = copiesMax();
        for (ModelWrite write : oracle.writes) {
            assertTrue(
                    write.copies < all || oracle.hasSynced(replica, write),
                    () -> replica + " serves without " + write);
        }
    }

    public void sent(RingMember from, RingMessage message) {
        observer.sent(from, message);
    }

    /** Whether the ring is on its voters, and all replicas serve and have the same writes. */
    public boolean hasSettled() {
        return ring.matchesVoters(members)
                && replicas().stream().allMatch(RingMember::serves)
                && replicas().stream().allMatch(replica -> hasAllSafeWrites(replica.clock().seen()))
                && CausalOracle.KEYS.stream().allMatch(this::isAlikeOnAllReplicas);
    }

    private boolean isAlikeOnAllReplicas(Bytes key) {
        if (!hasDataType()) return oracle.distinctValues(key).size() == 1;
        return replicas().stream().map(it -> it.rows().row(key).values()).distinct().count() == 1;
    }

    /** Whether a settled ring with all features has deleted all that expires, and cleaned up. */
    public boolean hasCleanedUp() {
        RingFeatures its = features.orElseThrow();
        long lastExpiry = wallMillis() + RingClient.TTL_MILLIS_MAX + CausalOracle.SKEW_MILLIS_MAX;
        return replicas().stream().allMatch(replica -> replica.leftovers().isEmpty())
                && members.stream().map(this::node).allMatch(CheckedRing::hasNoHints)
                && its.replicasWithValuesExpiredAt(lastExpiry).isEmpty()
                && its.outsidersWithRows().isEmpty();
    }

    private static boolean hasNoHints(RingMember member) {
        return member.replica().isPresent() && member.status().hintBytes() == 0;
    }

    /** The operator sets a clock that is behind, if too few members are left to outvote it. */
    public void setLateClock() {
        if (members.size() > 2) return;
        for (RingMember node : nodes)
            node.wallAheadMillis = Math.max(node.wallAheadMillis, -CausalOracle.SKEW_MILLIS_MAX);
    }

    /** The ring has the settings that were asked for last, compacts its counters, and repairs. */
    public void requireAlteredAndRepaired() {
        assertEquals(wanted, ring.settings());
        features.orElseThrow().requireCompactAndRepaired();
    }

    /** Repeats the call until it succeeds, because even healed links may lose messages. */
    @Override
    void callHealed(RingMember member, RingRequest call, Consumer<RingReply> then) {
        member.call(
                call,
                reply -> {
                    if (isSuccess(reply)) then.accept(reply);
                    else time.within(PAUSE_MILLIS_MAX, () -> callHealed(member, call, then));
                });
    }

    private static boolean isSuccess(RingReply reply) {
        return switch (reply) {
            case RingReply.Done _, RingReply.Found _ -> true;
            case RingReply.Compared it -> it.behind().isEmpty() && it.silent().isEmpty();
            case RingReply.Refused _, RingReply.Unknown _ -> false;
        };
    }

    @Override
    void await(long millis, BooleanSupplier goal) {
        time.runUntil(HEALED_MILLIS_MAX, goal);
    }

    private boolean hasAllSafeWrites(DotSet seen) {
        return oracle.writes.stream()
                .allMatch(write -> !write.isSynced || !write.isSafe() || write.isIn(seen));
    }

    /** The settled replicas have lost no write, and none has reported a loss that it had not. */
    public void requireConverged() {
        features.ifPresentOrElse(RingFeatures::requireConverged, oracle::requireConverged);
        for (RingMember replica : replicas()) {
            assertTrue(
                    replica.losses > 0 || replica.count(RingStatus.Count.LOSSES) == 0,
                    "a false alarm");
        }
    }
}
