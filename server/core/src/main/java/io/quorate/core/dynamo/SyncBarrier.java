package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.ClockReport;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Detects when every replica has all writes that any replica had at one point in time. */
final class SyncBarrier {

    private Optional<DotSet> writes = Optional.empty();

    /**
     * The replicas that have not yet reported having all the writes that this barrier waits for.
     * Those writes are chosen once, as soon as every replica is serving and has sent a complete
     * report: they are all the writes in any of these reports.
     */
    List<NodeId> behind(Map<NodeId, ClockReport> reports) {
        if (writes.isEmpty() && reports.values().stream().allMatch(ClockReport::isSteady))
            writes = reports.values().stream().map(ClockReport::seen).reduce(DotSet::with);
        var behind = new TreeMap<>(reports);
        DotSet awaited = writes.orElse(DotSet.NONE);
        behind.values().removeIf(report -> report.isSteady() && report.seen().covers(awaited));
        return behind.keySet().stream().toList();
    }
}
