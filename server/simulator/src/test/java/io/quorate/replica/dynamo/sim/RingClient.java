package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.ContextSigner;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingSession.Guarantee;
import io.quorate.core.dynamo.api.RingValues;

import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One session that makes random calls at random members, and checks every reply. */
final class RingClient {

    /**
     * What a client does.
     *
     * @param pauseMillisMax of the long pause after one call of five
     * @param members at which it calls
     * @param quorum of all its calls; if empty, each has its own
     */
    record Load(
            BooleanSupplier continues,
            long pauseMillisMax,
            List<NodeId> members,
            OptionalInt quorum) {}

    /** A context, and the writes that the client knows it to supersede. */
    private record Context(Bytes signed, BitSet writes) {}

    static final int TTL_MILLIS_MAX = 2_000;

    private final RingView<?> cluster;
    private final Timeline time;
    private final CausalOracle oracle;
    private final Consumer<String> tally;

    private final Load load;
    private final Map<Bytes, Context> contexts = new TreeMap<>();
    private final BitSet written = new BitSet();
    private final BitSet read = new BitSet();
    private final BitSet gone = new BitSet();
    private RingSession session = RingSession.NONE;

    /** The time of the member during the last call, or before it. */
    private long earliestMillis;

    RingClient(RingView<?> cluster, CausalOracle oracle, Consumer<String> tally, Load load) {
        this.cluster = cluster;
        this.time = cluster.time;
        this.oracle = oracle;
        this.tally = tally;

        this.load = load;
    }

    void beginSession() {
        Set<Guarantee> guarantees = EnumSet.allOf(Guarantee.class);
        guarantees.removeIf(_ -> time.oneIn(3));
        session = new RingSession(DotSet.NONE, DotSet.NONE, guarantees);
        Stream.of(written, read, gone).forEach(BitSet::clear);
        scheduleNext();
    }

    private boolean asks(Guarantee guarantee) {
        return session.guarantees().contains(guarantee);
    }

    private void scheduleNext() {
        if (load.continues.getAsBoolean())
            time.within(time.oneIn(5) ? load.pauseMillisMax : 10, this::act);
    }

    private void act() {
        // A placed ring that has lost its last holder has no host until the planner names one.
        if (load.members.isEmpty()) {
            scheduleNext();
            return;
        }
        Bytes key = time.any(CausalOracle.KEYS);
        int quorum = load.quorum.orElseGet(this::anyQuorum);
        var options =
                RingValues.options(
                        cluster.hasAllFeatures && !time.oneIn(3)
                                ? OptionalInt.empty()
                                : OptionalInt.of(quorum),
                        time.oneIn(2) ? 0 : 300_000_000,
                        session);
        if (time.oneIn(2)) write(key, options);
        else read(key, options);
    }

    private int anyQuorum() {
        int copies = cluster.ring.settings().copies();
        return time.any(List.of(1, RingSettings.majority(copies), 1 + time.random.nextInt(copies)));
    }

    private void call(RingRequest call, Consumer<RingReply> check) {
        RingMember member = cluster.node(time.any(load.members));
        var times = new LongSummaryStatistics();
        member.call(
                call,
                () -> times.accept(member.correctedMillis()),
                reply -> {
                    earliestMillis = times.getMin();
                    oracle.readerMillis = times.getMax();
                    check.accept(reply);
                    oracle.readerMillis = 0;
                    ended(reply);
                });
    }

    private void ended(RingReply reply) {
        if (reply instanceof RingReply.Refused(RingReply.Reason reason, String why)) {
            tally.accept(reason.name());
            if (!cluster.ring.isAltered() || !why.contains(" must be 1 to "))
                assertNotEquals(RingReply.Reason.INVALID, reason, why);
            assertTrue(
                    reason != RingReply.Reason.FUTURE_FLOOR
                            || oracle.hasLosses()
                            || oracle.hasLostEarlyWrite,
                    why);
            if (time.oneIn(6)) {
                beginSession();
                return;
            }
        } else {
            tally.accept(reply.getClass().getSimpleName());
        }
        scheduleNext();
    }

    private void write(Bytes key, RingRequest.Options options) {
        boolean isBlind = !contexts.containsKey(key) || time.oneIn(6);
        Context context = isBlind ? new Context(Bytes.EMPTY, new BitSet()) : contexts.get(key);
        ModelWrite write =
                !isBlind && !oracle.hasTtls(key) && time.oneIn(3)
                        ? oracle.delete(key).orElseGet(() -> oracle.put(key))
                        : oracle.put(key);
        write.past.or(context.writes);
        write.dueMillis =
                time.millis()
                        + (options.timeoutNanos() == 0
                                ? 1_000
                                : options.timeoutNanos() / 1_000_000);
        if (asks(Guarantee.MONOTONIC_WRITES)) write.ordered.or(written);
        if (asks(Guarantee.WRITES_FOLLOW_READS)) write.ordered.or(read);
        var call =
                new RingRequest.Write(
                        key,
                        oracle.hasTtls(key) && !time.oneIn(4)
                                ? new Mutation.Put(
                                        write.value.orElseThrow(),
                                        1 + time.random.nextInt(TTL_MILLIS_MAX))
                                : Mutation.of(write.value),
                        context.signed,
                        time.any(List.of(RingRequest.QuorumMode.values())),
                        options,
                        OptionalInt.empty());
        call(
                call,
                reply -> {
                    switch ((RingReply.WriteReply) reply) {
                        case RingReply.Done done -> done(write, call, done);
                        case RingReply.Unknown unknown ->
                                unknown.receipt().ifPresent(receipt -> remember(write, receipt));
                        case RingReply.Refused _ -> {
                            assertTrue(write.dot.isEmpty(), () -> write + " is refused");
                            write.isRefused = true;
                        }
                    }
                });
    }

