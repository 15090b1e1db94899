package io.quorate.deploy.longlived;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.HeldLock;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.Polling;
import io.quorate.v1.WatchGrpc;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A lock has one holder. When it passes on, the old holder is told, and its fence is stale. */
final class LockSubject implements Subject {

    private final Fixture fixture;
    private final HeldLock lock;
    private final long lease;
    private final CompletableFuture<KvException> lost = new CompletableFuture<>();
    private final CompletableFuture<Optional<HeldLock>> rival;

    LockSubject(Fixture fixture) {
        this.fixture = fixture;
        lock = fixture.client().locks().withTtl(fixture.ttl()).lock(fixture.key());
        var _ = lock.lost().thenAccept(lost::complete);
        lease = fixture.other().get(lock.fence().key()).kv().map(KeyValue::lease).orElse(0L);
        rival = fixture.other().locks().withTtl(Fixture.OTHER_TTL).lockAsync(fixture.key());
        Polling.await(
                "the holder watches its key",
                () -> lost.isDone() || fixture.own().hasOpenCall(WatchGrpc.getWatchMethod()));
    }

    @Override
    public boolean uses(String address) {
        return lock.isHeld()
                && fixture.own().renewsAt(address)
                && fixture.own().hasOpenCall(WatchGrpc.getWatchMethod(), address);
    }

    @Override
    public void assertGoesOn() {
        BooleanSupplier isRenewed = fixture.own().nextRenewal(lease);
        Polling.await("its lease is renewed", () -> isRenewed.getAsBoolean() || !lock.isHeld());
        assertTrue(lock.isHeld(), lost::toString);
        putWithFence();
        assertFalse(rival.isDone(), rival::toString);

        fixture.other().delete(lock.fence().key());

        assertFails();
        assertHasEnded();
    }

    @Override
    public void assertFails() {
        Polling.await("the holder is told", lost::isDone);
        assertFalse(lock.isHeld());
    }

    @Override
    public void assertHasEnded() {
        try (HeldLock next = rival.join().orElseThrow()) {
            assertTrue(next.fence().createRevision() > lock.fence().createRevision());
            assertFalse(lock.isHeld());
            // The outcome is unknown if an election cut off the attempt before the refused one.
            KvException refused = assertThrows(KvException.class, this::putWithFence);
            assertEquals(Reason.FENCE_STALE, refused.reason());
        }
    }

    private void putWithFence() {
        KvClient other = fixture.other();
        other.with(other.options().withFence(lock.fence())).put(fixture.key(), fixture.key());
    }
}
