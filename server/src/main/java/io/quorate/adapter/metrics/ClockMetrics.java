package io.quorate.adapter.metrics;

import io.quorate.core.clock.Estimate;

import java.util.Optional;
import java.util.function.Supplier;

/** The metrics of this node's wall clock. */
final class ClockMetrics {

    private ClockMetrics() {}

    static void bindTo(Meters meters, Supplier<Optional<Estimate>> offset) {
        meters.gauge(
                "quorate.clock.offset.seconds",
                "How far this node's clock is ahead of the members' median; NaN if unknown",
                () -> offset.get().map(its -> its.middle() / 1e6).orElse(Double.NaN));
        meters.gauge(
                "quorate.clock.error.seconds",
                "How far the true offset may be from that",
                () -> offset.get().map(its -> its.error() / 1e6).orElse(Double.NaN));
    }
}
