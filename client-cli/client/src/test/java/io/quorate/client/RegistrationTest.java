package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.core.Numbering;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.Failures;
import io.quorate.client.internal.call.Registration;
import io.quorate.fake.Behaviour;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.RequestContext;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** How a client makes itself known, so that its writes are done once. */
@Timeout(60)
final class RegistrationTest extends ClientCases {

    private static final int PLACES_MAX = 16;

    /** The cluster has 100,000 places, and a service may ask for one for each of its requests. */
    @Test
    void aClientTakesFewPlacesHoweverOftenItAsks() {
        KvClient client = client();
        for (int i = 0; i < 100; i++) client.exactlyOnce().put(KEY, VALUE);
        assertEquals(PLACES_MAX, cluster.registered());
    }

    /**
     * In each further group, a write registers by itself, and its caller does not wait for that.
     */
    @Test
    void writesThatComeAtOnceTakeNoMorePlaces() {
        KvClient client = client();
        List<KvClient> requests = Stream.generate(client::exactlyOnce).limit(100).toList();
        var puts = new CompletableFuture<List<CompletableFuture<PutResult>>>();
        client.execute(() ->
                puts.complete(
                        requests.stream()
                                .map(once -> once.inGroup(2).putAsync(KEY, VALUE))
                                .toList()));
        puts.join().forEach(CompletableFuture::join);
        assertEquals(2 * PLACES_MAX, cluster.registered());
    }

    @Test
    void aWriteThatCannotBeMadeKeepsNoNumber() {
        KvClient once = client().exactlyOnce();
        assertThrows(NullPointerException.class, () -> once.txn((Txn) null));
        for (int i = 0; i < Numbering.UNANSWERED_MAX; i++) once.put(KEY, VALUE);
    }

    @Test
    void aPlaceThatIsLostIsReplaced() {
        KvClient client = client();
        for (int i = 1; i < PLACES_MAX; i++) client.exactlyOnce();
        KvClient forgotten = client.exactlyOnce();
        cluster.member(1).script(Behaviour.refuse(ErrorReason.CLIENT_UNKNOWN));
        var failed = assertThrows(NotDoneException.class, () -> forgotten.put(KEY, VALUE));
        assertEquals(Reason.CLIENT_UNKNOWN, failed.reason());
        client.exactlyOnce().put(KEY, VALUE);
        assertEquals(PLACES_MAX + 1, cluster.registered());
    }

    @Test
    void aClientThatTheClusterHasForgottenRegistersAgainForItsNextWrite() {
        KvClient once = client().exactlyOnce();
        for (KvClient writer : List.of(once, once.inGroup(Groups.FIRST))) {
            writer.put(KEY, VALUE);
            long forgotten = cluster.member(1).lastContext().getClientId();
            cluster.member(1).script(Behaviour.refuse(ErrorReason.CLIENT_UNKNOWN));
            assertThrows(NotDoneException.class, () -> writer.put(KEY, VALUE));
            writer.put(KEY, VALUE);
            assertNotEquals(forgotten, cluster.member(1).lastContext().getClientId());
        }
        assertEquals(3, cluster.registered());
    }

    /** The cluster forgets a client that it does not hear of. */
    @Test
    void aRegistrationIsRenewedAgainAndAgain() {
        new Registration(client().core.routes.first, 1, 300).startRenewing();
        await(() -> cluster.member(1).requests() > 3);
    }

    @Test
    void aWriteThatFailsGivesItsNumberBack() {
        var registration = new Registration(client().core.routes.first, 1, 300);
        for (int i = 0; i <= Numbering.UNANSWERED_MAX; i++) {
            var caller = new ResponseDecoder<>(Wire::put, new CallFutures.CallFuture<PutResult>());
            var write = registration.next(RequestContext.getDefaultInstance(), caller);
            write.failed(Failures.notDone(Reason.INVALID, "too long"));
        }
    }

    @Test
    void writesAreNumberedWhateverTheirOptionsAndWay() {
        KvClient once = client().exactlyOnce();
        once.keyspace("orders").put(KEY, VALUE);
        assertEquals(1, cluster.member(1).lastContext().getSequence());
        try (var pipeline = once.pipeline()) {
            pipeline.put(KEY, VALUE).join();
        }
        assertEquals(2, cluster.member(1).lastContext().getSequence());
    }

    @Test
    void write1025OfARegistrationFailsAtOnce() {
        KvClient once = client().exactlyOnce();
        Supplier<List<CompletableFuture<PutResult>>> fill =
                () -> Stream.generate(() -> once.putAsync(KEY, VALUE)).limit(1_025).toList();
        var puts = CompletableFuture.supplyAsync(fill, once::execute).join();
        puts.subList(0, 1_024).forEach(CompletableFuture::join);
        assertEquals(
                Reason.OVERLOADED,
                assertThrows(NotDoneException.class, () -> CallFutures.result(puts.getLast()))
                        .reason());
    }
}
