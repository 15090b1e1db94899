package io.quorate.client;

import io.grpc.ConnectivityState;
import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Reason;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The connections that reach specific members. Behind a load balancer, an address does not
 * determine which member answers, but an open connection does. Owned by the event loop.
 */
final class MemberLinks {

    /** A wildcard member id: whichever member answers at an address. */
    static final String ANY = "";

    /**
     * The member that must answer a call.
     *
     * @param member its id, or {@link #ANY}
     * @param endpoint where to look for it first
     */
    record Target(String member, Endpoint endpoint) {

        boolean is(String node) {
            return member.equals(ANY) || member.equals(node);
        }

        /** The exception for a call that the wrong member has answered. */
        KvException missed(Endpoint asked, String node) {
            return KvException.notDone(
                    Reason.UNREACHABLE, asked.address() + ": " + node + " answers there");
        }

        /** The member's id, or else the address. They cannot collide, because no id has a colon. */
        private String key() {
            return member.equals(ANY) ? endpoint.address() : member;
        }
    }

    /** A connection, and the endpoint to which it was made. */
    record Path(Endpoint endpoint, Link link) {

        /** Closes the connection gracefully, letting calls in flight finish. */
        void close() {
            link.channel().shutdown();
        }

        private boolean isOpen() {
            return link.channel().getState(false) == ConnectivityState.READY;
        }
    }

    private final ClientContext core;
    private final Map<String, SharedLookup<Path>> paths = new HashMap<>();

    MemberLinks(ClientContext core) {
        this.core = core;
    }

    /** The connection to a member. Calls that need it at the same time share one search. */
    SharedLookup<Path> to(Target target) {
        for (SharedLookup<Path> each : paths.values()) {
            each.known().filter(path -> !path.isOpen()).ifPresent(path -> drop(each, path));
        }
        paths.values().removeIf(SharedLookup::isIdle);
        return paths.computeIfAbsent(target.key(), key -> newLookup(target));
    }

    private SharedLookup<Path> newLookup(Target target) {
        return new SharedLookup<>(
                core,
                (deadline, found) -> new MemberLookup(core, target, deadline, found).next(),
                reason -> false,
                target.endpoint().address() + ": no answer in time");
    }

    Optional<Path> known(Target target) {
        return Optional.ofNullable(paths.get(target.key())).flatMap(SharedLookup::known);
    }

    /** Offers a connection on which a lookup found a member. Returns whether it is kept. */
    boolean offer(String member, Path path) {
        SharedLookup<Path> its = to(new Target(member, path.endpoint()));
        if (its.known().isPresent()) return false;
        its.learn(path);
        return true;
    }

    /** Forgets and closes a connection that no longer reaches its member. */
    static void drop(SharedLookup<Path> member, Path path) {
        if (member.known().equals(Optional.of(path))) member.invalidate();
        path.close();
    }
}
