package io.quorate.adapter.metrics;

import io.quorate.core.engine.OpenSlots;

import java.util.function.Supplier;

/** The metrics of undecided Paxos slots, summed over all groups. */
final class SlotMetrics {

    private SlotMetrics() {}

    static void bindTo(Meters meters, Supplier<NodeStats> stats) {
        meters.gauge(
                "quorate.paxos.open.slots",
                "Slots that this node has accepted and not learned",
                () -> stats.get().sum(group -> slots(group).accepted()));
        meters.gauge(
                "quorate.paxos.missing.slots",
                "Slots below those in which it holds no value",
                () -> stats.get().sum(group -> slots(group).missing()));
    }

    private static OpenSlots slots(GroupSample group) {
        return group.replica().engine().openSlots();
    }
}
