package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.Event;

/** Counts an engine's events as covered situations. */
final class Notes {

    private Notes() {}

    static void saw(World world, SimulatedHost host, Event event) {
        switch (event) {
            case Event.RoleChanged _, Event.LeaderChanged _ -> {}
            case Event.CampaignBegan _ -> world.saw(Situation.CAMPAIGN);
            case Event.SteppedDown(long _, String why) -> {
                world.saw(Situation.LEADER_STEPPED_DOWN);
                if (why.contains("disk")) world.saw(Situation.LEADER_RESIGNED_FOR_ITS_DISK);
            }
            case Event.MembersChanged _ -> world.saw(Situation.MEMBERSHIP_IN_FORCE);
            case Event.HandOverBegan _ ->
                    world.saw(
                            world.group().isFirst()
                                    ? Situation.HAND_OVER_BEGAN
                                    : Situation.GROUP_HANDED_OVER);
            case Event.HandOverFailed _ -> world.saw(Situation.HAND_OVER_FAILED);
            case Event.Removed _ -> world.saw(Situation.TOLD_OF_ITS_REMOVAL);
            case Event.HoleFound _ -> world.saw(Situation.HOLE_FOUND);
            case Event.Mended _ -> {
                world.saw(Situation.HOLE_MENDED);
                host.damage().mended(world.group());
            }
            case Event.MalformedMessage malformed ->
                    throw new InvariantViolation(host.id() + " was sent nonsense: " + malformed);
        }
    }
}
