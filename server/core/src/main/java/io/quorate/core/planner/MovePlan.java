package io.quorate.core.planner;

import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaMove;

import java.util.List;

/** The moves to begin or to call off now, and what keeps the others from beginning. */
public record MovePlan(List<PlacementChange> changes, List<Obstacle> obstacles) {

    /** A group needs a move for some reason, and cannot have it now. {@code why} is for people. */
    public record Obstacle(GroupId group, ReplicaMove.Reason reason, String why) {}
}
