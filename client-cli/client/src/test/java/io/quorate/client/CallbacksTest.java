package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.fake.Behaviour;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Stages that users add to futures run on an executor, and block nothing else. */
@Timeout(60)
final class CallbacksTest extends ClientCases {

    private static final int MANY = 30;

    private KvClient client(Executor executor) {
        var client = KvClient.builder().endpoints(cluster.addresses()).executor(executor).build();
        opened.add(client);
        return client;
    }

    private static <T> T ended(CompletableFuture<T> future) throws Exception {
        return future.get(20, TimeUnit.SECONDS);
    }

    /** Completes with the name of the thread on which a stage after the future runs. */
    private static CompletableFuture<String> threadAfter(CompletableFuture<?> future) {
        return future.handle((result, why) -> Thread.currentThread().getName());
    }

    @Test
    void aCancelledFutureHasNoExceptionNow() {
        UserFuture<PutResult> future =
                UserFuture.of(client().core, new CompletableFuture<PutResult>());
        assertTrue(future.cancel(false));

        assertThrowsExactly(IllegalStateException.class, future::exceptionNow);
    }

    @Test
    void theCauseOfACancellationNamesTheOutcome() {
        KvClient client = client();
        Pipeline pipeline = client.pipeline();
        assertCancelled(Outcome.UNKNOWN, client, () -> client.putAsync(KEY, VALUE));
        assertCancelled(Outcome.UNKNOWN, client, () -> pipeline.put(KEY, VALUE));
        assertCancelled(Outcome.NOT_DONE, client, () -> client.getAsync(KEY));
        assertCancelled(Outcome.NOT_DONE, client, () -> client.session().getAsync(KEY));
        assertCancelled(Outcome.NOT_DONE, client, () -> client.rangeAsync(RangeQuery.prefix(KEY)));
        assertCancelled(Outcome.NOT_DONE, client, () -> pipeline.get(KEY));
    }

    private static void assertCancelled(
            Outcome outcome, KvClient client, Supplier<CompletableFuture<?>> call) {
        CompletableFuture<?> future =
                whileLoopIsHeld(
                        client,
                        () -> {
                            CompletableFuture<?> made = call.get();
                            assertTrue(made.cancel(false));
                            return made;
                        });
        assertTrue(future.isCancelled());
        List<Throwable> seen =
                List.of(
                        assertThrows(CancellationException.class, future::join),
                        assertThrows(CancellationException.class, future::get),
                        assertThrows(CancellationException.class, () -> future.getNow(null)),
                        future.handle((result, why) -> why).join());
        for (Throwable each : seen) {
            KvException cause = assertInstanceOf(KvException.class, each.getCause());
            assertEquals(outcome, cause.outcome());
            assertEquals(Reason.CANCELLED, cause.reason());
        }
    }

    @Test
    void aStageMayWaitForAnotherCall() throws Exception {
        KvClient client = client();
        client.put(KEY, VALUE);
        var nested = client.getAsync(KEY).thenApply(first -> client.getAsync(KEY).join());
        assertEquals(VALUE, ended(nested).kv().orElseThrow().value());
        var blocking = client.getAsync(KEY).thenApply(first -> client.get(KEY));
        assertEquals(VALUE, ended(blocking).kv().orElseThrow().value());
    }

