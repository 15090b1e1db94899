package io.quorate.client.internal.call;

import com.google.protobuf.MessageLite;

import io.grpc.ConnectivityState;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.net.Link;
import io.quorate.wire.MemberHeader;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The connections that reach specific members. Behind a load balancer, an address does not
 * determine which member answers, but an open connection does. Owned by the event loop.
 */
public final class MemberLinks {

    /** A wildcard member id: whichever member answers at an address. */
    public static final String ANY = "";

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

        /** The failure to report when {@code node} answers instead of the intended member. */
        Failure missed(Endpoint asked, String node) {
            return Failures.notDone(
                    Reason.UNREACHABLE, asked.address() + ": " + node + " answers there");
        }

        /**
         * The member's id, or the address if any member will do. An id never equals an address,
         * because only addresses contain a colon.
         */
        private String key() {
            return member.equals(ANY) ? endpoint.address() : member;
        }
    }

    /** A connection, and the endpoint to which it was made. */
    record Path(Endpoint endpoint, Link link) {

        /**
         * A single attempt on this connection. A header names the target {@code member} (an id, or
         * {@link #ANY}), so that any other member forwards the call to it.
         */
        <Q extends MessageLite, R> Call<Q, R> call(
                GroupHandle group,
                String member,
                long deadlineNanos,
                MethodDescriptor<Q, R> method,
                Q request,
                ResponseHandler<R> handler) {
            var machine = CallMachine.askOne(group.routing, endpoint, deadlineNanos);
            return new UnaryCall<>(group, method, request, machine, handler) {
                @Override
                Link link(Endpoint to, long nowNanos) {
                    return Path.this.link;
                }

                @Override
                Metadata headers(long nowNanos) {
                    Metadata headers = super.headers(nowNanos);
                    if (!member.equals(ANY)) headers.put(MemberHeader.KEY, member);
                    return headers;
                }
            };
        }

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

    /** The connection to a member. Concurrent calls share one attempt to reach that member. */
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
                (deadline, found, failed) ->
                        new MemberLookup(core, target, deadline, found, failed).next(),
                reason -> false,
                target.endpoint().address() + ": no answer in time");
    }

    Optional<Path> known(Target target) {
        return Optional.ofNullable(paths.get(target.key())).flatMap(SharedLookup::known);
    }

    /** Caches a connection known to reach a member. Returns false if one was cached already. */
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
