package io.quorate.deploy.harness;

import static io.quorate.cli.output.ExitCode.OUTCOME_UNKNOWN;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Repeats assertions until they hold. */
public final class Eventually {

    /** Far more than anything here takes: it says that nothing moves, not that it is slow. */
    private static final Duration DEADLINE = Duration.ofSeconds(90);

    private static final Duration PAUSE_MIN = Duration.ofMillis(100);

    /** The exit code of kvctl if no member has done the command. */
    private static final int NOT_DONE = 3;

    private Eventually() {}

    public static void holds(Runnable assertions) {
        get(() -> {
            assertions.run();
            return true;
        });
    }

    /**
     * Runs a command that must not be refused, and repeats it while an election leaves its outcome
     * unknown. A repetition may be refused as done already, so wait for the command's effect.
     */
    public static void hasKnownOutcome(Supplier<ProgramResult> command) {
        ProgramResult ended = command.get();
        if (ended.exitCode() != OUTCOME_UNKNOWN) ended.expect(0);
        while (ended.exitCode() == OUTCOME_UNKNOWN) ended = command.get();
    }

    /**
     * Repeats a {@code kvctl member} command until it is done. A new group may get another leader
     * meanwhile, which leaves the outcome unknown. Only then may the change be refused as done.
     */
    public static void changesMembers(Supplier<ProgramResult> command) {
        var mayBeDone = new AtomicBoolean();
        holds(() -> {
            ProgramResult ended = command.get();
            if (ended.exitCode() == OUTCOME_UNKNOWN) mayBeDone.set(true);
            if (mayBeDone.get() && ended.err().contains("would change nothing")) return;
            ended.expect(0);
        });
    }

    /**
     * Repeats a command with a short timeout until it is refused with some words. A busy member may
     * answer too late, which hides the cause or the outcome. Any other result fails at once.
     */
    public static ProgramResult refused(String words, Supplier<ProgramResult> command) {
        ProgramResult last =
                get(() -> {
                    ProgramResult ended = command.get();
                    assertNotEquals(OUTCOME_UNKNOWN, ended.exitCode(), ended::toString);
                    if (ended.exitCode() == NOT_DONE)
                        assertTrue(ended.err().contains(words), ended::toString);
                    return ended;
                });
        assertNotEquals(0, last.exitCode(), last::toString);
        assertTrue(last.err().contains(words), last::toString);
        return last;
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
