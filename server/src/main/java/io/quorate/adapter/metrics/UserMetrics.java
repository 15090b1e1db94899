package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Tags;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Metrics of authentication, user limits and the audit log. No label names a user. Thread-safe. */
public final class UserMetrics {

    private final Meters meters;

    UserMetrics(Meters meters) {
        this.meters = meters;
    }

    public void watch(
            BooleanSupplier areOn, BooleanSupplier areRightsTooStale, LongSupplier passwordHashes) {
        meters.flag("quorate.auth.enabled", "1 while users are on", areOn);
        meters.flag(
                "quorate.auth.rights.too.stale",
                "1 while this node refuses users, because group 1 has had no leader for too long",
                () -> areOn.getAsBoolean() && areRightsTooStale.getAsBoolean());
        meters.counter(
                "quorate.auth.password.hashes",
                "Passwords that were checked by their slow hash",
                Tags.empty(),
                passwordHashes::getAsLong);
    }

    public void watchAudit(BooleanSupplier isFailing, LongSupplier lostLines) {
        meters.flag("quorate.audit.failing", "1 while the audit log cannot be written", isFailing);
        meters.counter(
                "quorate.audit.lines.lost",
                "Lines that the audit log lacks",
                Tags.empty(),
                lostLines::getAsLong);
    }

    /** Registers the counter of refusals for one reason. Returns the action that increments it. */
    public Runnable refusals(Enum<?> reason) {
        String help = "Requests that were refused for their user's sake";
        return meters.counter("quorate.auth.refusals", help, Meters.label("reason", reason))
                ::increment;
    }

    /** Registers the sign-in counter for an outcome, and returns an action that increments it. */
    public Runnable signIns(Enum<?> outcome) {
        String help = "Attempts to sign in with a password";
        return meters.counter("quorate.auth.sign.ins", help, Meters.label("outcome", outcome))
                ::increment;
    }
}
