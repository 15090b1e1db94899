package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.ContextSigner;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.verify.Verdict;
import io.quorate.verify.causal.Access;
import io.quorate.verify.causal.DataTypeCheck;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Clients of a ring of counters or of sets. The public {@link DataTypeCheck} judges their history.
 * For it, the keyspace's quorums count as two of three copies, and R = W = 1 as one.
 */
final class DataTypeClients {

    private static final int CLIENTS = 3;
    private static final int COPIES = 3;
    private static final List<String> ELEMENTS = List.of("x", "y", "z");

    /** How long replicas at rest get to close the gaps in their version vectors. */
    private static final long GAP_MILLIS = 20_000;

    /** A write that is done, with what it has observed. */
    private record Done(Access access, Dot dot, DotSet context) {}

    /**
     * An increment that is done.
     *
     * @param seenBefore its replica's version vector when it was sent
     * @param retired the write ids that nobody issues any more
     */
    private record Increment(RingMember replica, DotSet seenBefore, DotSet retired) {

        boolean foundGapsClosed() {
            return seenBefore.covers(retired);
        }

        boolean areGapsClosed() {
            return replica.clock().seen().covers(retired);
        }
    }

    private final RingView<?> cluster;
    private final Timeline time;
    private final CausalOracle faults;
    private final Consumer<String> tally;
    private final boolean isCounter;
    private final List<Access> history = new ArrayList<>();

    /** The length of the history after the last read that ended before any loss of data. */
    private int lengthBeforeLosses;

    private final List<Done> done = new ArrayList<>();
    private final Map<Bytes, Integer> increments = new TreeMap<>();

    /**
     * @param faults only says which faults there were
     */
    DataTypeClients(RingView<?> cluster, CausalOracle faults, Consumer<String> tally) {
        this.cluster = cluster;
        this.time = cluster.time;
        this.faults = faults;
        this.tally = tally;
        isCounter = cluster.ring.settings().conflict() == RingSettings.Conflict.COUNTER;
    }

    void start(RingClient.Load load) {
        for (int i = 0; i < CLIENTS; i++) scheduleNext(load);
    }

    private void scheduleNext(RingClient.Load load) {
        if (load.continues().getAsBoolean())
            time.within(
                    time.oneIn(5) ? load.pauseMillisMax() : 10,
                    () -> act(() -> scheduleNext(load)));
    }

    private void act(Runnable then) {
        Bytes key = time.any(CausalOracle.KEYS);
        RingMember member = cluster.node(time.any(cluster.members));
        int replicas = time.oneIn(2) ? 1 : 2;
        String element = time.any(ELEMENTS);
        if (time.oneIn(3) || increments.getOrDefault(key, 0) == DataTypeCheck.AMOUNTS) {
            read(member::call, key, replicas, then);
        } else if (time.oneIn(30)) {
            write(member, key, new Mutation.Delete(), "", replicas, then);
        } else if (isCounter) {
            long amount = DataTypeCheck.amount(increments.merge(key, 1, Integer::sum) - 1);
            write(
                    member,
                    key,
                    new Mutation.Increment(amount),
                    Long.toString(amount),
                    replicas,
                    then);
        } else {
            write(
                    member,
                    key,
                    time.oneIn(2)
                            ? new Mutation.Add(Bytes.utf8(element), 0)
                            : new Mutation.Remove(Bytes.utf8(element)),
                    element,
                    replicas,
                    then);
        }
    }

    private static RingRequest.Options options(int replicas) {
        return RingValues.options(
                replicas == 2 ? OptionalInt.empty() : OptionalInt.of(1), 0, RingSession.NONE);
    }

    private void read(
            BiConsumer<RingRequest, Consumer<RingReply>> member,
            Bytes key,
            int replicas,
            Runnable then) {
        long begun = time.nanos();
        member.accept(
                new RingRequest.Get(key, RingRequest.RepairMode.BACKGROUND, options(replicas)),
                reply -> {
                    if (reply instanceof RingReply.Found found) {
                        List<String> shown =
                                found.items().getFirst().values().stream()
                                        .map(it ->
                                                new String(
                                                        it.value().orElseThrow().toArray(),
                                                        StandardCharsets.UTF_8))
                                        .toList();
                        history.add(
                                new Access(
                                        Access.Kind.GET,
                                        key.toString(),
                                        0,
                                        replicas,
                                        begun,
                                        time.nanos(),
                                        "",
                                        shown));
                        if (!faults.hasLosses()) lengthBeforeLosses = history.size();
                    }
                    then.run();
                });
    }

    private void write(
            RingMember member,
            Bytes key,
            Mutation mutation,
            String value,
            int replicas,
            Runnable then) {
        long begun = time.nanos();
        member.call(
                request(key, mutation, replicas),
                reply -> {
                    var access =
                            new Access(
                                    mutation.isDelete() ? Access.Kind.DELETE : Access.Kind.PUT,
                                    key.toString(),
                                    0,
                                    reply instanceof RingReply.Done ? replicas : 0,
                                    begun,
                                    time.nanos(),
                                    value,
                                    List.of());
                    if (!(reply instanceof RingReply.Refused)) history.add(access);
                    if (reply instanceof RingReply.Done(RingReply.Receipt receipt, _, _)) {
                        tally.accept(mutation.getClass().getSimpleName());
                        done.add(
                                new Done(
                                        access,
                                        receipt.dot(),
                                        new ContextSigner(cluster.ring)
                                                .verify(key, receipt.context())
                                                .orElseThrow()));
                    }
                    then.run();
                });
    }

