package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.dynamo.api.Hint;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.StoreEdit;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Stores rows for unreachable replicas, and retries delivery periodically (Dynamo, 4.6). */
final class HintedHandoff {

    private static final long HINT_TTL_MILLIS = 3 * 3_600_000;

    private final RingContext ctx;
    private final WriteBuffer buffer;

    /** The hints that are being added or removed, which the store does not show yet. */
    private final Set<Hint.Id> changing = new LinkedHashSet<>();

    HintedHandoff(RingContext ctx) {
        this.ctx = ctx;
        this.buffer = ctx.buffer;
    }

    /** Stores a hint. Without space it is dropped, and anti-entropy delivers the write later. */
    void store(NodeId from, RingMessage.KeepHint request) {
        var hint = new Hint(request.hint(), request.key(), request.row(), ctx.time().wallMillis());
        if (changing.contains(hint.id()) || hint.id().seat() >= ctx.ring().seats().size()) return;
        long freeBytes = ctx.limits.hintBytesMax() - buffer.metadata().backlog().hintBytes();
        if (!ctx.acceptsEdits() || hint.bytes() > Math.min(freeBytes, RowMerger.ROW_BYTES_MAX)) {
            ctx.count(RingStatus.Count.HINTS_DROPPED);
            return;
        }
        if (ctx.stored.hint(hint.id()).isEmpty()) {
            buffer.change(
                    buffer.metadata().plusHints(1, hint.bytes()),
                    List.of(new StoreEdit.SetHint(hint)),
                    hint.bytes());
            changed(hint.id(), RingStatus.Count.HINTS_KEPT);
        }
        var ack = new RingMessage.HintKept(request.id());
        buffer.whenDurable(() -> ctx.send(from, ack));
    }

    void tick() {
        if (buffer.durable().backlog().hints() == 0) return;
        ctx.scheduleTick();
        if (countsLostHints()) buffer.change(buffer.metadata().withoutHints());
        for (NodeId replica : ctx.ring().replicas()) {
            List<Hint> first = hintsFor(replica, 1);
            if (first.isEmpty()) continue;
            ctx.send(replica, new RingMessage.HintsWait());
            if (!hasExpired(first.getFirst())) continue;
            for (Hint hint : hintsFor(replica, Integer.MAX_VALUE)) {
                if (hasExpired(hint)) drop(hint, RingStatus.Count.HINTS_DROPPED);
            }
        }
    }

    /**
     * Whether the metadata counts hints although none is stored, as after the salvage of a damaged
     * store. The member would never again report itself as settled.
     */
    private boolean countsLostHints() {
        return changing.isEmpty()
                && ctx.acceptsEdits()
                && IntStream.range(0, ctx.ring().seats().size())
                        .allMatch(seat -> ctx.stored.hints(seat, 1).isEmpty());
    }

    private boolean hasExpired(Hint hint) {
        return ctx.time().wallMillis() - hint.storedMillis() > HINT_TTL_MILLIS;
    }

    /**
     * The hints to send to a replica: those meant for that replica, or those meant for a removed
     * replica. The latter are sent because they may be the last copies of their writes.
     */
    private List<Hint> hintsFor(NodeId replica, int countMax) {
        List<Ring.Seat> seats = ctx.ring().seats();
        for (int index = 0; index < seats.size(); index++) {
            Ring.Seat seat = seats.get(index);
            if (seat.stage().isReplica() && !seat.node().equals(replica)) continue;
            List<Hint> hints = ctx.stored.hints(index, countMax);
            if (!hints.isEmpty()) return hints;
        }
        return List.of();
    }

    void deliver(NodeId to, List<Hint.Id> taken) {
        if (!ctx.acceptsEdits() || !ctx.ring().replicas().contains(to)) return;
        for (Hint.Id id : taken) {
            ctx.stored.hint(id).ifPresent(hint -> drop(hint, RingStatus.Count.HINTS_DELIVERED));
        }
        buffer.whenDurable(
                () -> ctx.send(to, new RingMessage.Hints(hintsFor(to, Integer.MAX_VALUE))));
    }

    private void drop(Hint hint, RingStatus.Count why) {
        if (changing.contains(hint.id())) return;
        buffer.change(
                buffer.metadata().plusHints(-1, -hint.bytes()),
                List.of(new StoreEdit.DropHint(hint.id())),
                0);
        changed(hint.id(), why);
    }

    private void changed(Hint.Id id, RingStatus.Count how) {
        ctx.count(how);
        changing.add(id);
        buffer.whenDurable(() -> changing.remove(id));
    }
}
