package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dots;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Session;
import io.quorate.core.dynamo.Span;
import io.quorate.replica.Arrival;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** What a replica that stops declines, and what it does not wait for. */
class OrderlyStopTest extends ScriptedScene {

    private static Message coordinate(int w) {
        return new Message.Coordinate(
                1,
                CART,
                Optional.of(CART),
                Dots.NONE,
                w,
                Call.Counting.REPLICAS,
                1_000_000_000,
                Session.NONE);
    }

    private void stop() {
        a.post(new Arrival.Drain());
        time.pass(10);
    }

    @Test
    void itDeclinesTheReadsOfOthersAndAnswersItsOwn() {
        put(a, 1, "milk");
        stop();
        var fetch = new Message.Fetch(7, new Span(CART, Bytes.EMPTY, 1), Dots.NONE);
        assertEquals(
                List.of(new Message.Declined(7)), answers(Message.Declined.class, b, a, fetch));
        assertEquals(List.of("milk"), get(a, 1));
    }

    /** Each start has another origin of its clock, before or after zero. */
    @Test
    void itStopsAtOnceIfItHasAnsweredOnlyItself() {
        for (int start = 0; start < 8; start++) {
            put(a, 1, "milk");
            stop();
            assertEquals(0, a.requestsInFlight());
            a.restart();
            time.pass(50);
        }
    }

    @Test
    void aRefusedWriteDoesNotProlongTheStop() {
        stop();
        deliver(b, a, coordinate(1));
        assertEquals(0, a.requestsInFlight());
    }

    @Test
    void theWritesOfOthersCountAsRequestsOnlyDuringAStop() {
        deliver(b, a, coordinate(2));
        assertEquals(0, a.requestsInFlight());
        stop();
        assertEquals(1, a.requestsInFlight());
    }
}
