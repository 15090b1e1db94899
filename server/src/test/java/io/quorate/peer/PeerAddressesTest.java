package io.quorate.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.wire.Address;

import org.junit.jupiter.api.Test;

import java.util.Optional;

final class PeerAddressesTest {

    private static final Address LOGGED = new Address("old", 7201);
    private static final Address MOVED = new Address("new", 7201);

    private final PeerAddresses places = new PeerAddresses();

    @Test
    void aSingleAddressIsAlwaysDialledWithoutATimeout() {
        assertTrue(places.isEmpty());
        assertTrue(places.loggedAt(LOGGED));
        assertFalse(places.loggedAt(LOGGED), "no news");
        places.onFailed();
        assertEquals(LOGGED, places.next());
        assertEquals(Optional.empty(), places.connectTimeoutMillis());
        places.movedTo(LOGGED);
        assertEquals(Optional.empty(), places.connectTimeoutMillis());
    }

    @Test
    void addressesRotateUntilThePeerRespondsAndTheNewestIsFirst() {
        places.loggedAt(LOGGED);
        places.movedTo(MOVED);
        assertEquals(MOVED, places.next());
        places.onFailed();
        assertEquals(LOGGED, places.next());
        places.onConnected();
        assertEquals(LOGGED, places.next(), "a peer that restarts is likely where it was");
        Address later = new Address("later", 7201);
        assertTrue(places.loggedAt(later));
        assertEquals(later, places.next());
        places.onFailed();
        assertEquals(MOVED, places.next());
    }

    @Test
    void theTimeoutGrowsForSlowNetworksAndIsShortAgainOnceThePeerHasAnswered() {
        places.loggedAt(LOGGED);
        places.movedTo(MOVED);
        assertEquals(Optional.of(500L), places.connectTimeoutMillis());
        for (int i = 0; i < 100; i++) places.onFailed();
        assertEquals(Optional.of(16_000L), places.connectTimeoutMillis());
        places.onConnected();
        assertEquals(Optional.of(500L), places.connectTimeoutMillis());
    }

    @Test
    void theAddressThatAPeerNamesIsTriedTooUnlessItLeadsToThisMachine() {
        places.loggedAt(LOGGED);
        assertFalse(places.advertisedAt(new Address("127.0.0.1", 7201)));
        assertEquals(LOGGED, places.next());
        assertTrue(places.advertisedAt(MOVED));
        assertEquals(MOVED, places.next());
        places.onFailed();
        assertFalse(places.advertisedAt(MOVED), "no news");
        assertEquals(LOGGED, places.next());
    }
}
