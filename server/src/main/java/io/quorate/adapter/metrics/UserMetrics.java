package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;

import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The metrics of authentication, user limits and the audit log. No label holds a user name. Safe to
 * share between threads.
 */
public final class UserMetrics {

    private final Meters meters;
    private final Counter anonymous;

    UserMetrics(Meters meters) {
        this.meters = meters;
        this.anonymous =
                meters.counter(
                        "quorate.anonymous.calls",
                        "Requests without a credential that were let in while users are on");
    }

    /** Registers the metrics of authentication. */
    public void watch(
            BooleanSupplier areOn, BooleanSupplier areRightsTooStale, LongSupplier passwordHashes) {
        meters.gauge(
                "quorate.auth.enabled", "1 while users are on", () -> areOn.getAsBoolean() ? 1 : 0);
        meters.gauge(
                "quorate.auth.rights.too.stale",
                "1 while this node refuses users, because group 1 has had no leader for too long",
                () -> areOn.getAsBoolean() && areRightsTooStale.getAsBoolean() ? 1 : 0);
        meters.counter(
                "quorate.auth.password.hashes",
                "Passwords that were checked by their slow hash",
                this,
                () -> (double) passwordHashes.getAsLong());
    }

    /** Registers the metrics of the audit log. */
    public void watchAudit(BooleanSupplier isFailing, LongSupplier lostLines) {
        meters.gauge(
                "quorate.audit.failing",
                "1 while the audit log cannot be written",
                () -> isFailing.getAsBoolean() ? 1 : 0);
        meters.counter(
                "quorate.audit.lines.lost",
                "Lines that the audit log lacks",
                this,
                () -> (double) lostLines.getAsLong());
    }

    /** A request without a credential was let in. */
    public void anonymousRequest() {
        anonymous.increment();
    }

    /** Registers the counter of refusals for one reason; the result increments it. */
    public Runnable refusals(Enum<?> reason) {
        return meters.counter(
                        "quorate.auth.refusals",
                        "Requests that were refused for their user's sake",
                        tag("reason", reason))
                ::increment;
    }

    /** Registers the counter of sign-ins with one outcome; the result increments it. */
    public Runnable signIns(Enum<?> outcome) {
        return meters.counter(
                        "quorate.auth.sign.ins",
                        "Attempts to sign in with a password",
                        tag("outcome", outcome))
                ::increment;
    }

    private static Tags tag(String name, Enum<?> value) {
        return Tags.of(name, value.name().toLowerCase(Locale.ROOT));
    }
}
