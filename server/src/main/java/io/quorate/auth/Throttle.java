package io.quorate.auth;

import io.grpc.StatusRuntimeException;
import io.quorate.call.AccessErrors;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Rate-limits the attempts of each address or user. A token bucket: a burst of {@code
 * ATTEMPTS_AT_ONCE}, then one attempt a second. Used on the event loop.
 */
final class Throttle {

    static final int ATTEMPTS_AT_ONCE = 10;

    private static final long NANOS_PER_ATTEMPT = 1_000_000_000;
    private static final int SOURCES_MAX = 16_384;

    /** For each source of attempts, the time at which its token bucket is full again. */
    private final RecentlyUsed<String, Long> paidNanos = new RecentlyUsed<>(SOURCES_MAX);

    private final String what;
    private final LongSupplier clock;

    /** {@code what} names the limited action in error messages, such as "attempts to sign in". */
    Throttle(String what, LongSupplier clock) {
        this.what = what;
        this.clock = clock;
    }

    /** A limiter for failed sign-ins. It limits the client's address, never the named user. */
    static Throttle ofSignIns(LongSupplier clock) {
        return new Throttle("attempts to sign in from this address", clock);
    }

    /** Uses up one attempt of this address or user. If none is left, returns the error to send. */
    Optional<StatusRuntimeException> take(String source) {
        Optional<StatusRuntimeException> refusal = whyNot(source);
        if (refusal.isEmpty()) charge(source);
        return refusal;
    }

    /** The error to send if this address or user has no attempt left; empty if it has one. */
    Optional<StatusRuntimeException> whyNot(String source) {
        long waitNanos = debtNanos(source) - (ATTEMPTS_AT_ONCE - 1) * NANOS_PER_ATTEMPT;
        return waitNanos <= 0
                ? Optional.empty()
                : Optional.of(
                        AccessErrors.tooMany(what, TimeUnit.NANOSECONDS.toMillis(waitNanos) + 1));
    }

    void charge(String source) {
        paidNanos.put(network(source), clock.getAsLong() + debtNanos(source) + NANOS_PER_ATTEMPT);
    }

    private long debtNanos(String source) {
        return paidNanos
                .get(network(source))
                .map(paid -> Math.max(0, paid - clock.getAsLong()))
                .orElse(0L);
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
