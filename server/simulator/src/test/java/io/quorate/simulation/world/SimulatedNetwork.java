package io.quorate.simulation.world;

import io.quorate.replica.Scheduler;
import io.quorate.simulation.SwarmConfig;
import io.quorate.simulation.check.CodecCheck;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** The links between all nodes, each direction on its own. */
public final class SimulatedNetwork {

    /** Who receives. */
    public interface Receiver {

        /** A message came. */
        void received(int from, GroupMessage message);

        /** The connection on which a peer sends was closed. */
        void closed(int from);

        /** Whether it listens. */
        boolean isUp();

        /** Of the data directory that it has now. */
        long incarnation();

        /** Whether it takes a peer with this data directory, if it is up. */
        boolean takes(int from, long incarnation);

        /** Whether it has applied the removal of a peer, if it is up. */
        boolean knowsRemovalOf(int peer);

        /** Counts up with every process of the node: a connection does not outlive it. */
        int life();
    }

    /** How long an introduction and its response are on their way. */
    private static final long GREETING_NANOS = 300_000;

    private final SwarmConfig swarm;
    private final Randomness randomness;
    private final Scheduler scheduler;
    private final Trace trace;
    private final CoverageCounts counts;
    private final List<? extends Receiver> receivers;
    private final SimulatedLink[][] links;
    private final CodecCheck codec;

    SimulatedNetwork(
            SwarmConfig swarm,
            Randomness randomness,
            Scheduler scheduler,
            Trace trace,
            CoverageCounts counts,
            List<? extends Receiver> receivers) {
        this.swarm = swarm;
        this.randomness = randomness;
        this.scheduler = scheduler;
        this.trace = trace;
        this.counts = counts;
        this.receivers = receivers;
        links = new SimulatedLink[receivers.size()][receivers.size()];
        codec = new CodecCheck(swarm.everyNthThroughCodec());
    }

    /** One direction between two nodes; made at its first use. */
    public SimulatedLink link(int from, int to) {
        if (links[from][to] == null) links[from][to] = made(from, to);
        return links[from][to];
    }

    /** Whether a link between two nodes is cut, in either direction. */
    public boolean isCut(int one, int other) {
        return link(one, other).isCut() || link(other, one).isCut();
    }

    private SimulatedLink made(int from, int to) {
        SplittableRandom random = randomness.of("link", from * links.length + to);
        var ends = new SimulatedLink.Ends(from, to, receivers.get(from), receivers.get(to));
        return new SimulatedLink(ends, swarm.network(), random, scheduler, trace, counts);
    }

    /** Of the data directory that a node has now. */
    public long incarnation(int node) {
        return receivers.get(node).incarnation();
    }

    /** A node introduces itself to another, and hears whether it is taken, or nothing. */
    public void greet(int from, int to, Consumer<Boolean> response) {
        Receiver caller = receivers.get(from);
        int life = caller.life();
        scheduler.after(
                GREETING_NANOS,
                () -> {
                    boolean isThere = receivers.get(to).isUp() && caller.isUp();
                    // Ask in any case: that makes the links, and recorded seeds depend on it.
                    boolean isCut = isCut(from, to);
                    if (!isThere || isCut || caller.life() != life) return;
                    response.accept(receivers.get(to).takes(from, caller.incarnation()));
                });
    }

    /** Whether a node that pings another now would be told that it was removed. */
    public boolean tellsOfRemoval(int from, int to) {
        Receiver asked = receivers.get(to);
        return asked.isUp() && asked.knowsRemovalOf(from) && !isCut(from, to);
    }

    /** Takes what a turn sends to one peer. */
    public void send(int from, int to, List<GroupMessage> messages) {
        codec.check(messages);
        if (!messages.getFirst().group().equals(messages.getLast().group())) {
            counts.hit(Situation.GROUPS_SHARED_A_FRAME);
        }
        link(from, to).send(messages);
    }

    /** Cuts or heals one direction of a link. Cuts are counted: each is healed on its own. */
    public void cut(int from, int to, boolean isCut) {
        if (isCut) link(from, to).cut();
        else link(from, to).heal();
    }

    /** Every link between these nodes is as good as can be, from now on. */
    public void healAll(List<Integer> nodes) {
        for (int from : nodes) {
            for (int to : nodes) {
                if (from != to) link(from, to).healAll();
            }
        }
    }

    /** A promotion counts on what holds for real connections: none outlives its receiver. */
    public void dropAllTo(int node) {
        for (SimulatedLink[] from : links) {
            if (from[node] != null) from[node].dropAll();
        }
    }

    /** A process ended and its system closes its connections. */
    public void closeAllOf(int node) {
        for (int other = 0; other < links.length; other++) {
            if (links[node][other] != null) links[node][other].reset();
            if (links[other][node] != null) links[other][node].reset();
        }
    }
}
