package io.quorate.adapter.grpc.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.wire.Address;

import org.junit.jupiter.api.Test;

import java.util.Optional;

final class WhereaboutsTest {

    private static final Address LOGGED = new Address("old", 7201);
    private static final Address MOVED = new Address("new", 7201);

    private final Whereabouts places = new Whereabouts();

    @Test
    void aPeerWithOneAddressIsAlwaysDialledThereAndHasAllTime() {
        assertTrue(places.areUnknown());
        assertTrue(places.loggedAt(LOGGED));
        assertFalse(places.loggedAt(LOGGED), "no news");
        places.missed();
        assertEquals(LOGGED, places.next());
        assertEquals(Optional.empty(), places.patienceMillis());
        places.movedTo(LOGGED);
        assertEquals(Optional.empty(), places.patienceMillis());
    }

    @Test
    void theAddressesTakeTurnsUntilThePeerAnswersAndTheLatestNewsIsFirst() {
        places.loggedAt(LOGGED);
        places.movedTo(MOVED);
        assertEquals(MOVED, places.next());
        places.missed();
        assertEquals(LOGGED, places.next());
        places.found();
        assertEquals(LOGGED, places.next(), "a peer that restarts is likely where it was");
        Address later = new Address("later", 7201);
        assertTrue(places.loggedAt(later));
        assertEquals(later, places.next());
        places.missed();
        assertEquals(MOVED, places.next());
    }

    @Test
    void thePatienceGrowsForSlowNetworksAndIsShortAgainOnceThePeerHasAnswered() {
        places.loggedAt(LOGGED);
        places.movedTo(MOVED);
        assertEquals(Optional.of(500L), places.patienceMillis());
        for (int i = 0; i < 100; i++) places.missed();
        assertEquals(Optional.of(16_000L), places.patienceMillis());
        places.found();
        assertEquals(Optional.of(500L), places.patienceMillis());
    }

    @Test
    void theAddressThatAPeerNamesIsTriedTooUnlessItLeadsToThisMachine() {
        places.loggedAt(LOGGED);
        assertFalse(places.toldAt(new Address("127.0.0.1", 7201)));
        assertEquals(LOGGED, places.next());
        assertTrue(places.toldAt(MOVED));
        assertEquals(MOVED, places.next());
        places.missed();
        assertFalse(places.toldAt(MOVED), "no news");
        assertEquals(LOGGED, places.next());
    }
}
