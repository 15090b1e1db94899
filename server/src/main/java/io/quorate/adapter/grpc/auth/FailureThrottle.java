package io.quorate.adapter.grpc.auth;

import io.grpc.StatusRuntimeException;
import io.quorate.adapter.grpc.call.AccessErrors;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Slows an address that shows wrong credentials, and never the user whom they name. An address has
 * some attempts at once, and gains one more each second. On the loop.
 */
final class FailureThrottle {

    static final int ATTEMPTS_AT_ONCE = 10;

    private static final long NANOS_PER_ATTEMPT = 1_000_000_000;
    private static final int ADDRESSES_MAX = 16_384;

    /** When each address has all its attempts again. */
    private final RecentlyUsed<String, Long> paidNanos = new RecentlyUsed<>(ADDRESSES_MAX);

    private final LongSupplier clock;

    FailureThrottle(LongSupplier clock) {
        this.clock = clock;
    }

    /** The refusal of an address that has no attempt left. */
    Optional<StatusRuntimeException> whyNot(String address) {
        long waitNanos = debtNanos(address) - (ATTEMPTS_AT_ONCE - 1) * NANOS_PER_ATTEMPT;
        return waitNanos <= 0
                ? Optional.empty()
                : Optional.of(
                        AccessErrors.tooMany(
                                "attempts to sign in from this address",
                                TimeUnit.NANOSECONDS.toMillis(waitNanos) + 1));
    }

    void charge(String address) {
        paidNanos.put(network(address), clock.getAsLong() + debtNanos(address) + NANOS_PER_ATTEMPT);
    }

    /** An attempt that was charged in advance has not failed. */
    void refund(String address) {
        paidNanos.put(network(address), clock.getAsLong() + debtNanos(address) - NANOS_PER_ATTEMPT);
    }

    private long debtNanos(String address) {
        return paidNanos
                .get(network(address))
                .map(paid -> Math.max(0, paid - clock.getAsLong()))
                .orElse(0L);
    }

    /** One host may have all IPv6 addresses with the same first four groups. */
    private static String network(String address) {
        return address.indexOf(':') < 0
                ? address
                : String.join(":", Stream.of(address.split(":", -1)).limit(4).toList());
    }
}