    private static RingRequest request(Bytes key, Mutation mutation, int replicas) {
        return new RingRequest.Write(
                key,
                mutation,
                Bytes.EMPTY,
                RingRequest.QuorumMode.REPLICAS,
                options(replicas),
                OptionalInt.empty());
    }

    /** After healing, each replica alone shows the same, and that is what the history demands. */
    void requireConverged() {
        int first = history.size();
        for (RingMember replica : cluster.replicas()) {
            for (Bytes key : CausalOracle.KEYS)
                read(
                        (call, then) -> cluster.callHealed(replica, call, then),
                        key,
                        COPIES,
                        () -> {});
        }
        int reads = cluster.replicas().size() * CausalOracle.KEYS.size();
        cluster.await(1_000, () -> history.size() == first + reads);
        List<Access> last = history.subList(first, history.size());
        assertEquals(reads, last.size());
        assertEquals(
                CausalOracle.KEYS.size(),
                last.stream().map(it -> List.of(it.key(), it.seen())).distinct().count(),
                () -> "the replicas differ: " + last);
        if (faults.hasCorruption) return; // Superseded shares and elements may show again.
        requireRight(withoutReadsAfterLosses());
        if (faults.hasLosses())
            requireRight(history.stream().map(DataTypeClients::mayBeLost).toList());
        else if (!isCounter) last.forEach(this::requireObservedRemove);
    }

    private void requireRight(List<Access> judged) {
        Verdict verdict =
                isCounter
                        ? DataTypeCheck.ofCounters(judged, COPIES)
                        : DataTypeCheck.ofSets(judged, COPIES);
        assertTrue(verdict.holds(), verdict::toString);
    }

    /** A loss excuses no read that had ended before it. */
    private List<Access> withoutReadsAfterLosses() {
        return IntStream.range(0, history.size())
                .filter(i -> i < lengthBeforeLosses || history.get(i).kind() != Access.Kind.GET)
                .mapToObj(history::get)
                .toList();
    }

    private static Access mayBeLost(Access access) {
        if (access.kind() == Access.Kind.GET) return access;
        return new Access(
                access.kind(),
                access.key(),
                0,
                0,
                access.begunNanos(),
                access.endedNanos(),
                access.value(),
                access.seen());
    }

    /**
     * By contexts, and so also where no quorums meet: just the additions that nobody observed stay.
     */
    private void requireObservedRemove(Access read) {
        for (String element : ELEMENTS) {
            Predicate<Access> isMeant =
                    it ->
                            it.kind() != Access.Kind.GET
                                    && it.key().equals(read.key())
                                    && (it.value().isEmpty() || it.value().equals(element));
            if (history.stream().filter(isMeant).anyMatch(it -> it.replicas() == 0)) continue;
            List<Done> writes = done.stream().filter(it -> isMeant.test(it.access)).toList();
            boolean stays =
                    writes.stream()
                            .filter(add -> add.access.kind() == Access.Kind.PUT)
                            .anyMatch(add ->
                                    writes.stream()
                                            .noneMatch(it ->
                                                    it.access.kind() == Access.Kind.DELETE
                                                            && it.context.covers(add.dot)));
            assertEquals(stays, read.seen().contains(element), () -> read + " after " + writes);
        }
    }

    /**
     * One increment at each replica of a ring at rest leaves one share for each. An increment
     * merges no old share while the gap of a restart or a removal is open, and only the increment's
     * write id shows whether a restart has left one. So only after such a gap is it repeated.
     */
    void requireBoundedState() {
        if (!isCounter) return;
        List<Increment> first = incrementEverywhere();
        if (!first.stream().allMatch(Increment::foundGapsClosed)) {
            cluster.await(GAP_MILLIS, () -> first.stream().allMatch(Increment::areGapsClosed));
            incrementEverywhere();
        }
        List<Integer> wanted =
                Collections.nCopies(CausalOracle.KEYS.size(), cluster.replicas().size());
        cluster.await(3_000, () -> shares().equals(wanted));
        assertEquals(wanted, shares());
    }

    private List<Increment> incrementEverywhere() {
        List<Increment> ended = new ArrayList<>();
        for (RingMember replica : cluster.replicas()) {
            DotSet seen = replica.clock().seen();
            Consumer<RingReply> record =
                    reply -> {
                        if (reply instanceof RingReply.Done(RingReply.Receipt receipt, _, _))
                            ended.add(new Increment(replica, seen, retiredAt(receipt.dot())));
                    };
            for (Bytes key : CausalOracle.KEYS)
                cluster.callHealed(replica, request(key, new Mutation.Increment(0), 1), record);
        }
        int calls = cluster.replicas().size() * CausalOracle.KEYS.size();
        cluster.await(1_000, () -> ended.size() == calls);
        return ended;
    }

    /** The write ids of removed replicas, and those of the writer from before its last start. */
    private DotSet retiredAt(Dot write) {
        return IntStream.range(0, cluster.ring.seats().size())
                .filter(seat -> cluster.ring.stage(seat) == Ring.Stage.GONE)
                .mapToObj(DotSet::ofSeat)
                .reduce(DotSet.before(write.seat(), write.incarnation()), DotSet::with);
    }

    /** How many shares each key has at the first replica. */
    private List<Integer> shares() {
        RingMember first = cluster.replicas().getFirst();
        return CausalOracle.KEYS.stream()
                .map(key -> first.rows().row(key).values().size())
                .toList();
    }
}
