package io.quorate.client.internal.call;

import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.MemberLinks.Path;
import io.quorate.client.internal.call.MemberLinks.Target;
import io.quorate.client.internal.net.Link;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.Member;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds a connection that reaches a target member. The lookup tries the target's own address, then
 * the client's endpoints. On each, a status request reveals who answers. If another member answers,
 * it is asked to forward requests to the target. If it cannot, the lookup reconnects, because a
 * load balancer may then pick the target. Runs on the event loop.
 */
final class MemberLookup {

    /** How long a lookup waits for a response before it tries the next connection in parallel. */
    private static final long HEDGE_NANOS = 500_000_000L;

    /**
     * How many times a lookup may reconnect before any member has answered. After the first answer,
     * the limit depends on the cluster's size.
     */
    private static final int REDIALS_FIRST = 3;

    /**
     * A lookup reconnects at most this many times the number of members. If a load balancer picks a
     * random member for each connection, only about 2 percent of lookups miss the wanted member.
     */
    private static final int ROUNDS_MAX = 4;

    private final ClientContext core;
    private final Target target;
    private final long deadlineNanos;
    private final Consumer<Path> found;
    private final Consumer<Failure> failed;
    private final ArrayDeque<Endpoint> untried = new ArrayDeque<>();
    private final ArrayDeque<Endpoint> balancers = new ArrayDeque<>();
    private final Set<Probe> probes = new HashSet<>();
    private final Set<String> met = new HashSet<>();
    private Optional<Failure> firstFailure = Optional.empty();
    private int dials;
    private int redialsMax = REDIALS_FIRST;

    /** How many reconnects to load balancers were made since a new member was last reached. */
    private int redials;

    private boolean isOver;

    MemberLookup(
            ClientContext core,
            Target target,
            long deadlineNanos,
            Consumer<Path> found,
            Consumer<Failure> failed) {
        this.core = core;
        this.target = target;
        this.deadlineNanos = deadlineNanos;
        this.found = found;
        this.failed = failed;
        untried.add(target.endpoint());
        if (!target.member().equals(MemberLinks.ANY)) untried.addAll(otherEndpoints());
    }

    /** The configured endpoints except the target. Skips unresponsive ones if any responds. */
    private List<Endpoint> otherEndpoints() {
        List<Endpoint> others = new ArrayList<>(core.routing.configured());
        if (!others.stream().allMatch(core.routing::isSilent))
            others.removeIf(core.routing::isSilent);
        others.remove(target.endpoint());
        return others;
    }

    /** Makes the next connection, or ends the search. */
    void next() {
        if (isOver) return;
        Optional<Path> byAnother = core.memberLinks.known(target);
        if (byAnother.isPresent()) {
            succeed(byAnother.get());
            return;
        }
        boolean mayDial = !core.isClosed() && System.nanoTime() - deadlineNanos < 0;
        if (mayDial && !untried.isEmpty()) {
            dial(untried.remove());
        } else if (mayDial && !balancers.isEmpty() && redials < redialsMax) {
            redials++;
            dial(balancers.remove());
        } else if (probes.isEmpty()) {
            isOver = true;
            failed.accept(firstFailure.orElseGet(this::notBegun));
        }
    }

    private Failure notBegun() {
        return core.isClosed()
                ? Failures.CLIENT_IS_CLOSED
                : Failures.notDone(Reason.DEADLINE_PASSED, "no answer in time");
    }

    private void dial(Endpoint endpoint) {
        if (core.routing.mayBeBalanced(endpoint)) balancers.add(endpoint);
        int number = ++dials;
        core.loop.schedule(
                HEDGE_NANOS,
                () -> {
                    if (dials == number) next();
                });
        Link link = core.links.to(endpoint).another(System.nanoTime());
        var probe = new Probe(number, new Path(endpoint, link));
        probes.add(probe);
        probe.requestStatus(MemberLinks.ANY, probe::met);
    }

    private void succeed(Path path) {
        isOver = true;
        List.copyOf(probes).forEach(probe -> probe.call.cancel());
        found.accept(path);
    }

    /** Sends the status requests that find out which member answers on one new connection. */
    private final class Probe {
        private final int number;
        private final Path path;
        private Call<?, ?> call;
        private boolean isKept;
        private boolean isNoted;

        Probe(int number, Path path) {
            this.number = number;
            this.path = path;
        }

        void requestStatus(String member, Consumer<StatusResponse> then) {
            var method = ClusterGrpc.getStatusMethod();
            var request = StatusRequest.getDefaultInstance();
            var handler = ResponseHandler.of(StatusResponse::getHeader, then, this::failed);
            call = path.call(core.routes.first, member, deadlineNanos, method, request, handler);
            call.asBackground().run();
        }

        private void failed(Failure why) {
            note(why);
            if (!why.reason().mayPass()) balancers.remove(path.endpoint());
            giveUp();
        }

        void met(StatusResponse status) {
            String node = status.getHeader().getNode();
            isKept = !node.isEmpty() && core.memberLinks.offer(node, path);
            if (target.is(node) || isOver) {
                end(status);
                return;
            }
            note(target.missed(path.endpoint(), node));
            if (met.add(node)) redials = 0;
            List<Member> members = status.getMembersList();
            boolean isUp =
                    members.stream().anyMatch(its -> target.is(its.getId()) && its.getConnected());
            redialsMax = Math.max(redialsMax, members.size() * (isUp ? ROUNDS_MAX : 1));
            if (isAtOwnAddress(status)) balancers.remove(path.endpoint());
            if (isUp) requestStatus(target.member(), this::end);
            else giveUp();
        }

        private boolean isAtOwnAddress(StatusResponse status) {
            return status.getMembersList().stream()
                    .filter(peer -> peer.getClientAddress().equals(path.endpoint().address()))
                    .map(Member::getId)
                    .toList()
                    .equals(List.of(status.getHeader().getNode()));
        }

        /**
         * Accepts this connection if the response came from the wanted member. The check is needed
         * because a member of an older release answers the request instead of forwarding it. If
         * another lookup has found a connection meanwhile, this method gives up, because replacing
         * the other connection would leak it.
         */
        private void end(StatusResponse status) {
            boolean hasAnother = !core.memberLinks.known(target).orElse(path).equals(path);
            if (isOver || hasAnother || !target.is(status.getHeader().getNode())) {
                giveUp();
                return;
            }
            probes.remove(this);
            succeed(path);
        }

        /**
         * Records this connection's failure. The lookup reports only one failure to its caller: the
         * first failure at the member's own address or, if there is none, the earliest failure at
         * any address.
         */
        private void note(Failure why) {
            boolean isFirst = number == 1 && !isNoted;
            if (isFirst || firstFailure.isEmpty()) firstFailure = Optional.of(why);
            isNoted = true;
        }

        private void giveUp() {
            probes.remove(this);
            if (!isKept) path.close();
            next();
        }
    }
}
