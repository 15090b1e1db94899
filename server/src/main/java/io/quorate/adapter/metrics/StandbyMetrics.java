package io.quorate.adapter.metrics;

import java.util.function.Supplier;

/** The metrics of standby sites. */
final class StandbyMetrics {

    private StandbyMetrics() {}

    static void bindTo(Meters meters, Supplier<NodeStats> stats) {
        meters.gauge(
                "quorate.standby.lag.seconds",
                "The greatest lag of any group in a standby site; +Inf if not known, NaN without"
                        + " one",
                () -> stats.get().standby().lagSecondsMax());
        meters.gauge(
                "quorate.standby.fenced",
                "1 while this node is frozen, fenced, or stopped by the standby timeout",
                () -> stats.get().standby().fence().isPresent() ? 1 : 0);
    }
}
