package io.quorate.simulation;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Membership.Purpose;
import io.quorate.core.engine.Target;
import io.quorate.core.vote.Quorums;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Membership changes that were requested and have no response yet. They are in no log yet, but may be at any moment. Disks are lost only as far as these could be survived too.
 */
final class OpenChanges {

    /** A change on its way, as long as the process lives that was asked. */
    record Open(Target target, SimulatedHost asked, int life) {

        private boolean isLost() {
            return asked.life() != life || asked.process().isEmpty();
        }
    }

    private final List<Open> open = new ArrayList<>();

    /** A node is asked for a change. */
    Open asked(Target target, SimulatedHost host) {
        var change = new Open(target, host, host.life());
        open.add(change);
        return change;
    }

    /** It was answered. */
    void answered(Open change) {
        open.remove(change);
    }

    /** Whether these nodes can decide whatever of them comes to pass. */
    boolean canAllBeDecidedBy(Set<NodeId> nodes) {
        open.removeIf(Open::isLost);
        return open.stream().allMatch(change -> canDecide(change.target(), nodes));
    }

    /** Whether these nodes can decide once a change is through. */
    static boolean canDecide(Target target, Set<NodeId> nodes) {
        Members members = Members.ofVoters(target.voters()).towards(target).settled();
        return Quorums.of(members).isQuorum(Purpose.ELECT, nodes);
    }
}
