package io.quorate.simulation.node;

import io.quorate.core.InvariantViolation;
import io.quorate.simulation.world.World;

import java.util.SplittableRandom;

/** The one timer of a loop. It fires only when the loop has asked for it, and a little late. */
final class SimulatedTimer {

    /** No work of a run takes this many turns without a break. */
    private static final int RESTLESS_TURNS_MAX = 2_000;

    private static final long NOT_SET = Long.MAX_VALUE;

    private final World world;
    private final SimulatedClock clock;
    private final SimulatedJournal.Host process;
    private final SplittableRandom random;
    private final Runnable ring;
    private long wakeNanos;
    private long checksAtNanos = NOT_SET;
    private int restlessTurns;

    SimulatedTimer(
            World world,
            SimulatedClock clock,
            SimulatedJournal.Host process,
            SplittableRandom random,
            Runnable ring) {
        this.world = world;
        this.clock = clock;
        this.process = process;
        this.random = random;
        this.ring = ring;
    }

    private boolean isDue() {
        return leftNanos() <= 0;
    }

    private long leftNanos() {
        return wakeNanos - clock.at(world.nowNanos());
    }

    /** Sets it to a time of the node's clock. */
    void set(long nanos) {
        wakeNanos = Math.max(nanos, clock.at(world.nowNanos()));
        restlessTurns = isDue() ? restlessTurns + 1 : 0;
        InvariantViolation.require(restlessTurns < RESTLESS_TURNS_MAX, "a loop never sleeps");
        check();
    }

    private void check() {
        if (isDue()) {
            ring.run();
            return;
        }
        long sleep = clock.globalNanos(leftNanos()) + 1;
        long at = world.nowNanos() + sleep;
        if (at >= checksAtNanos) return;
        checksAtNanos = at;
        process.later(
                sleep + random.nextLong(world.swarm().lateNanosMax()),
                () -> {
                    if (checksAtNanos != at) return;
                    checksAtNanos = NOT_SET;
                    check();
                });
    }
}
