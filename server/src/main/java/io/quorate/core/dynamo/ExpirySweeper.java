package io.quorate.core.dynamo;

import io.quorate.core.dynamo.api.Expiry;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.ScanRange;
import io.quorate.core.dynamo.api.StoreEdit;

import java.util.List;
import java.util.Optional;

/**
 * Deletes expired values, in the order of the index of times to live. Reads hide them already. A
 * delete cannot be undone, so it waits until the time has surely passed.
 */
final class ExpirySweeper {

    /** Each replica waits so much longer than the one before, so that mostly one deletes. */
    private static final long STAGGER_MILLIS = 2_000;

    /** The longest sleep, because the time may jump. */
    private static final long SLEEP_MILLIS_MAX = 60_000;

    private final RingContext ctx;
    private final RowMerger merger;
    private final WriteCoordinator writes;
    private final Timers.Timer timer;

    /**
     * No entry of the index is lower; empty if it has none. So no scan meets dropped entries twice.
     */
    private Optional<Expiry> next = Optional.of(Expiry.FIRST);

    private boolean isSweeping;

    /** The first entry of this page whose delete was refused. */
    private Optional<Expiry> refused = Optional.empty();

    ExpirySweeper(RingContext ctx, RowMerger merger, WriteCoordinator writes) {
        this.ctx = ctx;
        this.merger = merger;
        this.writes = writes;
        this.timer = ctx.timers.timer();
        merger.onExpiryStored(this::rewindTo);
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
        long due =
                Math.max(
                        0,
                        ctx.time().earliestMillis()
                                - STAGGER_MILLIS * ctx.ring().replicas().indexOf(ctx.self));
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
        ctx.forAPage(
                page.stream().takeWhile(entry -> entry.millis() <= due).toList(),
                entry -> {
                    if (refused.isPresent()) return;
                    expire(entry);
                    next =
                            refused.or(
                                    () ->
                                            Optional.of(
                                                    new Expiry(
                                                            entry.millis(),
                                                            ScanRange.after(entry.key()))));
                });
    }

    /** The entry of a corrupt row outlives that row. */
    private void expire(Expiry entry) {
        if (merger.row(entry.key()).expiresMillis() == entry.millis())
            writes.expire(entry.key(), () -> refused = Optional.of(entry));
        else
            ctx.buffer.change(
                    ctx.buffer.metadata(),
                    List.of(new StoreEdit.DropExpiry(entry)),
                    entry.key().size());
    }
}
