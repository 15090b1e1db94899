package io.quorate.simulation.workload;

import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.SplittableRandom;

/**
 * Sends streams of commands to some node, each without waiting for the one before, as a pipeline
 * does. A client resends a command that was reported as not done. So no later command may have been
 * done, whatever happens to the node's leadership. The commands change nothing, and some of them
 * depend on the time.
 */
public final class PipelineWorkload {

    private static final long MILLISECOND = 1_000_000;

    /** How many commands a stream has at most. */
    private static final int COMMANDS_MAX = 30;

    private final World world;
    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final long meanNanos;
    private boolean isStopped;

    public PipelineWorkload(World world, SimulatedCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        random = world.randomness().of("streamer");
        meanNanos = Randomness.logarithmic(random, 50, 5_000) * MILLISECOND;
    }

    public void begin() {
        world.scheduler().after(Randomness.exponential(random, meanNanos), this::next);
    }

    public void stop() {
        isStopped = true;
    }

    private void next() {
        if (isStopped) return;
        SimulatedHost host = cluster.shuffled(random).getFirst();
        this.new Stream(host, 2 + random.nextInt(COMMANDS_MAX - 1)).send();
        begin();
    }

    /** Commands to one incarnation of a node. */
    private final class Stream {

        private final SimulatedHost host;
        private final int life;
        private final int commands;
        private final long gapNanos = Randomness.logarithmic(random, 1_000, 20 * MILLISECOND);
        private int sent;
        private int lastPlace = Integer.MAX_VALUE;
        private int lastDone = -1;
        private long lastDoneSentNanos = -1;
        private int firstUndone = Integer.MAX_VALUE;

        Stream(SimulatedHost host, int commands) {
            this.host = host;
            this.life = host.life();
            this.commands = commands;
        }

        void send() {
            boolean isOver = sent == commands || sent > lastPlace;
            if (isOver || host.life() != life || !host.isUp()) return;
            Command command =
                    random.nextBoolean()
                            ? new Command.KeepAliveClient(Long.MAX_VALUE)
                            : new Command.Compact(Long.MAX_VALUE);
            host.ask(
                    world.group(),
                    new ReplicaInput.Write(CommandCodec.encode(command), this.new Place(sent++)));
            if (random.nextInt(3) == 0) send();
            else world.scheduler().after(random.nextLong(gapNanos), this::send);
        }

        private void requireInOrder() {
            InvariantViolation.require(
                    lastDone < firstUndone,
                    "%s did command %d of a stream, and not command %d",
                    host.id(),
                    lastDone,
                    firstUndone);
        }

        /** Waits for one of them. */
        private final class Place implements WriteCallback {

            private final int place;
            private final long sentNanos = world.nowNanos();

            Place(int place) {
                this.place = place;
            }

            @Override
            public boolean mayPropose() {
                return place <= lastPlace;
            }

            @Override
            public void leadershipEnded() {
                lastPlace = Math.min(lastPlace, place);
            }

            @Override
            public void done(Outcome outcome, ReplicaPosition standing) {
                host.crashPoint();
                InvariantViolation.require(
                        place > lastDone,
                        "%s did command %d of a stream after command %d",
                        host.id(),
                        place,
                        lastDone);
                if (sentNanos == lastDoneSentNanos) {
                    world.hit(Situation.STREAM_ORDERED_WITHIN_A_TURN);
                }
                lastDone = place;
                lastDoneSentNanos = sentNanos;
                requireInOrder();
            }

            @Override
            public void failed(Failure failure) {
                lastPlace = Math.min(lastPlace, place);
                if (failure instanceof Failure.OutOfOrder) world.hit(Situation.STREAM_CUT_SHORT);
                if (failure instanceof Failure.OutcomeUnknown) return;
                firstUndone = Math.min(firstUndone, place);
                requireInOrder();
            }
        }
    }
}
