package io.quorate.simulation.fault;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.vote.Quorums;
import io.quorate.core.vote.Quorums.Purpose;
import io.quorate.simulation.node.SimulatedHost;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Membership changes that were requested and have no response yet. They are in no log yet, but may
 * be at any moment. Disks are lost only as far as these could be survived too.
 */
public final class PendingMembershipChanges {

    /** A change on its way, as long as the process lives that was asked. */
    record Open(TargetMembership target, SimulatedHost asked, int life) {

        private boolean isLost() {
            return asked.life() != life || asked.process().isEmpty();
        }
    }

    private final List<Open> open = new ArrayList<>();

    /** A node is asked for a change. */
    Open asked(TargetMembership target, SimulatedHost host) {
        var change = new Open(target, host, host.life());
        open.add(change);
        return change;
    }

    /** It was answered. */
    void answered(Open change) {
        open.remove(change);
    }

    /** Whether these nodes can decide whatever of them comes to pass. */
    public boolean canAllBeDecidedBy(Set<NodeId> nodes) {
        open.removeIf(Open::isLost);
        return open.stream().allMatch(change -> canDecide(change.target(), nodes));
    }

    /** Whether these nodes can decide once a change is through. */
    public static boolean canDecide(TargetMembership target, Set<NodeId> nodes) {
        Members members = Members.ofVoters(target.voters()).towards(target).settled();
        return Quorums.of(members).isQuorum(Purpose.ELECT, nodes);
    }
}
