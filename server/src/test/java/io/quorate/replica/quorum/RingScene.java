package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.Letter;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.core.dynamo.Session;
import io.quorate.replica.Arrival;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/** Three replicas, a, b and c, with R = W = 2, for tests of one scenario each. */
abstract class RingScene {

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
    Session session = Session.NONE;

    RingScene() {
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
        time.pass(100);
    }

    void settle() {
        time.pass(30_000);
    }

    void await(BooleanSupplier goal) {
        assertTrue(time.reaches(30_000, goal), "it does not happen");
    }

    /** Loses all messages of some kinds, in place of any earlier loss. */
    void lose(Class<?>... kinds) {
        cluster.loss = (_, _, message) -> List.of(kinds).contains(message.getClass());
    }

    /** The messages of one kind that are sent from now on. */
    <T extends Message> List<T> overhear(Class<T> kind) {
        List<T> heard = new ArrayList<>();
        cluster.watcher =
                new RingWatcher() {
                    @Override
                    public void sent(RingMember from, Message message) {
                        if (kind.isInstance(message)) heard.add(kind.cast(message));
                    }
                };
        return heard;
    }

    void deliver(RingNode from, RingNode to, Message message) {
        to.post(new Arrival.FromPeer(from.id, new Letter(cluster.ring.edition(), message)));
        time.pass(10);
    }

    Call.Terms terms(int quorum) {
        return new Call.Terms(OptionalInt.of(quorum), 0, session);
    }

    Reply call(RingNode at, Call call) {
        List<Reply> replies = new ArrayList<>();
        at.call(call, replies::add);
        await(() -> !replies.isEmpty());
        Reply reply = replies.getFirst();
        if (reply instanceof Reply.Done done) session = done.session();
        if (reply instanceof Reply.Found found) session = found.session();
        return reply;
    }

    Call.Write write(int w, Bytes key, String value, Bytes context) {
        return new Call.Write(
                key, Optional.of(Bytes.utf8(value)), context, Call.Counting.REPLICAS, terms(w));
    }

    Reply tryPut(RingNode at, int w, String value) {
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

    Reply.Receipt delete(RingNode at, int w) {
        return done(
                call(
                        at,
                        new Call.Write(
                                CART, Optional.empty(), BLIND, Call.Counting.REPLICAS, terms(w))));
    }

    Reply tryGet(RingNode at, int r) {
        return call(at, new Call.Get(CART, Call.Repair.CONFIRMED, terms(r)));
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
            Reply.Found page =
                    found(
                            call(
                                    at,
                                    new Call.Range(
                                            from.get(),
                                            Bytes.EMPTY,
                                            0,
                                            Call.Repair.CONFIRMED,
                                            terms(r))));
            page.items().forEach(item -> values.addAll(texts(item.values())));
            from = page.next();
        }
        return values;
    }

    /** Heals the network, and checks what each replica's own store then comes to hold. */
    void assertAllComeTo(String... values) {
        cluster.heal();
        settle();
        for (RingNode replica : cluster.replicas()) {
            assertEquals(List.of(values), stored(replica), replica::toString);
            assertEquals(Condition.SERVING, replica.status().condition());
        }
    }

    static List<String> stored(RingNode at) {
        return texts(at.rows().row(CART).values());
    }

    static Reply.Receipt done(Reply reply) {
        return assertInstanceOf(Reply.Done.class, reply, reply::toString).receipt();
    }

    static Reply.Found found(Reply reply) {
        return assertInstanceOf(Reply.Found.class, reply, reply::toString);
    }

    static void assertRefused(Reply.Reason reason, Reply reply) {
        assertEquals(reason, assertInstanceOf(Reply.Refused.class, reply).reason());
    }

    private static List<String> texts(List<Sibling> values) {
        return values.stream()
                .map(
                        each ->
                                new String(
                                        each.value().orElseThrow().toArray(),
                                        StandardCharsets.UTF_8))
                .sorted()
                .toList();
    }
}
