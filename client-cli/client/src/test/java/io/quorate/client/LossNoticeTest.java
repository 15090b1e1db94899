package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.core.Reason;
import io.quorate.v1.KvGrpc;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** The notice of a lost lock or lease, and its renewals, do not wait for the user's code. */
@Timeout(60)
final class LossNoticeTest extends ClientCases {

    private static final Bytes JOBS = Bytes.utf8("jobs");

    /** What the user's code waits for. It comes only when the test is over. */
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    @AfterEach
    void unblock() {
        end.complete(null);
    }

    private KvClient clientWith(Executor executor) {
        var client =
                KvClient.builder()
                        .endpoints(cluster.addresses())
                        .options(RequestOptions.defaults().withTimeout(Duration.ofSeconds(20)))
                        .executor(executor)
                        .build();
        opened.add(client);
        return client;
    }

    /** Waits for a stage, because waiting for the future itself needs no other thread. */
    private static void assertTold(CompletableFuture<Reason> stage) throws Exception {
        assertEquals(Reason.LEASE_NOT_FOUND, stage.get(20, TimeUnit.SECONDS));
    }

    /** Each stage ends soon, so the client sees no reason to add a thread for them. */
    @Test
    void aNoticeOvertakesTheStagesThatAreQueued() throws Exception {
        int stages = 200_000;
        KvClient client = client();
        HeldLock lock = client.locks().lock(JOBS);
        await(() -> cluster.watchCount() == 1);
        var steps = new AtomicInteger();
        var stepsBeforeNotice = lock.lost().thenApply(why -> steps.get());
        for (int i = 0; i < stages; i++) {
            client.core.loop.callbacks.execute(() -> {
                if (!stepsBeforeNotice.isDone()) LockSupport.parkNanos(1_000_000);
                steps.incrementAndGet();
            });
        }

        client.delete(lock.fence().key());

        assertTrue(stepsBeforeNotice.get() < stages - 1_000);
    }

    @Test
    void aNoticeDoesNotNeedTheUsersExecutor() throws Exception {
        KvClient client = clientWith(task -> {});
        HeldLock lock = client.locks().lock(JOBS);
        var ofLock = lock.lost().thenApply(KvException::reason);
        var ofLeadership = new Leadership(client, lock).lost().thenApply(KvException::reason);
        HeldLease lease = client.leases().hold(Duration.ofDays(1));
        var ofLease = lease.lost().thenApply(KvException::reason);

        client.delete(lock.fence().key());
        assertTold(ofLock);
        assertTold(ofLeadership);
        client.close();
        assertTold(ofLease);
    }

    @Test
    void aNoticeDoesNotWaitForTheStagesOfOtherNotices() throws Exception {
        KvClient client = clientWith(task -> {});
        var told = new CountDownLatch(20);
        List<CompletableFuture<Void>> stages = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            HeldLease lease = client.leases().hold(Duration.ofDays(1));
            stages.add(lease.lost().thenRun(told::countDown).thenRun(end::join));
        }

        client.close();

        assertTrue(told.await(20, TimeUnit.SECONDS));
        assertFalse(stages.stream().anyMatch(CompletableFuture::isDone));
    }

    /** As a pool that makes its callers wait while its queue is full. */
    @Test
    void anExecutorThatBlocksItsCallerHoldsUpNoRenewal() {
        var isBlocked = new CompletableFuture<Void>();
        KvClient client =
                clientWith(task -> {
                    isBlocked.complete(null);
                    end.join();
                });
        LeaseKeepAlive lease =
                client.await(() -> LeaseKeepAlive.granted(client, Duration.ofDays(1)));
        var _ = whileLoopIsHeld(client, () -> client.getAsync(KEY));
        isBlocked.join();
        int before = cluster.member(1).requests();

        client.execute(lease::renew);

        await(() -> cluster.member(1).requests() > before);
    }

    /** An interceptor must not block, but the holder must not work on if one does. */
    @Test
    void aNoticeComesAlthoughAnInterceptorBlocksTheEventLoop() throws Exception {
        KvClient client =
                client(
                        new ResponseInterceptor<>(
                                KvGrpc.getGetMethod(),
                                response -> {
                                    end.join();
                                    return response;
                                }));
        HeldLease lease = client.leases().hold(Duration.ofMillis(300));
        var told = lease.lost().thenApply(KvException::reason);

        var _ = client.getAsync(KEY);

        assertTold(told);
    }
}
