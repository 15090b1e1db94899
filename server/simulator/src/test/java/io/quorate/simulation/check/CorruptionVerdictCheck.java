package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.DigestVerdict;
import io.quorate.replica.digest.DigestEvent;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.Collections;
import java.util.SortedSet;

/**
 * Checks the corruption verdicts of one incarnation of a node: it quarantines no healthy state, and
 * serves no state that it knows to be corrupt.
 */
public final class CorruptionVerdictCheck {

    private final SimulatedHost host;
    private final World world;
    private boolean isQuarantined;
    private boolean hasInstalled;
    private SortedSet<NodeId> alarmed = Collections.emptySortedSet();

    public CorruptionVerdictCheck(SimulatedHost host, World world) {
        this.host = host;
        this.world = world;
    }

    public void onEvent(DigestEvent event) {
        world.event("notes", host.index(), event.getClass().getSimpleName().hashCode(), event);
        switch (event) {
            case DigestEvent.Compared(long _, DigestVerdict verdict) -> {
                world.hit(Situation.STATES_COMPARED);
                if (verdict instanceof DigestVerdict.Diverged) world.hit(Situation.STATES_DIVIDED);
                alarmed =
                        verdict instanceof DigestVerdict.Corrupt(var nodes, _)
                                ? nodes
                                : Collections.emptySortedSet();
            }
            case DigestEvent.Quarantined quarantined -> {
                InvariantViolation.require(
                        host.storage().states(world.group()).wasCorrupt(),
                        "%s gives up a sound state",
                        host.id());
                isQuarantined = true;
                if (!quarantined.majority().isEmpty()) world.hit(Situation.ROT_FOUND_BY_THE_OTHERS);
            }
            case DigestEvent.Damaged _ -> isQuarantined = true;
            case DigestEvent.Replaced _ -> {
                isQuarantined = false;
                world.hit(Situation.STATE_REPLACED);
            }
            case DigestEvent.Cleared _ -> isQuarantined = false;
            case DigestEvent.Scrubbed(long _, long _, var result) -> {
                if (result == DigestEvent.Result.CORRUPT) world.hit(Situation.ROT_FOUND_BY_A_SCRUB);
            }
        }
    }

    /** A snapshot has brought a verdict of its own. */
    public void installed() {
        hasInstalled = true;
        alarmed = Collections.emptySortedSet();
    }

    public boolean hasInstalled() {
        return hasInstalled;
    }

    /** Whose states the last comparison found bad. */
    public SortedSet<NodeId> alarmed() {
        return alarmed;
    }

    public void onServed() {
        InvariantViolation.require(
                !isQuarantined, "%s shows a state that it knows to be unsound", host.id());
    }
}
