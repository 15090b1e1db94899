package io.quorate.adapter.grpc.peer;

import io.quorate.wire.Address;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The candidate addresses of a peer: the one in the log, the one that it has moved to, and the one
 * that its hello advertises. An address only says where to dial. The handshake proves who answers
 * there. Owned by the loop.
 */
final class PeerAddresses {

    /**
     * How long an attempt may take while the peer may be elsewhere too. At the old address there
     * may be nobody to refuse the connection.
     */
    private static final long CONNECT_TIMEOUT_MILLIS = 500;

    /** The timeout doubles at most this many times, for slow networks. */
    private static final int DOUBLINGS_MAX = 5;

    private Optional<Address> moved = Optional.empty();
    private Optional<Address> logged = Optional.empty();
    private Optional<Address> advertised = Optional.empty();
    private int cursor;
    private int failures;

    /** The peer has moved here. */
    void movedTo(Address address) {
        moved = Optional.of(address);
        cursor = all().indexOf(address);
    }

    /** The log has this address. Returns whether it is new. */
    boolean loggedAt(Address address) {
        if (logged.equals(Optional.of(address))) return false;
        logged = Optional.of(address);
        cursor = all().indexOf(address);
        return true;
    }

    /**
     * The peer has advertised this address as its own. Returns whether it is new. A node that
     * listens on all interfaces may name a loopback address, which is of no use on other machines.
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

    /** Whether no address of the peer is known. */
    boolean isEmpty() {
        return all().isEmpty();
    }

    /** Where to dial next. There must be a known address. */
    Address next() {
        List<Address> all = all();
        return all.get(cursor % all.size());
    }

    /** How long the peer may take to answer there; empty if it can only be there. */
    Optional<Long> connectTimeoutMillis() {
        if (all().size() == 1) return Optional.empty();
        return Optional.of(
                CONNECT_TIMEOUT_MILLIS << Math.min(failures / all().size(), DOUBLINGS_MAX));
    }

    /** The peer has answered. */
    void onConnected() {
        failures = 0;
    }

    /** The peer has not answered there. */
    void onFailed() {
        failures++;
        cursor++;
    }
}
