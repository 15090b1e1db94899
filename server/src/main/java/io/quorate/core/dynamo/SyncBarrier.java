package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.ClockReport;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds out when each replica has the writes that any of them had at one time. */
final class SyncBarrier {

    private Optional<DotSet> writes = Optional.empty();

    /**
     * The replicas that still lack some. The first reports that show all their writes decide which
     * are meant.
     *
     * @param reports of all replicas
     */
    List<NodeId> behind(Map<NodeId, ClockReport> reports) {
        if (writes.isEmpty() && reports.values().stream().allMatch(ClockReport::isSteady))
            writes = reports.values().stream().map(ClockReport::seen).reduce(DotSet::with);
        return reports.keySet().stream()
                .filter(
                        replica ->
                                !reports.get(replica).isSteady()
                                        || !reports.get(replica)
                                                .seen()
                                                .covers(writes.orElse(DotSet.NONE)))
                .toList();
    }
}
