package io.quorate.adapter.metrics;

import io.quorate.core.store.StoreStats;
import io.quorate.core.swim.SwimStatus;
import io.quorate.replica.Idle;
import io.quorate.replica.placement.PlacementStatus;
import io.quorate.replica.standby.StandbyStatus;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** What goes into a scrape, and what comes out. */
final class MetricSamples {

    static final StoreStats STORE =
            new StoreStats(
                    List.of(
                            new StoreStats.Family("latest", 1, 10, 1, 5, 0),
                            new StoreStats.Family("meta", 1, 20, 1, 5, 0)),
                    7,
                    0,
                    2,
                    true,
                    0);

    private MetricSamples() {}

    static NodeSample of(List<GroupSample> groups, List<RingSample> rings) {
        var census =
                new NodeStats(
                        groups,
                        rings,
                        List.of(),
                        new SwimStatus(new TreeMap<>(), List.of(), 0, 0),
                        Idle.TXNS,
                        StandbyStatus.NONE,
                        PlacementStatus.NONE);
        return new NodeSample(
                groups.getFirst().replica(),
                census,
                5,
                6,
                7,
                8,
                new CallsSample(9, 10, 11, 12),
                new DiskSample(50, 1_000, 3_000, 9_000),
                Optional.of(STORE));
    }

    static double value(String scrape, String series) {
        return scrape.lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + series + "\n" + scrape));
    }
}
