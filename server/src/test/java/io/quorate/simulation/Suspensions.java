package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.raft.RaftConfig.ReadLease;
import io.quorate.replica.Arrival;
import io.quorate.replica.ReadAnswer;

import java.util.SplittableRandom;

/**
 * Suspends whole machines. Unlike a paused process, a machine that wakes finds no messages that
 * tell it what it has missed, because its network comes back later. Clients on the machine read at
 * once. So only the node's clock keeps it from trusting an old lease or an old confirmation.
 */
final class Suspensions {

    private static final long PAUSE_MEAN_NANOS = 700_000_000;

    /** More would only prolong runs whose clusters seldom have a quorum. */
    private static final int ATTEMPTS_MAX = 12;

    /** What the nodes' clocks do during a suspension. */
    enum Kind {
        /** The run has no suspensions. */
        NONE,
        /** They go on, as CLOCK_BOOTTIME does. All promises hold. */
        CLOCKS_GO_ON,
        /** They stop, as in a frozen virtual machine. Only staleness has no bound then. */
        CLOCKS_STOP,
        /** They stop, and the checks still demand every promise. Such runs must fail. */
        CLOCKS_STOP_UNEXCUSED;

        /** One run of eight has suspensions. Leader leases require clocks that go on. */
        static Kind draw(SplittableRandom random, Swarm swarm) {
            if (random.nextInt(8) != 0) return NONE;
            return swarm.clocks().areGood() || random.nextBoolean() ? CLOCKS_GO_ON : CLOCKS_STOP;
        }
    }

    private final World world;
    private final Cluster cluster;
    private final Healing healing;
    private final Answers answers;
    private final Kind kind;
    private final SplittableRandom random;
    private final NetworkFaults network;
    private final long timeoutNanos;
    private int left = ATTEMPTS_MAX;

    Suspensions(World world, Cluster cluster, Healing healing, Answers answers, Kind kind) {
        this.world = world;
        this.cluster = cluster;
        this.healing = healing;
        this.answers = answers;
        this.kind = kind;
        random = world.randomness().of("suspensions");
        network = new NetworkFaults(world, cluster, healing, random.split());
        timeoutNanos = world.swarm().raft().electionTimeoutNanos();
    }

    void begin() {
        if (kind != Kind.NONE) later();
    }

    private void later() {
        if (left-- == 0) return;
        healing.after(Randomness.exponential(random, PAUSE_MEAN_NANOS), this::suspend);
    }

    private void suspend() {
        SimulatedHost host = cluster.anyHost(random);
        if (!host.isUp() || host.isPaused()) {
            later();
            return;
        }
        long nanos = Randomness.logarithmic(random, timeoutNanos / 2, 15 * timeoutNanos);
        world.event("suspended", host.index(), nanos, kind);
        world.saw(Situation.MACHINE_SUSPENDED);
        host.pause();
        if (kind != Kind.CLOCKS_GO_ON) stopClock(host);
        network.isolate(host, nanos + random.nextLong(timeoutNanos));
        int life = host.life();
        healing.after(
                nanos,
                () -> {
                    if (host.life() == life && host.isUp()) wake(host, nanos);
                    later();
                });
    }

    /** {@link Leases} demands that no lease ends early, whatever happens to this clock. */
    private void stopClock(SimulatedHost host) {
        host.clock().stop(world.nowNanos());
        world.saw(Situation.CLOCK_STOPPED);
        if (host.isLeader() && !world.ledger().state().leases().isEmpty()) {
            world.saw(Situation.CLOCK_OF_LEASES_STOPPED);
        }
    }

    private void wake(SimulatedHost host, long sleptNanos) {
        host.resume();
        long now = world.nowNanos();
        long revision = host.replica(world.group()).orElseThrow().status().revision();
        long newest = answers.highestAnswered();
        if (sleptNanos > timeoutNanos
                && host.isLeader()
                && Settings.of(host, world).readLease() == ReadLease.ON) {
            world.saw(Situation.LEADER_SLEPT_PAST_ITS_LEASE);
        }
        host.ask(
                world.group(),
                new Arrival.Read(
                        Arrival.Level.LINEARIZABLE, atLeast(newest, "linearizable", host)));
        long bound = random.nextLong(sleptNanos / 2);
        long known = answers.highestAnswered(now, bound);
        if (revision < known) world.saw(Situation.NODE_SLEPT_PAST_A_BOUND);
        host.ask(world.group(), new Arrival.ReadBounded(bound, atLeast(known, "bounded", host)));
    }

    private static ReadAnswer atLeast(long revision, String level, SimulatedHost host) {
        return Probe.answer(
                shown ->
                        InvariantViolation.require(
                                shown.revision() >= revision,
                                "%s wakes and serves a %s read at revision %d, not %d",
                                host.id(),
                                level,
                                shown.revision(),
                                revision),
                _ -> {});
    }
}
