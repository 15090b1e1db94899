package io.quorate.simulation.fault;

import io.quorate.core.InvariantViolation;
import io.quorate.core.raft.RaftConfig.ReadLease;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.simulation.SwarmConfig;
import io.quorate.simulation.check.ResponseCheck;
import io.quorate.simulation.client.PositionProbe;
import io.quorate.simulation.node.NodeSettings;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.SplittableRandom;

/**
 * Suspends whole machines. Unlike a paused process, a machine that wakes finds no messages that
 * tell it what it has missed, because its network comes back later. Clients on the machine read at
 * once. So only the node's clock keeps it from trusting an old lease or an old confirmation.
 */
public final class SuspendFaults {

    private static final long PAUSE_MEAN_NANOS = 700_000_000;

    /** More would only prolong runs whose clusters seldom have a quorum. */
    private static final int ATTEMPTS_MAX = 12;

    /** What the nodes' clocks do during a suspension. */
    public enum Kind {
        /** The run has no suspensions. */
        NONE,
        /** They go on, as CLOCK_BOOTTIME does. All promises hold. */
        CLOCKS_GO_ON,
        /** They stop, as in a frozen virtual machine. Only staleness has no bound then. */
        CLOCKS_STOP,
        /** They stop, and the checks still demand every promise. Such runs must fail. */
        CLOCKS_STOP_UNEXCUSED;

        /** One run of eight has suspensions. Leader leases require clocks that go on. */
        public static Kind draw(SplittableRandom random, SwarmConfig swarm) {
            if (random.nextInt(8) != 0) return NONE;
            return swarm.clocks().areGood() || random.nextBoolean() ? CLOCKS_GO_ON : CLOCKS_STOP;
        }
    }

    private final World world;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final ResponseCheck responseCheck;
    private final Kind kind;
    private final SplittableRandom random;
    private final NetworkFaults network;
    private final long timeoutNanos;
    private int left = ATTEMPTS_MAX;

    public SuspendFaults(
            World world,
            SimulatedCluster cluster,
            FaultHealer healer,
            ResponseCheck responseCheck,
            Kind kind) {
        this.world = world;
        this.cluster = cluster;
        this.healer = healer;
        this.responseCheck = responseCheck;
        this.kind = kind;
        random = world.randomness().of("suspensions");
        network = new NetworkFaults(world, cluster, healer, random.split());
        timeoutNanos = world.swarm().raft().electionTimeoutNanos();
    }

    public void begin() {
        if (kind != Kind.NONE) later();
    }

    private void later() {
        if (left-- == 0) return;
        healer.after(Randomness.exponential(random, PAUSE_MEAN_NANOS), this::suspend);
    }

    private void suspend() {
        SimulatedHost host = cluster.anyHost(random);
        if (!host.isUp() || host.isPaused()) {
            later();
            return;
        }
        long nanos = Randomness.logarithmic(random, timeoutNanos / 2, 15 * timeoutNanos);
        world.event("suspended", host.index(), nanos, kind);
        world.hit(Situation.MACHINE_SUSPENDED);
        host.pause();
        if (kind != Kind.CLOCKS_GO_ON) stopClock(host);
        network.isolate(host, nanos + random.nextLong(timeoutNanos));
        int life = host.life();
        healer.after(
                nanos,
                () -> {
                    if (host.life() == life && host.isUp()) wake(host, nanos);
                    later();
                });
    }

    /** {@code LeaseRegistry} demands that no lease ends early, whatever happens to this clock. */
    private void stopClock(SimulatedHost host) {
        host.clock().stop(world.nowNanos());
        world.hit(Situation.CLOCK_STOPPED);
        if (host.isLeader() && !world.history().state().leases().isEmpty()) {
            world.hit(Situation.CLOCK_OF_LEASES_STOPPED);
        }
    }

    private void wake(SimulatedHost host, long sleptNanos) {
        host.resume();
        long now = world.nowNanos();
        long revision = host.replica(world.group()).orElseThrow().status().revision();
        long newest = responseCheck.highestAnswered();
        if (sleptNanos > timeoutNanos
                && host.isLeader()
                && NodeSettings.of(host, world).readLease() == ReadLease.ON) {
            world.hit(Situation.LEADER_SLEPT_PAST_ITS_LEASE);
        }
        host.ask(
                world.group(),
                new ReplicaInput.Read(
                        ReplicaInput.ReadLevel.LINEARIZABLE,
                        atLeast(newest, "linearizable", host)));
        long bound = random.nextLong(sleptNanos / 2);
        long known = responseCheck.highestAnswered(now, bound);
        if (revision < known) world.hit(Situation.NODE_SLEPT_PAST_A_BOUND);
        host.ask(
                world.group(),
                new ReplicaInput.ReadBounded(bound, atLeast(known, "bounded", host)));
    }

    private static ReadCallback atLeast(long revision, String level, SimulatedHost host) {
        return PositionProbe.respond(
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
