package io.quorate.client.internal.call;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Endpoint;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.Member;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Polls for the members' addresses while the client is in use, but not while it is idle. Polling
 * finds members that have moved, even if there is no leader or all configured addresses are out of
 * date. It also detects when an unresponsive endpoint is back. Owned by the event loop.
 */
final class MemberDiscovery {

    /** How often to poll while a member is unresponsive, and the timeout of each poll. */
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** While all members respond, poll them only once per this many {@code INTERVAL_NANOS}. */
    private static final int CALM_INTERVALS = 10;

    /** An unresponsive endpoint is probed once in this many poll intervals. */
    private static final int PROBE_INTERVALS = 5;

    private final ClientContext core;
    private boolean isUsed;
    private boolean isRunning;
    private int intervals;
    private long intervalsInAll;

    MemberDiscovery(ClientContext core) {
        this.core = core;
    }

    /** Notes that a call has begun, and starts polling if it has stopped. */
    void markUsed() {
        isUsed = true;
        if (isRunning) return;
        isRunning = true;
        core.loop.schedule(INTERVAL_NANOS, this::intervalPassed);
    }

    private void intervalPassed() {
        if (core.isClosed() || (!isUsed && !core.hasCalls())) {
            isRunning = false;
            return;
        }
        intervals++;
        boolean isDue = core.routing.missesMember() || (isUsed && intervals >= CALM_INTERVALS);
        if (isDue) requestStatus();
        if (++intervalsInAll % PROBE_INTERVALS == 0) probeSilent();
        isUsed = false;
        core.loop.schedule(INTERVAL_NANOS, this::intervalPassed);
    }

    private void requestStatus() {
        intervals = 0;
        long deadline = System.nanoTime() + INTERVAL_NANOS;
        var machine = new CallMachine(core.routing, CallKind.LINEARIZABLE_READ, deadline);
        // A failed poll is ignored: the next interval brings another attempt.
        requestStatus(machine, this::learnMembers);
    }

    /**
     * Sends a status request to each unresponsive endpoint, so that no user's call has to find out
     * whether it is back. The content of the response may be stale, and is ignored.
     */
    private void probeSilent() {
        long deadline = System.nanoTime() + INTERVAL_NANOS;
        for (Endpoint endpoint : core.routing.configured()) {
            if (core.routing.isSilent(endpoint))
                requestStatus(CallMachine.askOne(core.routing, endpoint, deadline), status -> {});
        }
    }

    private void requestStatus(CallMachine machine, Consumer<StatusResponse> then) {
        var method = ClusterGrpc.getStatusMethod();
        var request = StatusRequest.getDefaultInstance();
        var handler = ResponseHandler.of(StatusResponse::getHeader, then, why -> {});
        new UnaryCall<>(core.routes.first, method, request, machine, handler).asBackground().run();
    }

    private void learnMembers(StatusResponse status) {
        if (status.getHeader().getClusterId() != core.routing.clusterId()) return;
        Map<String, String> addresses = new LinkedHashMap<>();
        for (Member member : status.getMembersList()) {
            if (member.getClientAddress().isEmpty()) continue;
            addresses.put(member.getId(), member.getClientAddress());
        }
        core.routing.learnMembers(addresses);
    }
}