    private void done(ModelWrite write, RingRequest.Write call, RingReply.Done done) {
        RingReply.Receipt receipt = done.receipt();
        int hints = call.quorumMode() == RingRequest.QuorumMode.SLOPPY ? receipt.hints().size() : 0;
        write.copies = receipt.replicas().size();
        assertTrue(write.copies + hints >= call.options().quorum().orElse(1), "fewer than W");
        write.hasDefaultQuorum = call.options().quorum().isEmpty() && hints == 0;
        for (NodeId id : receipt.replicas()) {
            RingMember replica = cluster.node(id);
            if (replica.losses > 0) continue;
            assertTrue(oracle.hasSynced(replica, write), () -> id + " has not forced " + write);
            write.syncedBy.put(replica, 0);
        }
        written.set(write.number);
        session = done.session();
        remember(write, receipt);
    }

    private void remember(ModelWrite write, RingReply.Receipt receipt) {
        assertEquals(write.dot, Optional.of(receipt.dot()));
        var covered = (BitSet) write.past.clone();
        covered.set(write.number);
        contexts.put(write.key, new Context(receipt.context(), covered));
    }

    private void read(Bytes key, RingRequest.Options options) {
        RingRequest.RepairMode repair =
                time.oneIn(4)
                        ? RingRequest.RepairMode.BACKGROUND
                        : RingRequest.RepairMode.CONFIRMED;
        var promise = new QuorumOverlapCheck(cluster, oracle, options.quorum(), repair);
        boolean isRange = time.oneIn(4);
        RingRequest call =
                isRange
                        ? new RingRequest.Range(
                                key, Bytes.EMPTY, time.random.nextInt(4), repair, options)
                        : new RingRequest.Get(key, repair, options);
        call(
                call,
                reply -> {
                    if (reply instanceof RingReply.Found found)
                        check(isRange ? keysOfPage(key, found) : List.of(key), found, promise);
                });
    }

    private static List<Bytes> keysOfPage(Bytes from, RingReply.Found page) {
        return CausalOracle.KEYS.stream()
                .dropWhile(key -> !key.equals(from))
                .takeWhile(key -> !page.next().equals(Optional.of(key)))
                .toList();
    }

    private void check(List<Bytes> keys, RingReply.Found found, QuorumOverlapCheck promise) {
        var shown = new BitSet();
        for (Bytes key : keys) {
            Optional<RingReply.Item> item =
                    found.items().stream().filter(each -> each.key().equals(key)).findAny();
            BitSet values = oracle.numbers(item.map(RingReply.Item::values).orElse(List.of()));
            for (Sibling value : item.map(RingReply.Item::values).orElse(List.of()))
                assertFalse(value.isExpiredAt(earliestMillis), () -> "a read shows " + value);
            if (!oracle.hasCorruption) checkSession(key, values);
            promise.check(key, values, found.responders());
            item.ifPresent(each -> contexts.put(key, new Context(each.context(), history(each))));
            shown.or(values);
        }
        read.or(shown);
        shown.stream().forEach(number -> read.or(oracle.writes.get(number).ordered));
        session = found.session();
    }

    /** A client also supersedes what it was not shown: expired values, and those that have lost. */
    private BitSet history(RingReply.Item item) {
        BitSet history = oracle.numbers(item.values());
        oracle.numbers(item.values()).stream()
                .forEach(number -> history.or(oracle.writes.get(number).past));
        if (oracle.keepsSiblings() && !oracle.hasTtls(item.key())) return history;
        DotSet covered =
                new ContextSigner(cluster.ring).verify(item.key(), item.context()).orElseThrow();
        for (ModelWrite write : oracle.of(item.key())) {
            if (write.isIn(covered)) history.set(write.number);
        }
        return history;
    }

    private void checkSession(Bytes key, BitSet values) {
        for (ModelWrite write : oracle.of(key)) {
            if (write.isClosed) continue;
            if (asks(Guarantee.READ_YOUR_WRITES) && written.get(write.number)) {
                oracle.requireReflected(write, values, "read your writes");
            }
            if (asks(Guarantee.MONOTONIC_READS) && read.get(write.number)) {
                oracle.requireReflected(write, values, "monotonic reads, or the order of writes");
                if (oracle.keepsSiblings() && write.expiresMillis == 0 && !values.get(write.number))
                    gone.set(write.number);
            }
        }
        assertTrue(oracle.hasLosses() || !gone.intersects(values), "a value returns to a session");
    }
}
