package io.quorate.simulation.client;

import io.quorate.core.engine.GroupId;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.Optional;
import java.util.SplittableRandom;

/**
 * One client's connection to one node: opened on demand, ordered, and closed with the node's
 * process. While it is cut nothing arrives, and what was sent arrives late, or never if the process
 * ends first.
 */
public final class ClientLink {

    private static final long RETRANSMIT_NANOS = 30_000_000;

    private final SimulatedHost host;
    private final World world;
    private final SplittableRandom random;
    private int connectedIncarnation;
    private int cuts;

    ClientLink(SimulatedHost host, World world, SplittableRandom random) {
        this.host = host;
        this.world = world;
        this.random = random;
    }

    public SimulatedHost host() {
        return host;
    }

    long nowNanos() {
        return world.nowNanos();
    }

    GroupId group() {
        return world.group();
    }

    /** The node's replica of the client's group, if it has one now. */
    Optional<SimulatedReplica> replica() {
        return host.replica(group());
    }

    void hit(Situation situation) {
        world.hit(situation);
    }

    /** Whether there is a connection, as far as the client knows. */
    boolean isConnected() {
        return connectedIncarnation != 0;
    }

    /** The node closed it, or it is of no use. */
    void closed() {
        connectedIncarnation = 0;
    }

    public void cut() {
        cuts++;
    }

    public void heal() {
        cuts = Math.max(0, cuts - 1);
    }

    public void healAll() {
        cuts = 0;
    }

    /** Connects. A node that is down refuses, and a cut link stays silent. */
    void connect(Runnable connected, Runnable refused) {
        world.scheduler().after(2 * delay(), () -> reached(connected, refused));
    }

    private void reached(Runnable connected, Runnable refused) {
        if (cuts > 0) return;
        if (host.isUp()) {
            connectedIncarnation = host.life();
            connected.run();
        } else {
            refused.run();
        }
    }

    /** Brings something to the node, unless the connection is lost before. */
    void toNode(Runnable arrive, Runnable lost) {
        int incarnation = connectedIncarnation;
        world.scheduler().after(delay(), () -> deliver(incarnation, arrive, lost));
    }

    private void deliver(int incarnation, Runnable arrive, Runnable lost) {
        if (cuts > 0) {
            long again = RETRANSMIT_NANOS + random.nextLong(RETRANSMIT_NANOS);
            world.scheduler().after(again, () -> deliver(incarnation, arrive, lost));
        } else if (host.life() != incarnation) {
            lost.run();
        } else {
            arrive.run();
        }
    }

    /** Brings something to the client. */
    void toClient(Runnable arrive, Runnable lost) {
        int incarnation = host.life();
        world.scheduler().after(delay(), () -> deliver(incarnation, arrive, lost));
    }

    /** Delivers an event from the client's operating system after a short delay. */
    void inAMoment(Runnable what) {
        world.scheduler().after(random.nextInt(100_000), what);
    }

    private long delay() {
        long mean = world.swarm().network().delayMeanNanos();
        return mean / 10 + Randomness.exponential(random, mean);
    }
}
