package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.dynamo.api.Expiry;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.StoreEdit;

import java.util.List;
import java.util.Optional;

/**
 * Deletes expired values, earliest first; reads already hide them. A delete cannot be undone, so it
 * waits until most members' clocks have certainly passed the expiry time.
 */
final class ExpirySweeper {

    /** Each replica sweeps this much later than the previous one, to avoid duplicate deletes. */
    private static final long STAGGER_MILLIS = 2_000;

    /** The longest sleep between sweeps. It is bounded because the wall clock may jump. */
    private static final long SLEEP_MILLIS_MAX = 60_000;

    private final RingContext ctx;
    private final WriteCoordinator writes;
    private final Timers.Timer timer;

    /** Where the next scan of the expiry index starts; empty if the index has no entries. */
    private Optional<Expiry> next = Optional.of(Expiry.FIRST);

    private boolean isSweeping;

    /** The first expired key of the current page whose delete was refused, and must be retried. */
    private Optional<Expiry> refused = Optional.empty();

    ExpirySweeper(RingContext ctx, WriteCoordinator writes) {
        this.ctx = ctx;
        this.writes = writes;
        this.timer = ctx.timers.timer();
        ctx.merger.onExpiryStored(this::rewindTo);
    }

    private void rewindTo(Expiry entry) {
        if (next.isEmpty() || entry.compareTo(next.get()) < 0) next = Optional.of(entry);
    }

    void tick() {
        if (!isSweeping) sweep();
    }

    private void sweep() {
        timer.cancel();
        isSweeping = false;
        if (next.isEmpty() || !ctx.is(ReplicaCondition.SERVING)) return;
        long staggerMillis = STAGGER_MILLIS * ctx.ring().replicas().indexOf(ctx.self);
        long due = Math.max(0, ctx.time().earliestMillis() - staggerMillis);
        refused = Optional.empty();
        if (next.get().millis() <= due) sweepPage(due);
        if (next.isEmpty()) return;
        if (refused.isPresent()) {
            ctx.scheduleTick();
        } else if (next.get().millis() <= due) {
            isSweeping = true;
            ctx.buffer.whenDurable(() -> timer.set(RingContext.PAUSE_NANOS, this::sweep));
        } else {
            long millis = Math.min(next.get().millis() - due, SLEEP_MILLIS_MAX);
            timer.set(Math.max(RingContext.TICK_NANOS, millis * 1_000_000), this::sweep);
        }
    }

    private void sweepPage(long due) {
        List<Expiry> page = ctx.stored.expiries(next.orElseThrow());
        next = page.stream().findFirst();
        ctx.forAPage(page.stream().takeWhile(it -> it.millis() <= due).toList(), this::expire);
    }

    /**
     * Expires the values of the row that an entry of the expiry index names. If the entry does not
     * match the row, as after corruption, only drops the entry.
     */
    private void expire(Expiry entry) {
        if (refused.isPresent()) return;
        Bytes key = entry.key();
        if (ctx.merger.row(key).expiresMillis() == entry.millis())
            writes.expire(key, () -> refused = Optional.of(entry));
        else ctx.buffer.edit(new StoreEdit.DropExpiry(entry), key.size());
        next = Optional.of(refused.orElse(new Expiry(entry.millis(), key.successor())));
    }
}
