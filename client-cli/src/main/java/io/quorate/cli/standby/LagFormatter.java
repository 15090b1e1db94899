package io.quorate.cli.standby;

import io.quorate.cli.output.Json;
import io.quorate.client.Standby;

import java.time.Duration;
import java.util.Locale;

final class LagFormatter {

    private LagFormatter() {}

    static String seconds(Duration lag) {
        return String.format(Locale.ROOT, "%.1fs", Math.ceilDiv(lag.toMillis(), 100) / 10.0);
    }

    /** Writes a group's lag as fields of the open object. An unknown lag has no {@code lag_ms}. */
    static void fields(Json json, Standby.Lag lag) {
        json.field("group", lag.group()).field("keyspace", lag.keyspace());
        lag.behind().ifPresent(behind -> json.field("lag_ms", behind.toMillis()));
    }
}
