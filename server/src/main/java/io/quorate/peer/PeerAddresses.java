package io.quorate.peer;

import io.quorate.wire.Address;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The addresses at which a peer may be reachable: the one in the log's membership, the one given by
 * {@code --moved-to}, and the one that the peer advertises in its handshake. An address only says
 * where to dial; the handshake proves which node answered. Owned by the event loop.
 */
final class PeerAddresses {

    /**
     * The connect timeout while a peer has several candidate addresses. An old address may drop the
     * connection silently instead of refusing it.
     */
    private static final long CONNECT_TIMEOUT_MILLIS = 500;

    /**
     * The connect timeout doubles after each round of failed attempts, for slow networks, but at
     * most this many times.
     */
    private static final int DOUBLINGS_MAX = 5;

    private Optional<Address> moved = Optional.empty();
    private Optional<Address> logged = Optional.empty();
    private Optional<Address> advertised = Optional.empty();
    private int cursor;
    private int failures;

    /** Records the peer's new address, and makes it the next one to dial. */
    void movedTo(Address address) {
        moved = Optional.of(address);
        cursor = all().indexOf(address);
    }

    /** Remembers the peer's address from the replicated log. Returns whether it changed. */
    boolean loggedAt(Address address) {
        if (logged.equals(Optional.of(address))) return false;
        logged = Optional.of(address);
        cursor = all().indexOf(address);
        return true;
    }

    /**
     * Records the address that the peer advertises, and returns whether it is new. A remote node
     * that listens on all interfaces may advertise a loopback address. So a loopback address is
     * ignored, unless one of the peer's known addresses is loopback too.
     */
    boolean advertisedAt(Address address) {
        if (advertised.equals(Optional.of(address))) return false;
        if (address.isLoopback() && all().stream().noneMatch(Address::isLoopback)) return false;
        advertised = Optional.of(address);
        cursor = all().indexOf(address);
        return true;
    }

    private List<Address> all() {
        return Stream.of(moved, logged, advertised).flatMap(Optional::stream).distinct().toList();
    }

    boolean isEmpty() {
        return all().isEmpty();
    }

    /** Where to dial next. There must be a known address. */
    Address next() {
        List<Address> all = all();
        return all.get(cursor % all.size());
    }

    /** The timeout for the next connection attempt; empty if there is no other address to try. */
    Optional<Long> connectTimeoutMillis() {
        if (all().size() == 1) return Optional.empty();
        return Optional.of(
                CONNECT_TIMEOUT_MILLIS << Math.min(failures / all().size(), DOUBLINGS_MAX));
    }

    /** Called when the peer has answered. Resets the connect timeout. */
    void onConnected() {
        failures = 0;
    }

    /** Records a failed attempt, and moves on to the next address. */
    void onFailed() {
        failures++;
        cursor++;
    }
}
