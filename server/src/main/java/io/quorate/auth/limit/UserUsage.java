package io.quorate.auth.limit;

import io.quorate.call.CallListener.Refusal;

import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** One user's current resource usage at this member. Callers synchronize on it. */
final class UserUsage {

    /**
     * The retry delay suggested to a user who has too many connections or watches. The value is a
     * guess, because the node cannot know when one of those will close.
     */
    private static final long PLACE_RETRY_MILLIS = 1_000;

    private static final long MEMORY_RETRY_MILLIS = 20;

    record Excess(Refusal limit, String what, long retryAfterMs) {}

    private final UserLimits limits;
    private final long requestBytesMax;
    private final long responseBytesMax;
    private final TokenBucket requests;
    private final TokenBucket renewals;
    private final TokenBucket lockPolls;
    private final TokenBucket bytes;
    private final Set<InetSocketAddress> connections = new HashSet<>();
    private long chargedNanos;
    private long watches;
    private long requestBytes;
    private long responseBytes;

    /**
     * {@code requestBudget} and {@code responseBudget} are the whole node's memory budgets, in
     * bytes. {@code limits} sets the percentage of each that this user may take.
     */
    UserUsage(UserLimits limits, long requestBudget, long responseBudget, long nowNanos) {
        this.limits = limits;
        this.chargedNanos = nowNanos;
        this.requestBytesMax = requestBudget / 100 * limits.memoryPercent();
        this.responseBytesMax = responseBudget / 100 * limits.memoryPercent();
        this.requests = TokenBucket.perSecond(limits.requestsPerSecond(), nowNanos);
        this.renewals = TokenBucket.perSecond(limits.requestsPerSecond(), nowNanos);
        this.lockPolls = TokenBucket.perSecond(limits.requestsPerSecond(), nowNanos);
        this.bytes = TokenBucket.perSecond(limits.bytesPerSecond(), nowNanos);
    }

    /** The limit that a request would exceed, if any. */
    Optional<Excess> excess(RequestCost cost, InetSocketAddress connection, long nowNanos) {
        if (!connections.contains(connection)
                && isReached(connections.size(), limits.connections())) {
            return excess(Refusal.USER_CONNECTIONS, "connections", PLACE_RETRY_MILLIS);
        }
        if (cost.kind() == RequestCost.Kind.RENEWAL) {
            return excess(renewals, Refusal.USER_REQUESTS, "renewals a second", nowNanos);
        }
        if (cost.kind() == RequestCost.Kind.WATCH && isReached(watches, limits.watches())) {
            return excess(Refusal.USER_WATCHES, "watches", PLACE_RETRY_MILLIS);
        }
        if (isReached(requestBytes, requestBytesMax)) {
            return excess(Refusal.USER_MEMORY, "bytes of unanswered requests", MEMORY_RETRY_MILLIS);
        }
        if (isReached(responseBytes, responseBytesMax)) {
            return excess(Refusal.USER_MEMORY, "bytes of unread responses", MEMORY_RETRY_MILLIS);
        }
        return excess(rateOf(cost), Refusal.USER_REQUESTS, "requests a second", nowNanos)
                .or(() -> excess(bytes, Refusal.USER_BYTES, "bytes a second", nowNanos));
    }

    private TokenBucket rateOf(RequestCost cost) {
        return switch (cost.kind()) {
            case ORDINARY, WATCH -> requests;
            case RENEWAL -> renewals;
            case LOCK_POLL -> lockPolls;
        };
    }

    private static boolean isReached(long used, long max) {
        return max > 0 && used >= max;
    }

    private static Optional<Excess> excess(
            TokenBucket rate, Refusal limit, String what, long nowNanos) {
        long waitNanos = rate.waitNanos(nowNanos);
        return waitNanos == 0
                ? Optional.empty()
                : excess(limit, what, TimeUnit.NANOSECONDS.toMillis(waitNanos) + 1);
    }

    private static Optional<Excess> excess(Refusal limit, String what, long retryAfterMs) {
        return Optional.of(new Excess(limit, what, retryAfterMs));
    }

    void charge(RequestCost cost, long nowNanos) {
        rateOf(cost).take(cost.operations(), nowNanos);
        chargeBytes(cost.bytes(), nowNanos);
    }

    void chargeBytes(long count, long nowNanos) {
        bytes.take(count, nowNanos);
        chargedNanos = nowNanos;
    }

    synchronized boolean isIdleSince(long nanos) {
        return chargedNanos - nanos < 0
                && connections.isEmpty()
                && watches + requestBytes + responseBytes == 0;
    }

    /**
     * Records a connection, so that it counts toward the user's connection limit. Returns false if
     * the connection is already recorded, or if the user has no such limit.
     */
    boolean connected(InetSocketAddress connection) {
        return limits.connections() > 0 && connections.add(connection);
    }

    synchronized void disconnected(InetSocketAddress connection) {
        connections.remove(connection);
    }

    void addWatches(int change) {
        watches += change;
    }

    void addRequestBytes(long change) {
        requestBytes += change;
    }

    void addResponseBytes(long change) {
        responseBytes += change;
    }
}
