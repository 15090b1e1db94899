package io.quorate.simulation;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.simulation.fault.FaultKind;
import io.quorate.simulation.world.Randomness;

import java.util.List;
import java.util.SplittableRandom;

/**
 * The nodes of a run with placed groups.
 *
 * @param nodes the first members. The first {@code voters} of them vote in group 1
 * @param zones how many zones the nodes take turns in; 0 if they name none
 * @param nodesPerHost how many nodes of a zone share a machine
 * @param copiesMin below three only if no disk is lost and no member is removed
 * @param endsWithRecovery whether the only site loses members permanently, and recovers without
 *     them
 */
public record PlacementPlan(
        int nodes,
        int voters,
        int zones,
        int nodesPerHost,
        int copiesMin,
        long repairAfterNanos,
        boolean endsWithRecovery) {

    /** Reports come as often, compared with elections, as on a real node. */
    public static final long REPORT_NANOS = 300_000_000;

    private static final List<FaultKind> LOSSES =
            List.of(FaultKind.DAMAGE, FaultKind.ROT, FaultKind.LOSE_DISK, FaultKind.CHANGE_MEMBERS);

    static PlacementPlan draw(SplittableRandom random, SwarmConfig swarm) {
        int nodes = List.of(4, 5, 6, 6, 7, 9, 9).get(random.nextInt(7));
        return new PlacementPlan(
                nodes,
                nodes > 5 && random.nextInt(4) == 0 ? 5 : 3,
                List.of(0, 2, 3, 3).get(random.nextInt(4)),
                1 + random.nextInt(2),
                LOSSES.stream().anyMatch(swarm.meanNanos()::containsKey) ? 3 : 1,
                Randomness.logarithmic(random, 200_000_000, 3_000_000_000L),
                false);
    }

    PlacementPlan withNodes(int count) {
        return new PlacementPlan(
                count, 3, zones, nodesPerHost, copiesMin, repairAfterNanos, endsWithRecovery);
    }

    PlacementPlan withMostNodes() {
        return withNodes(Members.MEMBERS_MAX);
    }

    PlacementPlan withRecovery() {
        return new PlacementPlan(
                nodes, voters, zones, nodesPerHost, copiesMin, repairAfterNanos, true);
    }

    public String zoneOf(NodeId node) {
        return zones == 0 ? "" : "z" + index(node) % zones;
    }

    public String hostOf(NodeId node) {
        return zoneOf(node) + "h" + index(node) / (Math.max(1, zones) * nodesPerHost);
    }

    private static int index(NodeId node) {
        return Integer.parseInt(node.name().substring(1)) - 1;
    }

    /** Mostly three. */
    public int anyCopies(SplittableRandom random) {
        return random.nextInt(3) > 0 ? 3 : random.nextInt(copiesMin, 6);
    }
}
