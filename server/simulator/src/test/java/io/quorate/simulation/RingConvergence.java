package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.engine.Members;
import io.quorate.replica.dynamo.RingReplica;
import io.quorate.replica.dynamo.sim.CheckedRing;
import io.quorate.replica.dynamo.sim.RingMember;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedRing;
import io.quorate.simulation.world.Situation;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Checks that one ring makes progress and converges when the faults are over. */
final class RingConvergence {

    /** Twice the time after which a ring that has its data gives up a silent holder by itself. */
    private static final long OVERRULE_NANOS = 10_000_000_000L;

    /** Two of a replica's longest sleeps, of a minute each, on a clock at half speed. */
    private static final long CLEANUP_NANOS_MAX = 240_000_000_000L;

    private static final long ALTER_AGAIN_NANOS = 1_000_000_000;

    private final SimulatedRing ring;
    private final CheckedRing checks;
    private final SimulatedCluster cluster;
    private final ProgressWaiter waiter;
    private final RetryTimer alterations;
    private long overruleNanos;

    RingConvergence(SimulatedRing ring, SimulatedGroup first, SimulatedCluster cluster) {
        this.ring = ring;
        this.cluster = cluster;
        checks = ring.checks();
        waiter = new ProgressWaiter(first, cluster);
        alterations = new RetryTimer(ring.world(), ALTER_AGAIN_NANOS);
    }

    private int majority() {
        return RingSettings.majority(checks.ring().settings().copies());
    }

    /** While most replicas are healed and serve, the healed nodes read and write. */
    void requireProgress(List<SimulatedHost> healed) {
        if (checks.hasFeatures() || !hasQuorum(healed)) return;
        // The probe asks for this many replicas. A ring that has changed since may have fewer.
        int majority = majority();
        BooleanSupplier isDone = ring.probe(cluster, healed, majority, () -> hasQuorum(healed));
        until(
                "a quorum that reads and writes",
                () -> isDone.getAsBoolean() || !hasQuorum(healed) || majority() < majority);
        if (isDone.getAsBoolean()) ring.world().hit(Situation.RING_SERVED_IN_A_PARTITION);
    }

    private boolean hasQuorum(List<SimulatedHost> healed) {
        long serving =
                checks.ring().replicas().stream()
                        .map(cluster::host)
                        .filter(host -> healed.contains(host) && ring.node(host).serves())
                        .count();
        // During an alteration, a majority of the replicas may be no quorum.
        boolean isMoved = ring.isPlanned() && checks.ring().target().isPresent();
        return !ring.hasEnded() && !isMoved && serving >= majority();
    }

    /** In a healed cluster the ring follows the voters, loses no write, and serves. */
    void requireConverged() {
        until("callers whose calls end", ring::areCallersIdle);
        overruleNanos = ring.world().nowNanos() + OVERRULE_NANOS;
        if (checks.hasFeatures()) {
            requireFeatures();
            return;
        }
        until("equal replicas on the voters", this::hasSettled);
        if (ring.hasEnded()) return;
        checks.requireConverged();
        List<SimulatedHost> replicas =
                checks.ring().replicas().stream().map(cluster::host).toList();
        int quorum = Math.min(majority(), replicas.size());
        until("reads and writes", ring.probe(cluster, replicas, quorum, () -> !ring.hasEnded()));
        int copies = checks.ring().settings().copies();
        if (checks.ring().seats().size() > copies)
            ring.world().hit(Situation.RING_FOLLOWED_A_REMOVAL);
        if (replicas.size() < copies) ring.world().hit(Situation.RING_SHRANK);
    }

    /** The ring ends its alteration and cleans up. It is checked before and after a repair. */
    private void requireFeatures() {
        ring.connect(cluster);
        checks.setLateClock();
        until("equal replicas that have cleaned up", this::hasCleanedUp, CLEANUP_NANOS_MAX);
        checks.requireConverged();
        checks.requireAlteredAndRepaired();
        until("equal replicas after a repair", this::hasCleanedUp, CLEANUP_NANOS_MAX);
        checks.requireConverged();
        if (checks.ring().isAltered()) ring.world().hit(Situation.RING_ALTERED);
        if (checks.expiries() > 0) ring.world().hit(Situation.RING_VALUE_EXPIRED);
    }

    /** An alteration to more copies than voters waits, until the operator asks for another. */
    private boolean hasCleanedUp() {
        int copies = checks.ring().target().map(its -> its.settings().copies()).orElse(0);
        if (copies > checks.members.size() && alterations.tryAcquire()) ring.alter(cluster);
        return hasSettled() && checks.hasCleanedUp();
    }

    /** A ring that has lost all complete replicas waits until the operator gives them up. */
    private boolean hasSettled() {
        if (ring.world().nowNanos() >= overruleNanos
                && checks.replicas().stream().noneMatch(RingMember::serves)) {
            overruleNanos += OVERRULE_NANOS;
            ring.world().hit(Situation.RING_OVERRULED);
            cluster.leader()
                    .ifPresent(leader ->
                            ring.giveUp(
                                    leader,
                                    checks.ring(),
                                    id -> replica(cluster.host(id)).isEmpty()));
        }
        return checks.hasSettled() && hasMoved();
    }

    /**
     * After a switchover, all copies go to the new voters, if these are enough. With placement,
     * {@link PlacementConvergence} checks where they are.
     */
    private boolean hasMoved() {
        Members members = ring.world().invariants().memberships().committedMembers();
        Ring now = checks.ring();
        if (now.target().isPresent()) return false;
        if (now.isAltered() && !checks.hasFeatures() && !ring.isPlanned())
            ring.world().hit(Situation.RING_MOVED_TO_ANOTHER_SITE);
        return ring.isPlanned()
                || members.voters().containsAll(now.replicas())
                || now.replicas().containsAll(members.voters());
    }

    private Optional<RingReplica> replica(SimulatedHost host) {
        return host.process().flatMap(process -> process.hosting().findRing(ring.id()));
    }

    private void until(String what, BooleanSupplier isSo) {
        until(what, isSo, ProgressWaiter.NANOS_MAX);
    }

    private void until(String what, BooleanSupplier isSo, long nanosMax) {
        try {
            waiter.until(
                    what + " in ring " + ring.id(),
                    () -> ring.hasEnded() || isSo.getAsBoolean(),
                    nanosMax);
        } catch (InvariantViolation broken) {
            throw new InvariantViolation(broken.getMessage() + statuses(), broken);
        }
    }

    private String statuses() {
        var lines = new StringBuilder("\nring " + ring.id() + " is at " + checks.ring());
        for (SimulatedHost host : cluster.hosts())
            replica(host).ifPresent(its -> lines.append("\n" + host.id() + " " + its.status()));
        return lines.toString();
    }
}
