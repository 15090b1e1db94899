package io.quorate.auth.limit;

import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.quorate.call.AccessErrors;
import io.quorate.call.CallListener;
import io.quorate.call.memory.CallMemory;
import io.quorate.core.access.Caller;
import io.quorate.transport.ConnectionTracker;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Enforces the per-user limits on calls that arrive at the client port. Calls that another member
 * forwards are not counted here, because that member has already counted them. Runs on the event
 * loop.
 */
public final class UserLimiter {

    private static final long EXTERNAL_IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final UserLimits limits;
    private final CallMemory memory;
    private final ConnectionTracker connections;
    private final CallListener calls;
    private final LongSupplier clock;
    private final Map<Long, UserUsage> users = new HashMap<>();

    /** The {@code clock} is monotonic, in nanoseconds. */
    public UserLimiter(
            UserLimits limits,
            CallMemory memory,
            ConnectionTracker connections,
            CallListener calls,
            LongSupplier clock) {
        this.limits = limits;
        this.memory = memory;
        this.connections = connections;
        this.calls = calls;
        this.clock = clock;
    }

    /** Starts counting a call against the limits of the user with this id. */
    public CallUsage open(long user, ServerCall<?, ?> call) {
        long requests = memory.requests().bytesMax();
        long responses = memory.responses().bytesMax();
        UserUsage usage =
                users.computeIfAbsent(
                        user, _ -> new UserUsage(limits, requests, responses, nowNanos()));
        return new CallUsage(this, usage, call);
    }

    /** Forgets the users that were deleted. */
    public void retain(LongPredicate exists) {
        users.keySet().removeIf(user -> !Caller.isExternal(user) && !exists.test(user));
    }

    /**
     * Drops the usage records of idle single sign-on users. Such users are never deleted, so their
     * records would otherwise pile up.
     */
    public void forgetIdleExternalUsers() {
        long since = nowNanos() - EXTERNAL_IDLE_NANOS;
        users.entrySet()
                .removeIf(entry ->
                        Caller.isExternal(entry.getKey()) && entry.getValue().isIdleSince(since));
    }

    long nowNanos() {
        return clock.getAsLong();
    }

    /** Counts the call's connection toward the user's limit, until that connection closes. */
    void connect(UserUsage user, ServerCall<?, ?> call, InetSocketAddress from) {
        if (!user.connected(from)) return;
        Runnable closed = () -> user.disconnected(from);
        connections
                .of(call)
                .ifPresentOrElse(open -> open.closeFuture().addListener(_ -> closed.run()), closed);
    }

    StatusRuntimeException refusal(UserUsage.Excess excess) {
        calls.refused(excess.limit());
        return AccessErrors.tooMany(
                excess.what() + " of this user at this member", excess.retryAfterMs());
    }
}
