package io.quorate.simulation.node;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Members;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.node.IncarnationCheck;
import io.quorate.replica.node.LostDiskGuard;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which peers a process accepts, and whether they accept it: what links and handshakes do
 * on a real node.
 */
final class SimulatedHandshake {

    /** How often a process introduces itself to those that have not taken it. */
    private static final long GREETING_NANOS = 20_000_000;

    /** How long one with its first disk waits for silent members. */
    private static final long TIMEOUT_NANOS = 500_000_000;

    /**
     * One that lost a disk waits for ever: what may happen otherwise, if all that know better are
     * silent for so long, is told in {@code docs/operators/when-things-break.md}.
     */
    private static final long NO_END_NANOS = Long.MAX_VALUE;

    private final SimulatedHost host;
    private final World world;
    private final LostDiskGuard belonging;
    private final Set<NodeId> greeters = new TreeSet<>();
    private final Set<NodeId> takenBy = new TreeSet<>();
    private Members members;

    SimulatedHandshake(SimulatedHost host, World world, Members members) {
        this.host = host;
        this.world = world;
        this.members = members;
        SimulatedJournalBinding ties = host.ties();
        long timeout = ties.isSecond() ? NO_END_NANOS : TIMEOUT_NANOS;
        belonging = new LostDiskGuard(host.id(), ties.footing(), members, timeout, this::stands);
    }

    private void stands(DataDirStatus footing) {
        host.ties().keep(footing);
        world.event("stands", host.index(), footing.getClass().getSimpleName().hashCode(), footing);
        if (footing instanceof DataDirStatus.Refused) {
            InvariantViolation.require(
                    host.ties().isSecond(), "%s has its disk, and is %s", host.id(), footing);
            world.hit(Situation.LOST_DISK_REFUSED);
        }
    }

    void members(Members now) {
        members = now;
        belonging.members(now);
    }

    /** Whether the process may hear its peers and speak to them. */
    boolean takesPart() {
        return belonging.participates();
    }

    /** A peer introduces itself: from now on this process knows where to find it. */
    boolean greeted(NodeId peer, long incarnation) {
        greeters.add(peer);
        return takes(peer, incarnation);
    }

    /**
     * Whether a peer's messages are heard. On a real link they follow a hello, so a newcomer that
     * has restarted learns of its peers again.
     */
    boolean hears(NodeId peer, long incarnation) {
        if (members.isEmpty() && !belonging.participates()) greeters.add(peer);
        return belonging.participates() && takes(peer, incarnation);
    }

    private boolean takes(NodeId peer, long incarnation) {
        return IncarnationCheck.conflictingIncarnation(members, peer, incarnation, host.ties())
                .isEmpty();
    }

    /** Introduces itself where it was not taken yet. Answers when it is to do so again. */
    long greet() {
        belonging.tick(host.clock().at(world.nowNanos()));
        var known = new TreeSet<>(members.ids());
        known.addAll(greeters);
        known.remove(host.id());
        for (NodeId peer : known) {
            if (host.isToldOfRemovalBy(peer)) toldOfRemoval(peer);
        }
        known.removeAll(takenBy);
        for (NodeId peer : known) host.greet(peer, isTaken -> answered(peer, isTaken));
        return belonging.status() instanceof DataDirStatus.Confirmed
                ? 10 * GREETING_NANOS
                : GREETING_NANOS;
    }

    private void toldOfRemoval(NodeId by) {
        if (host.isWitness() && !members.isRemoved(by)) host.removalCheck().told();
        host.process().orElseThrow().hosting().removal().reportedBy(by);
    }

    private void answered(NodeId by, boolean isTaken) {
        if (isTaken) takenBy.add(by);
        if (isTaken) belonging.accepted(host.clock().at(world.nowNanos()), by);
        else belonging.refused(by);
    }

    /** What keeps the process from serving anybody. */
    Optional<Failure> whyNotServe() {
        return belonging.status() instanceof DataDirStatus.Refused refused
                ? Optional.of(new Failure.DiskLost(refused.by()))
                : Optional.empty();
    }

    /** One that has lost a disk does nothing that counts. */
    void requireHarmless(ReplicaStatus status) {
        InvariantViolation.require(
                status.engine().role() != EngineStatus.Role.LEADER && status.appliedIndex() == 0,
                "%s has lost its disk, and takes part: %s",
                host.id(),
                status);
    }
}
