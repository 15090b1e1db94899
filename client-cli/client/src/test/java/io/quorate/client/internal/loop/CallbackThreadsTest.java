package io.quorate.client.internal.loop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** How many threads there are for users' code that blocks. */
@Timeout(60)
final class CallbackThreadsTest {

    private final Queue<Runnable> looks = new ConcurrentLinkedQueue<>();
    private final CountDownLatch release = new CountDownLatch(1);
    private final CallbackThreads threads = new CallbackThreads(looks::add);

    private CountDownLatch blocked() {
        var begun = new CountDownLatch(1);
        threads.execute(() -> {
            begun.countDown();
            await(release);
        });
        return begun;
    }

    private void look() {
        Runnable look = looks.poll();
        if (look != null) look.run();
    }

    /** However many threads are blocked, code that waits gets one more the next time. */
    @Test
    void oneCheckAddsOneThread() throws InterruptedException {
        for (int i = 0; i < 10; i++) {
            CountDownLatch begun = blocked();
            while (begun.getCount() > 0) look();
        }
        while (!looks.isEmpty()) look();
        CountDownLatch next = blocked();
        look();
        assertTrue(next.await(20, TimeUnit.SECONDS));
        release.countDown();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
