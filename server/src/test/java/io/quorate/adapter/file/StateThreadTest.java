package io.quorate.adapter.file;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.replica.storage.MemoryStates;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateKind;
import io.quorate.replica.storage.StateWorker;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;

/** A node is told to stop while its state is copied, or a snapshot is read through. */
class StateThreadTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch mayEnd = new CountDownLatch(1);
    private final StateThread states;

    StateThreadTest() throws IOException {
        var disk = new MemoryStates(1);
        states =
                new StateThread(
                        StateDirectories.open(disk, disk, StateKind.KEY_VALUE),
                        _ -> {},
                        failures::add);
    }

    /** A long task whose caller is gone when it ends. */
    private void beginSomethingLong() throws InterruptedException {
        states.work()
                .submit(
                        _ -> {
                            begun.countDown();
                            awaitEnd();
                            return "done";
                        },
                        _ -> {
                            throw new RejectedExecutionException("the loop has ended");
                        });
        begun.await();
    }

    private void awaitEnd() {
        try {
            mayEnd.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aResponseWithoutAReceiverIsNoFailure() throws Exception {
        beginSomethingLong();
        states.stop();
        mayEnd.countDown();
        assertTrue(states.hasEndedWithin(LONG));
        assertEquals(0, failures.size(), failures::toString);
    }

    @Test
    void whatHasNotBegunIsLeftUndone() throws Exception {
        beginSomethingLong();
        states.work().submit(_ -> failures.add(new AssertionError("it began")), _ -> {});
        states.stop();
        mayEnd.countDown();
        assertTrue(states.hasEndedWithin(LONG));
        assertEquals(0, failures.size(), failures::toString);
    }

    /** Ten GiB take longer to read than anybody waits for a process to stop. */
    @Test
    void aStopDoesNotWaitForAllThatIsUnderWay() throws Exception {
        beginSomethingLong();
        assertFalse(states.hasEndedWithin(Duration.ZERO));
        mayEnd.countDown();
        assertTrue(states.hasEndedWithin(LONG));
    }

    @Test
    void aFailedDiskIsReportedAndTheRestIsNotLost() {
        var failed = new IOException("Input/output error");
        states.post(
                StateWorker.Cost.BLOCK,
                () -> {
                    throw failed;
                });
        states.post(
                StateWorker.Cost.BLOCK,
                () -> {
                    throw new RejectedExecutionException("nobody stops");
                });
        var responses = new LinkedBlockingQueue<Optional<String>>();
        states.work()
                .submit(
                        _ -> {
                            throw failed;
                        },
                        responses::add);
        states.work().submit(_ -> "done", responses::add);
        assertEquals(Optional.empty(), assertDoesNotThrow(responses::take));
        assertEquals(Optional.of("done"), assertDoesNotThrow(responses::take));
        assertSame(failed, failures.poll());
        assertInstanceOf(RejectedExecutionException.class, failures.poll());
        assertTrue(states.hasEndedWithin(LONG));
    }
}
