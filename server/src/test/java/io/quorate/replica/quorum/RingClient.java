package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Seal;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.Session;
import io.quorate.core.dynamo.Session.Guarantee;

import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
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
            BooleanSupplier goesOn,
            long pauseMillisMax,
            List<NodeId> members,
            OptionalInt quorum) {}

    /** A context, and the writes that the client knows it to supersede. */
    private record Context(Bytes sealed, BitSet writes) {}

    private final RingView<?> cluster;
    private final Timeline time;
    private final CausalOracle oracle;
    private final Consumer<String> tally;
    private final int copies;
    private final Load load;
    private final Map<Bytes, Context> contexts = new TreeMap<>();
    private final BitSet written = new BitSet();
    private final BitSet read = new BitSet();
    private final BitSet gone = new BitSet();
    private Session session = Session.NONE;

    RingClient(RingView<?> cluster, CausalOracle oracle, Consumer<String> tally, Load load) {
        this.cluster = cluster;
        this.time = cluster.time;
        this.oracle = oracle;
        this.tally = tally;
        this.copies = cluster.ring.settings().copies();
        this.load = load;
    }

    void beginSession() {
        Set<Guarantee> guarantees = EnumSet.allOf(Guarantee.class);
        guarantees.removeIf(_ -> time.oneIn(3));
        session = new Session(Dots.NONE, Dots.NONE, guarantees);
        Stream.of(written, read, gone).forEach(BitSet::clear);
        goOn();
    }

    private boolean asks(Guarantee guarantee) {
        return session.guarantees().contains(guarantee);
    }

    private void goOn() {
        if (load.goesOn.getAsBoolean())
            time.within(time.oneIn(5) ? load.pauseMillisMax : 10, this::act);
    }

    private void act() {
        Bytes key = time.any(CausalOracle.KEYS);
        int quorum = load.quorum.orElseGet(this::anyQuorum);
        var terms =
                new Call.Terms(OptionalInt.of(quorum), time.oneIn(2) ? 0 : 300_000_000, session);
        if (time.oneIn(2)) write(key, terms);
        else read(key, terms);
    }

    private int anyQuorum() {
        return time.any(List.of(1, RingSettings.majority(copies), 1 + time.random.nextInt(copies)));
    }

    private void call(Call call, Consumer<Reply> judge) {
        cluster.node(time.any(load.members))
                .call(
                        call,
                        reply -> {
                            judge.accept(reply);
                            ended(reply);
                        });
    }

    private void ended(Reply reply) {
        if (reply instanceof Reply.Refused(Reply.Reason reason, String why)) {
            tally.accept(reason.name());
            assertNotEquals(Reply.Reason.INVALID, reason, why);
            assertTrue(
                    reason != Reply.Reason.FUTURE_FLOOR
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
        goOn();
    }

    private void write(Bytes key, Call.Terms terms) {
        boolean isBlind = !contexts.containsKey(key) || time.oneIn(6);
        Context context = isBlind ? new Context(Bytes.EMPTY, new BitSet()) : contexts.get(key);
        TrueWrite write =
                !isBlind && time.oneIn(3)
                        ? oracle.delete(key).orElseGet(() -> oracle.put(key))
                        : oracle.put(key);
        write.past.or(context.writes);
        write.dueMillis =
                time.millis()
                        + (terms.timeoutNanos() == 0 ? 1_000 : terms.timeoutNanos() / 1_000_000);
        if (asks(Guarantee.MONOTONIC_WRITES)) write.ordered.or(written);
        if (asks(Guarantee.WRITES_FOLLOW_READS)) write.ordered.or(read);
        var call =
                new Call.Write(
                        key,
                        write.value,
                        context.sealed,
                        time.any(List.of(Call.Counting.values())),
                        terms);
        call(
                call,
                reply -> {
                    switch ((Reply.OfWrite) reply) {
                        case Reply.Done done -> done(write, call, done);
                        case Reply.Unknown unknown ->
                                unknown.receipt().ifPresent(receipt -> remember(write, receipt));
                        case Reply.Refused _ -> {
                            assertTrue(write.dot.isEmpty(), () -> write + " is refused");
                            write.isRefused = true;
                        }
                    }
                });
    }

    private void done(TrueWrite write, Call.Write call, Reply.Done done) {
        Reply.Receipt receipt = done.receipt();
        int hints = call.counting() == Call.Counting.SLOPPY ? receipt.hints().size() : 0;
        write.copies = receipt.replicas().size();
        assertTrue(write.copies + hints >= call.terms().quorum().orElseThrow(), "fewer than W");
        for (NodeId id : receipt.replicas()) {
            RingMember replica = cluster.node(id);
            if (replica.losses > 0) continue;
            assertTrue(oracle.hasForced(replica, write), () -> id + " has not forced " + write);
            write.keepers.put(replica, 0);
        }
        written.set(write.number);
        session = done.session();
        remember(write, receipt);
    }

    private void remember(TrueWrite write, Reply.Receipt receipt) {
        assertEquals(write.dot, Optional.of(receipt.dot()));
        var covered = (BitSet) write.past.clone();
        covered.set(write.number);
        contexts.put(write.key, new Context(receipt.context(), covered));
    }

    private void read(Bytes key, Call.Terms terms) {
        Call.Repair repair = time.oneIn(4) ? Call.Repair.BACKGROUND : Call.Repair.CONFIRMED;
        var promise = new QuorumPromise(cluster, oracle, terms.quorum().orElseThrow(), repair);
        boolean isRange = time.oneIn(4);
        Call call =
                isRange
                        ? new Call.Range(key, Bytes.EMPTY, time.random.nextInt(4), repair, terms)
                        : new Call.Get(key, repair, terms);
        call(
                call,
                reply -> {
                    if (reply instanceof Reply.Found found)
                        judge(isRange ? keysOfPage(key, found) : List.of(key), found, promise);
                });
    }

    private static List<Bytes> keysOfPage(Bytes from, Reply.Found page) {
        return CausalOracle.KEYS.stream()
                .dropWhile(key -> !key.equals(from))
                .takeWhile(key -> !page.next().equals(Optional.of(key)))
                .toList();
    }

    private void judge(List<Bytes> keys, Reply.Found found, QuorumPromise promise) {
        var shown = new BitSet();
        for (Bytes key : keys) {
            Optional<Reply.Item> item =
                    found.items().stream().filter(each -> each.key().equals(key)).findAny();
            BitSet values = oracle.numbers(item.map(Reply.Item::values).orElse(List.of()));
            if (!oracle.hasRot) judgeSession(key, values);
            promise.judge(key, values, found.answered());
            item.ifPresent(each -> contexts.put(key, new Context(each.context(), history(each))));
            shown.or(values);
        }
        read.or(shown);
        shown.stream().forEach(number -> read.or(oracle.writes.get(number).ordered));
        session = found.session();
    }

    /** Where the last writer wins, a client also supersedes the losers that it was not shown. */
    private BitSet history(Reply.Item item) {
        BitSet history = oracle.numbers(item.values());
        oracle.numbers(item.values()).stream()
                .forEach(number -> history.or(oracle.writes.get(number).past));
        if (oracle.keepsSiblings()) return history;
        Dots covered = new Seal(cluster.ring).open(item.key(), item.context()).orElseThrow();
        for (TrueWrite write : oracle.of(item.key())) {
            if (write.isIn(covered)) history.set(write.number);
        }
        return history;
    }

    private void judgeSession(Bytes key, BitSet values) {
        for (TrueWrite write : oracle.of(key)) {
            if (write.isClosed) continue;
            if (asks(Guarantee.READ_YOUR_WRITES) && written.get(write.number)) {
                oracle.requireReflected(write, values, "read your writes");
            }
            if (asks(Guarantee.MONOTONIC_READS) && read.get(write.number)) {
                oracle.requireReflected(write, values, "monotonic reads, or the order of writes");
                if (oracle.keepsSiblings() && !values.get(write.number)) gone.set(write.number);
            }
        }
        assertTrue(oracle.hasLosses() || !gone.intersects(values), "a value returns to a session");
    }
}
