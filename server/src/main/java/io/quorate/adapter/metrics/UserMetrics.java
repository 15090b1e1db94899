package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;

import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The metrics of users, their limits and the audit log. None names a user. Safe to share between
 * threads.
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

    /** Connects the node's users. */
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

    /** Connects the audit log. */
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

    /** Exports the count of the refusals for a reason, and returns what counts one. */
    public Runnable refusals(Enum<?> reason) {
        return meters.counter(
                        "quorate.auth.refusals",
                        "Requests that were refused for their user's sake",
                        tag("reason", reason))
                ::increment;
    }

    /** Exports the count of the sign-ins with an outcome, and returns what counts one. */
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
