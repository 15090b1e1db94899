package io.quorate.deploy.operations;

import io.quorate.deploy.chaos.Polling;
import io.quorate.deploy.harness.ProgramResult;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Repeats assertions until they hold. */
public final class Eventually {

    /** Far more than anything here takes: it says that nothing moves, not that it is slow. */
    private static final Duration DEADLINE = Duration.ofSeconds(90);

    private static final Duration PAUSE_MIN = Duration.ofMillis(100);

    private Eventually() {}

    public static void holds(Runnable assertions) {
        get(
                () -> {
                    assertions.run();
                    return true;
                });
    }

    /**
     * Repeats a {@code kvctl member} command until it is done. A new group may get another leader
     * meanwhile, which leaves the outcome unknown. Only then may the change be refused as done.
     */
    public static void changesMembers(Supplier<ProgramResult> command) {
        var mayBeDone = new AtomicBoolean();
        holds(
                () -> {
                    ProgramResult ended = command.get();
                    if (ended.exitCode() == BalancedCluster.OUTCOME_UNKNOWN) mayBeDone.set(true);
                    if (mayBeDone.get() && ended.err().contains("would change nothing")) return;
                    ended.expect(0);
                });
    }

    /** Throws the last failure if the deadline passes. A costly check is repeated less often. */
    public static <T> T get(Supplier<T> asserted) {
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            long begun = System.nanoTime();
            try {
                return asserted.get();
            } catch (AssertionError notYet) {
                if (System.nanoTime() - end > 0) throw notYet;
            }
            long took = Math.min(System.nanoTime() - begun, 1_000_000_000);
            Polling.sleep(PAUSE_MIN.plusNanos(took));
        }
    }
}
