package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.replica.Scheduler;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;

import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Runs the simulation until a condition holds for a group, or the group has ended. Fails if that
 * takes too long.
 */
record ProgressWaiter(SimulatedGroup group, SimulatedCluster cluster) {

    static final long NANOS_MAX = 60_000_000_000L;

    /** Whether all is well is looked at no more often than this, in events. */
    private static final int EVENTS_BETWEEN_CHECKS = 32;

    void until(String what, BooleanSupplier isSo) {
        until(what, isSo, NANOS_MAX);
    }

    void until(String what, BooleanSupplier isSo, long nanosMax) {
        Scheduler scheduler = group.world().scheduler();
        long deadline = scheduler.nowNanos() + nanosMax;
        while (!group.hasEnded() && !isSo.getAsBoolean()) {
            for (int i = 0; i < EVENTS_BETWEEN_CHECKS; i++) {
                if (scheduler.nowNanos() < deadline && scheduler.next()) continue;
                if (isSo.getAsBoolean()) return;
                throw new InvariantViolation(
                        "never in " + group.id() + ": " + what + "\n" + statuses());
            }
        }
    }

    private String statuses() {
        var lines = new StringBuilder();
        for (SimulatedHost host : cluster.hosts()) {
            Optional<ReplicaStatus> status = host.replica(group.id()).map(SimulatedReplica::status);
            lines.append(host.id())
                    .append(host.isLost() ? " lost " : " ")
                    .append(status.map(Object::toString).orElse("down"))
                    .append('\n');
        }
        return lines.toString();
    }
}
