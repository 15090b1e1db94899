package io.quorate.boot;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Threads for work that would block the loop: ranges, reads of the past, and pages of watches. An
 * unexpected failure there, such as a corrupt block, ends the process as it would on the loop,
 * because its callers would otherwise wait for ever.
 */
final class Pool {

    private static final int THREADS = 2;

    private Pool() {}

    /**
     * Starts the threads.
     *
     * @param isStopping whether the loop, which takes the responses, has ended or is about to
     * @param fatal learns of what a task throws; it must end the process
     */
    static ExecutorService start(BooleanSupplier isStopping, Consumer<Throwable> fatal) {
        return Executors.newFixedThreadPool(
                THREADS,
                Thread.ofPlatform()
                        .name("pool-", 1)
                        .uncaughtExceptionHandler(
                                (_, broken) -> {
                                    if (!isUnheard(broken, isStopping)) fatal.accept(broken);
                                })
                        .factory());
    }

    /** Whether a task only failed to deliver its response, because the loop had ended. */
    private static boolean isUnheard(Throwable broken, BooleanSupplier isStopping) {
        return broken instanceof RejectedExecutionException && isStopping.getAsBoolean();
    }
}