    /** Each stage needs another to run, more of them than there are processors. */
    @Test
    void stagesMayWaitForOtherStages() throws Exception {
        KvClient client = client();
        var release = new CountDownLatch(MANY);
        Runnable meet =
                () -> {
                    release.countDown();
                    await(release);
                };
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            all.add(whileLoopIsHeld(client, () -> client.getAsync(KEY).thenRun(meet)));
        }
        ended(CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)));
    }

    /** Closing ends the calls, and their stages run when the event loop has ended. */
    @Test
    void stagesMayWaitForOtherStagesWhenTheClientIsClosed() throws Exception {
        for (int round = 1; round <= 20; round++) {
            KvClient client = clientOfFirstMember();
            var release = new CountDownLatch(2);
            List<CompletableFuture<Void>> both = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                cluster.member(1).script(new Behaviour.ServeAndStaySilent());
                both.add(
                        client.getAsync(KEY)
                                .handle((found, why) -> {
                                    release.countDown();
                                    await(release);
                                    return null;
                                }));
            }
            while (cluster.member(1).requests() < 2 * round) Thread.onSpinWait();
            client.close();
            ended(CompletableFuture.allOf(both.toArray(CompletableFuture[]::new)));
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            assertTrue(latch.await(20, TimeUnit.SECONDS));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void aStageThatBlocksHoldsUpNoCallAndNoTimeOut() throws Exception {
        KvClient client = client();
        var release = new CountDownLatch(1);
        var blocked =
                whileLoopIsHeld(client, () -> client.getAsync(KEY).thenRun(() -> await(release)));
        client.put(KEY, VALUE);
        cluster.close();
        KvClient hasty = withTimeout(client, Duration.ofMillis(300));
        assertThrows(KvException.class, () -> hasty.put(KEY, VALUE));
        assertFalse(blocked.isDone());
        release.countDown();
        ended(blocked);
    }

    @Test
    void stagesRunOnTheExecutorThatIsSet() throws Exception {
        var named = Executors.newSingleThreadExecutor(task -> new Thread(task, "mine"));
        try {
            KvClient client = client(named);
            var gate = new CompletableFuture<Void>();
            named.execute(gate::join);
            var direct = threadAfter(client.getAsync(KEY));
            var all = threadAfter(CompletableFuture.allOf(client.putAsync(KEY, VALUE)));
            var started = CompletableFuture.completedFuture(KEY);
            var composed = threadAfter(started.thenCompose(client::getAsync));
            var raced = threadAfter(CompletableFuture.anyOf(client.deleteAsync(KEY)));
            gate.complete(null);
            for (var each : List.of(direct, all, composed, raced)) {
                assertEquals("mine", ended(each));
            }
        } finally {
            named.shutdown();
        }
    }

    @Test
    void waitingForACallDoesNotNeedTheExecutor() throws Exception {
        KvClient client = client(task -> {});
        client.put(KEY, VALUE);
        assertEquals(VALUE, client.getAsync(KEY).join().kv().orElseThrow().value());
        assertEquals(VALUE, client.getAsync(KEY).get().kv().orElseThrow().value());
        assertEquals(VALUE, ended(client.getAsync(KEY)).kv().orElseThrow().value());
    }

    @Test
    void anyCompletionWakesAWaiter() {
        KvClient client = client(task -> {});
        cluster.member(1).script(new Behaviour.ServeAndStaySilent());
        var silent = client.getAsync(KEY).completeOnTimeout(null, 50, TimeUnit.MILLISECONDS);
        assertEquals(null, silent.join());
    }

    /** As an executor that is full or shut down, or lets the caller do the work. */
    @Test
    void anExecutorThatLeavesTheWorkToItsCallerDoesNotBringItToTheEventLoop() throws Exception {
        Executor full =
                task -> {
                    throw new RejectedExecutionException();
                };
        for (Executor executor : List.of(full, (Executor) Runnable::run)) {
            KvClient client = client(executor);
            var gets = IntStream.range(0, 100).mapToObj(i -> client.getAsync(KEY)).toList();
            for (var get : gets) ended(get.thenApply(first -> client.get(KEY)));
        }
    }

    @Test
    void waitingOnTheEventLoopIsRefusedAndDoesNotHangIt() throws Exception {
        KvClient client = client();
        var seen = new LinkedBlockingQueue<Throwable>();
        client.execute(() ->
                seen.add(
                        assertThrows(
                                IllegalStateException.class, () -> client.getAsync(KEY).join())));
        assertTrue(seen.poll(20, TimeUnit.SECONDS).getMessage().contains("event loop"));
        client.put(KEY, VALUE);
    }

    @Test
    void aCompletionThatThrowsHoldsUpNoOtherCall() throws Exception {
        KvClient client = client();
        Completion<PutResult> broken =
                new Completion<>() {
                    @Override
                    public void succeeded(PutResult result) {
                        throw new IllegalStateException("on purpose");
                    }

                    @Override
                    public void failed(KvException why) {
                        throw new IllegalStateException("on purpose", why);
                    }
                };
        List<CompletableFuture<PutResult>> puts = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            client.put(KEY, VALUE, broken);
            puts.add(client.putAsync(KEY, VALUE));
        }
        for (var put : puts) ended(put);
    }

    @Test
    void threadsEndWithTheClient() throws Exception {
        KvClient client = client();
        var thread =
                whileLoopIsHeld(
                        client,
                        () -> client.getAsync(KEY).thenApply(found -> Thread.currentThread()));
        Thread itsThread = ended(thread);
        client.close();
        itsThread.join(20_000);
        assertFalse(itsThread.isAlive());
    }

    /** The executors of an application server throw this once they are stopped. */
    @Test
    void aListenerIsNotifiedAlthoughTheExecutorThrows() throws InterruptedException {
        Executor stopped =
                task -> {
                    throw new IllegalStateException("stopped");
                };
        try (var client =
                KvClient.builder().endpoints(cluster.addresses()).executor(stopped).build()) {
            var reader = FlowReader.of(client.watchPublisher(WatchQuery.key(KEY)));
            assertInstanceOf(WatchUpdate.class, reader.requested());
        }
    }
}
