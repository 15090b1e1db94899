package io.quorate.cli.standby;

import io.quorate.cli.output.Json;
import io.quorate.client.Standby;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Formats the lags of a site's groups. */
final class LagFormatter {

    private LagFormatter() {}

    static String seconds(Duration lag) {
        return String.format(Locale.ROOT, "%.1fs", Math.ceilDiv(lag.toMillis(), 100) / 10.0);
    }

    /** Adds the lags to the JSON as a list. A lag that is not known has no field {@code lag_ms}. */
    static Json json(Json json, List<Standby.Lag> lags) {
        json.list("lags");
        for (Standby.Lag lag : lags) {
            json.object().field("group", lag.group()).field("keyspace", lag.keyspace());
            lag.behind().ifPresent(behind -> json.field("lag_ms", behind.toMillis()));
            json.end();
        }
        return json.endList();
    }
}
