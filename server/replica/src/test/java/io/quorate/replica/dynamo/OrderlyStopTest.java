package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.core.dynamo.api.ScanRange;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** What a replica that stops declines, and what it does not wait for. */
class OrderlyStopTest extends ScriptedRingFixture {

    private static RingMessage coordinate(int w) {
        return RingValues.coordinate(1, CART, Optional.of(CART), w, 1_000_000_000);
    }

    private void stop() {
        a.post(new ReplicaInput.Drain());
        time.advance(10);
    }

    @Test
    void itDeclinesTheReadsOfOthersAndAnswersItsOwn() {
        put(a, 1, "milk");
        stop();
        var fetch = new RingMessage.Fetch(7, new ScanRange(CART, Bytes.EMPTY, 1), DotSet.NONE);
        assertEquals(
                List.of(new RingMessage.Declined(7)),
                responds(RingMessage.Declined.class, b, a, fetch));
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
            time.advance(50);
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
