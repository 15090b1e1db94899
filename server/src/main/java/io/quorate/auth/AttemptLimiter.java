package io.quorate.auth;

import io.grpc.StatusRuntimeException;
import io.quorate.auth.limit.TokenBucket;
import io.quorate.call.AccessErrors;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Rate-limits the attempts of each address or user. A token bucket: a burst of {@code
 * ATTEMPTS_AT_ONCE}, then one attempt a second. Used on the event loop.
 */
final class AttemptLimiter {

    static final int ATTEMPTS_AT_ONCE = 10;

    private static final int SOURCES_MAX = 16_384;

    private final RecentlyUsed<String, TokenBucket> buckets = new RecentlyUsed<>(SOURCES_MAX);

    private final String what;
    private final LongSupplier clock;

    /** {@code what} names the limited action in error messages, such as "attempts to sign in". */
    AttemptLimiter(String what, LongSupplier clock) {
        this.what = what;
        this.clock = clock;
    }

    /** A limiter for failed sign-ins. It counts them per client address, never per user name. */
    static AttemptLimiter ofSignIns(LongSupplier clock) {
        return new AttemptLimiter("attempts to sign in from this address", clock);
    }

    /** Uses up one attempt of this address or user. If none is left, returns the error to send. */
    Optional<StatusRuntimeException> take(String source) {
        Optional<StatusRuntimeException> refusal = whyNot(source);
        if (refusal.isEmpty()) charge(source);
        return refusal;
    }

    /** The error to send if this address or user has no attempt left; empty if it has one. */
    Optional<StatusRuntimeException> whyNot(String source) {
        long waitNanos =
                buckets.get(network(source))
                        .map(bucket -> bucket.waitNanos(clock.getAsLong()))
                        .orElse(0L);
        return waitNanos == 0
                ? Optional.empty()
                : Optional.of(
                        AccessErrors.tooMany(what, TimeUnit.NANOSECONDS.toMillis(waitNanos) + 1));
    }

    void charge(String source) {
        long now = clock.getAsLong();
        TokenBucket bucket =
                buckets.get(network(source))
                        .orElseGet(() -> TokenBucket.onePerSecond(ATTEMPTS_AT_ONCE, now));
        bucket.take(1, now);
        buckets.put(network(source), bucket);
    }

    /**
     * The rate-limit key of an address or user. An IPv6 address is cut to its /64 prefix, because
     * one host may own that whole prefix.
     */
    static String network(String source) {
        return source.indexOf(':') < 0
                ? source
                : String.join(":", Stream.of(source.split(":", -1)).limit(4).toList());
    }
}
