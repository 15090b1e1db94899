package io.quorate.core.planner;

import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaMove;

import java.util.List;

/**
 * The planner's result: the placement changes to propose now, such as beginning or cancelling a
 * move, and the reasons why other needed moves cannot begin.
 */
public record MovePlan(List<PlacementChange> changes, List<Obstacle> obstacles) {

    /**
     * A replica move that a group needs but that cannot begin now.
     *
     * @param reason why the move is needed
     * @param why what blocks the move, as text for the operator
     */
    public record Obstacle(GroupId group, ReplicaMove.Reason reason, String why) {}
}
