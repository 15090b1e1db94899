package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.sim.RingCluster;
import io.quorate.replica.dynamo.sim.RingMember;
import io.quorate.replica.dynamo.sim.RingNode;
import io.quorate.replica.dynamo.sim.RingObserver;
import io.quorate.replica.dynamo.sim.Timeline;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/** Three replicas, a, b and c, with R = W = 2, for tests of one scenario each. */
abstract class RingFixture {

    static final Bytes CART = Bytes.utf8("cart");
    static final Bytes BLIND = Bytes.EMPTY;

    /** Pages of two rows, no room for changes or hints, and a flush after every entry. */
    static final RingLimits TIGHT = new RingLimits(2, 1 << 20, 512, 0, 0, 1);

    final Timeline time = new Timeline(1);
    RingCluster cluster;
    RingNode a;
    RingNode b;
    RingNode c;

    /** Every call is made in it. */
    RingSession session = RingSession.NONE;

    RingFixture() {
        begin(3, RingLimits.defaults());
    }

    final void begin(int members, RingLimits limits) {
        begin(members, new RingSettings(3, 2, 2, RingSettings.Conflict.SIBLINGS), limits);
    }

    final void begin(int members, RingSettings settings, RingLimits limits) {
        cluster = new RingCluster(time, members, settings, limits);
        a = cluster.nodes.get(0);
        b = cluster.nodes.get(1);
        c = cluster.nodes.get(2);
        time.advance(100);
    }

    void settle() {
        time.advance(30_000);
    }

    void await(BooleanSupplier goal) {
        assertTrue(time.runUntil(30_000, goal), "it does not happen");
    }

    /** Loses all messages of some kinds, in place of any earlier loss. */
    void lose(Class<?>... kinds) {
        cluster.loss = (_, _, message) -> List.of(kinds).contains(message.getClass());
    }

    /** The messages of one kind that are sent from now on. */
    <T extends RingMessage> List<T> capture(Class<T> kind) {
        List<T> captured = new ArrayList<>();
        cluster.observer =
                new RingObserver() {
                    @Override
                    public void sent(RingMember from, RingMessage message) {
                        if (kind.isInstance(message)) captured.add(kind.cast(message));
                    }
                };
        return captured;
    }

    void deliver(RingNode from, RingNode to, RingMessage message) {
        to.post(
                new ReplicaInput.FromPeer(
                        from.id, new RingEnvelope(cluster.ring.version(), message)));
        time.advance(10);
    }

    RingRequest.Options options(int quorum) {
        return RingValues.options(OptionalInt.of(quorum), 0, session);
    }

    RingReply call(RingNode at, RingRequest call) {
        List<RingReply> replies = new ArrayList<>();
        at.call(call, replies::add);
        await(() -> !replies.isEmpty());
        RingReply reply = replies.getFirst();
        if (reply instanceof RingReply.Done done) session = done.session();
        if (reply instanceof RingReply.Found found) session = found.session();
        return reply;
    }

    RingRequest.Write write(int w, Bytes key, String value, Bytes context) {
        return RingValues.write(
                key,
                Optional.of(Bytes.utf8(value)),
                context,
                RingRequest.QuorumMode.REPLICAS,
                options(w));
    }

    RingReply tryUpdate(RingNode at, int w, Mutation mutation) {
        return call(
                at,
                new RingRequest.Write(
                        CART,
                        mutation,
                        BLIND,
                        RingRequest.QuorumMode.REPLICAS,
                        options(w),
                        OptionalInt.empty()));
    }

    RingReply tryPut(RingNode at, int w, String value) {
        return call(at, write(w, CART, value, BLIND));
    }

    /** Returns the write's context. */
    Bytes put(RingNode at, int w, String value, Bytes context) {
        return done(call(at, write(w, CART, value, context))).context();
    }

    Bytes put(RingNode at, int w, String value) {
        return put(at, w, value, BLIND);
    }

    /** Puts keys whose values are their names. */
    void putKeys(RingNode at, int w, String... keys) {
        for (String key : keys) done(call(at, write(w, Bytes.utf8(key), key, BLIND)));
    }

    RingReply.Receipt delete(RingNode at, int w) {
        return done(
                call(
                        at,
                        RingValues.write(
                                CART,
                                Optional.empty(),
                                BLIND,
                                RingRequest.QuorumMode.REPLICAS,
                                options(w))));
    }

    RingReply tryGet(RingNode at, int r) {
        return call(at, new RingRequest.Get(CART, RingRequest.RepairMode.CONFIRMED, options(r)));
    }

    List<String> get(RingNode at, int r) {
        return texts(found(tryGet(at, r)).items().getFirst().values());
    }

    Bytes context(RingNode at, int r) {
        return found(tryGet(at, r)).items().getFirst().context();
    }

    /** The values of all keys, page by page. */
    List<String> range(RingNode at, int r) {
        List<String> values = new ArrayList<>();
        for (Optional<Bytes> from = Optional.of(Bytes.EMPTY); from.isPresent(); ) {
            RingReply.Found page =
                    found(
                            call(
                                    at,
                                    new RingRequest.Range(
                                            from.get(),
                                            Bytes.EMPTY,
                                            0,
                                            RingRequest.RepairMode.CONFIRMED,
                                            options(r))));
            page.items().forEach(item -> values.addAll(texts(item.values())));
            from = page.next();
        }
        return values;
    }

    /** Heals the network, and checks what each replica's own store then comes to hold. */
    void assertAllConvergeTo(String... values) {
        cluster.heal();
        settle();
        for (RingNode replica : cluster.replicas()) {
            assertEquals(List.of(values), stored(replica), replica::toString);
            assertEquals(ReplicaCondition.SERVING, replica.status().condition());
        }
    }

    static List<String> stored(RingNode at) {
        return texts(at.rows().row(CART).values());
    }

    static RingReply.Receipt done(RingReply reply) {
        return assertInstanceOf(RingReply.Done.class, reply, reply::toString).receipt();
    }

    static RingReply.Found found(RingReply reply) {
        return assertInstanceOf(RingReply.Found.class, reply, reply::toString);
    }

    static void assertRefused(RingReply.Reason reason, RingReply reply) {
        assertEquals(reason, assertInstanceOf(RingReply.Refused.class, reply).reason());
    }

    private static List<String> texts(List<Sibling> values) {
        return values.stream()
                .map(each ->
                        new String(each.value().orElseThrow().toArray(), StandardCharsets.UTF_8))
                .sorted()
                .toList();
    }
}
