package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.core.Reason;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Listeners of watches, and what else of a user's code could hold up the client's own work. */
@Timeout(60)
final class ListenersTest extends ClientCases {

    private static final WatchQuery ALL = WatchQuery.key(KEY).from(1);

    private final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();

    /** Notes the revision of each update that a listener takes, and the end. */
    private WatchListener noting(Consumer<WatchUpdate> first) {
        return new WatchListener() {
            @Override
            public void updated(WatchUpdate update) {
                if (update.isMark()) return;
                first.accept(update);
                heard.add(update.revision());
            }

            @Override
            public void ended(KvException why) {
                heard.add(why);
            }
        };
    }

    private Object next() throws InterruptedException {
        return heard.poll(20, TimeUnit.SECONDS);
    }

    @Test
    void aListenerMayCallTheClient() throws InterruptedException {
        KvClient client = client();
        var watch = client.watch(ALL, noting(update -> client.get(KEY)));
        for (long revision = 1; revision <= 10; revision++) {
            client.put(KEY, VALUE);
            assertEquals(revision, next());
        }
        watch.close();
        assertEquals(Reason.CANCELLED, assertInstanceOf(KvException.class, next()).reason());
    }

    @Test
    void aListenerThatThrowsGetsTheCauseInItsLastCall() throws InterruptedException {
        KvClient client = client();
        var thrown = new IllegalStateException("on purpose");
        client.watch(
                ALL,
                noting(update -> {
                    if (update.revision() == 3) throw thrown;
                }));
        for (int i = 0; i < 10; i++) client.put(KEY, VALUE);
        assertEquals(1L, next());
        assertEquals(2L, next());
        assertSame(thrown, assertInstanceOf(KvException.class, next()).getCause());
        assertTrue(heard.isEmpty());
    }

    /** What waits for a slow listener is bounded, and all of it comes in the end. */
    @Test
    void aSlowListenerMissesNothing() throws InterruptedException {
        KvClient client = client();
        var release = new CountDownLatch(1);
        client.watch(ALL, noting(update -> await(release)));
        Bytes large = Bytes.wrap(new byte[512 << 10]);
        for (int i = 0; i < 30; i++) client.put(KEY, large);
        release.countDown();
        for (long revision = 1; revision <= 30; revision++) assertEquals(revision, next());
    }

    private static void await(CountDownLatch latch) {
        try {
            assertTrue(latch.await(40, TimeUnit.SECONDS));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** The lease is renewed three times within its time. */
    @Test
    void aStageThatBlocksLosesNoLock() {
        KvClient client = client();
        var release = new CountDownLatch(1);
        HeldLock lock = client.locks().withTtl(Duration.ofSeconds(3)).lock(Bytes.utf8("jobs"));
        var blocked =
                whileLoopIsHeld(client, () -> client.getAsync(KEY).thenRun(() -> await(release)));
        int before = cluster.member(1).requests();
        await(() -> cluster.member(1).requests() >= before + 5);
        assertTrue(lock.isHeld());
        assertFalse(lock.lost().isDone());
        assertFalse(blocked.isDone());
        release.countDown();
        lock.close();
    }

    /** Returns a subscription whose listener has one update, and nine more that wait for it. */
    private WatchSubscription withBacklog(KvClient client, CountDownLatch release) {
        var isCalled = new CountDownLatch(1);
        WatchSubscription subscription =
                client.watch(
                        ALL,
                        noting(update -> {
                            isCalled.countDown();
                            await(release);
                        }));
        await(() -> cluster.watchCount() == 1);
        // This watch shares the connection, and the member serves it after the other.
        try (Watch later = client.watch(WatchQuery.key(KEY))) {
            for (int i = 0; i < 10; i++) client.put(KEY, VALUE);
            while (later.next().revision() < 10) Thread.onSpinWait();
        }
        await(isCalled);
        return subscription;
    }

    private void assertOnlyTheEndFollowsTheFirstUpdate() throws InterruptedException {
        assertEquals(1L, next());
        assertEquals(Reason.CANCELLED, assertInstanceOf(KvException.class, next()).reason());
    }

    @Test
    void aClosedSubscriptionDropsTheUpdatesThatWait() throws InterruptedException {
        var release = new CountDownLatch(1);
        WatchSubscription subscription = withBacklog(clientOfFirstMember(), release);

        subscription.close();
        release.countDown();

        assertOnlyTheEndFollowsTheFirstUpdate();
    }

    @Test
    void aClosedClientDropsTheUpdatesThatWait() throws InterruptedException {
        var release = new CountDownLatch(1);
        KvClient client = clientOfFirstMember();
        withBacklog(client, release);

        client.close();
        release.countDown();

        assertOnlyTheEndFollowsTheFirstUpdate();
    }
}
