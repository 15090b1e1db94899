package io.quorate.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

final class SilentEndpointsTest {

    /** A write ends at the endpoint that hangs, so only the next one can find the other. */
    @Test
    void oneThatHangsHidesNoneThatIsBack() {
        var routing = new Routing(List.of("lost:1", "hangs:1", "back:1"), new SplittableRandom(1));
        List<Endpoint> all = routing.configured();
        routing.failed(all.get(2));
        routing.failed(all.get(1));
        long hasRefused = 1L << all.getFirst().index();
        assertEquals(Optional.of(all.get(2)), routing.next(CallKind.WRITE, hasRefused));
    }

    @Test
    void aConfiguredOneThatHangsHidesNoneThatAMemberHasNamed() {
        var routing = new Routing(List.of("hangs:1"), new SplittableRandom(1));
        Endpoint named = routing.endpointOf("back:1").orElseThrow();
        routing.failed(named);
        routing.failed(routing.configured().getFirst());
        assertEquals(Optional.of(named), routing.next(CallKind.WRITE, 0));
    }
}
