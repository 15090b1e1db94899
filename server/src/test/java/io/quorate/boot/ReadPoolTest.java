package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.InvariantViolation;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

class ReadPoolTest {

    @Test
    void whatATaskThrowsIsFatal() throws Exception {
        var fatal = new CompletableFuture<Throwable>();
        var damaged = new InvariantViolation("a read of the store failed: Corruption");
        try (var pool = ReadPool.start(() -> false, fatal::complete)) {
            pool.execute(() -> {
                throw damaged;
            });
            assertSame(damaged, fatal.get(60, TimeUnit.SECONDS));
        }
    }

    /** A slow read may end after the loop that would have sent its response. */
    @Test
    void aResponseRejectedByTheStoppedLoopIsNotFatal() throws Exception {
        var fatal = new CompletableFuture<Throwable>();
        var damaged = new InvariantViolation("a read of the store failed: Corruption");
        var isLookedAt = new CountDownLatch(1);
        BooleanSupplier isStopping =
                () -> {
                    isLookedAt.countDown();
                    return true;
                };
        try (var pool = ReadPool.start(isStopping, fatal::complete)) {
            pool.execute(() -> {
                throw new RejectedExecutionException("event executor terminated");
            });
            assertTrue(isLookedAt.await(60, TimeUnit.SECONDS));
            pool.execute(() -> {
                throw damaged;
            });
            assertSame(damaged, fatal.get(60, TimeUnit.SECONDS));
        }
    }
}
