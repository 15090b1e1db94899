package io.quorate.simulation.world;

import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.Event;
import io.quorate.simulation.node.SimulatedHost;

/** Counts an engine's events as covered situations. */
public final class EngineEventCoverage {

    private EngineEventCoverage() {}

    public static void hit(World world, SimulatedHost host, Event event) {
        switch (event) {
            case Event.RoleChanged _, Event.LeaderChanged _ -> {}
            case Event.CampaignBegan _ -> world.hit(Situation.CAMPAIGN);
            case Event.SteppedDown(long _, String why) -> {
                world.hit(Situation.LEADER_STEPPED_DOWN);
                if (why.contains("disk")) world.hit(Situation.LEADER_RESIGNED_FOR_ITS_DISK);
            }
            case Event.MembersChanged _ -> world.hit(Situation.MEMBERSHIP_IN_FORCE);
            case Event.TransferBegan _ ->
                    world.hit(
                            world.group().isFirst()
                                    ? Situation.HAND_OVER_BEGAN
                                    : Situation.GROUP_HANDED_OVER);
            case Event.TransferFailed _ -> world.hit(Situation.HAND_OVER_FAILED);
            case Event.Removed _ -> world.hit(Situation.TOLD_OF_ITS_REMOVAL);
            case Event.HoleFound _ -> world.hit(Situation.HOLE_FOUND);
            case Event.Repaired _ -> {
                world.hit(Situation.HOLE_MENDED);
                host.corruption().repaired(world.group());
            }
            case Event.MalformedMessage malformed ->
                    throw new InvariantViolation(host.id() + " was sent nonsense: " + malformed);
        }
    }
}
