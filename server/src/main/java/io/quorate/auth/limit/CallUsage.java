package io.quorate.auth.limit;

import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.quorate.call.memory.CallMeter;
import io.quorate.transport.RemoteEnd;
import io.quorate.v1.PipelineResponse;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/**
 * Tracks what one call counts toward its user's limits, such as memory and open watches. Requests
 * arrive on the event loop but responses are sent from any thread, so all state is guarded by the
 * lock of the user's {@code UserUsage}.
 */
public final class CallUsage {

    private final UserLimiter limiter;
    private final UserUsage user;
    private final ServerCall<?, ?> call;
    private final InetSocketAddress connection;

    /**
     * The requests that are not fully answered, oldest first. A request's memory counts toward the
     * user's limit while the request is in this queue.
     */
    private final Queue<RequestCost> unanswered = new ArrayDeque<>();

    /**
     * How many operations of the oldest unanswered request already have a result. A request can be
     * a batch of several operations, whose results may be sent in several responses.
     */
    private long answered;

    private long unreadBytes;
    private boolean isWatch;
    private boolean isEnded;

    CallUsage(UserLimiter limiter, UserUsage user, ServerCall<?, ?> call) {
        this.limiter = limiter;
        this.user = user;
        this.call = call;
        this.connection = RemoteEnd.of(call).address();
    }

    /**
     * Counts a request toward the user's limits, and returns empty. If the user has reached a
     * limit, does not count the request, and returns the error to send to the client.
     */
    public Optional<StatusRuntimeException> admit(
            Object request, RequestCost.Kind kind, CallMeter meter) {
        RequestCost cost = RequestCost.of(kind, request, meter);
        long now = limiter.nowNanos();
        meter.setUserResponseBytes(this::addResponseBytes);
        synchronized (user) {
            Optional<UserUsage.Excess> excess = user.excess(cost, connection, now);
            if (excess.isPresent()) return excess.map(limiter::refusal);
            limiter.connect(user, call, connection);
            user.charge(cost, now);
            if (cost.kind() == RequestCost.Kind.WATCH && !isWatch) {
                isWatch = true;
                user.addWatches(1);
            }
            unanswered.add(cost);
            user.addRequestBytes(cost.memoryBytes());
            return Optional.empty();
        }
    }

    private void addResponseBytes(long change) {
        synchronized (user) {
            user.addResponseBytes(change);
        }
    }

    /** Counts a response, before it is handed to the connection. */
    public void sent(Object response) {
        int bytes = RequestCost.bytesOf(response);
        synchronized (user) {
            if (isEnded) return;
            if (call.isReady()) drained();
            user.chargeBytes(bytes, limiter.nowNanos());
            user.addResponseBytes(bytes);
            unreadBytes += bytes;
            answered += response instanceof PipelineResponse batch ? batch.getResultsCount() : 1;
            while (!unanswered.isEmpty() && unanswered.element().operations() <= answered) {
                answered -= unanswered.element().operations();
                user.addRequestBytes(-unanswered.remove().memoryBytes());
            }
        }
    }

    /**
     * Called when the connection has sent all responses that it was given. Stops counting their
     * memory toward the user's limit.
     */
    public void drained() {
        synchronized (user) {
            user.addResponseBytes(-unreadBytes);
            unreadBytes = 0;
        }
    }

    /**
     * Called when the call ends. Stops counting the call's memory toward its user's limit. If the
     * call is a watch, also lowers the user's count of open watches.
     */
    public void ended() {
        synchronized (user) {
            if (isEnded) return;
            isEnded = true;
            drained();
            while (!unanswered.isEmpty()) user.addRequestBytes(-unanswered.remove().memoryBytes());
            if (isWatch) user.addWatches(-1);
        }
    }
}
