package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.Hint;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;

import java.util.ArrayList;
import java.util.List;

/**
 * The receiving side of hinted handoff. After anti-entropy, fetches the writes (hints) that other
 * members kept for this replica, from one member at a time and at a limited rate. A hint is merged
 * like any row, so a late hint cannot resurrect a deleted value.
 */
final class HintReplay {

    /** Throttles the replay of hints to about 4 MiB a second. */
    private static final long NANOS_PER_BYTE = 240;

    private final RingContext ctx;
    private final DeltaSync deltaSync;

    /** Pending while this replica fetches hints from a peer. Keeps a second fetch from starting. */
    private final Timers.Timer busy;

    HintReplay(RingContext ctx, DeltaSync deltaSync) {
        this.ctx = ctx;
        this.deltaSync = deltaSync;
        this.busy = ctx.timers.timer();
    }

    void onHintsOffered(NodeId hintHolder) {
        if (ctx.is(ReplicaCondition.SERVING) && !busy.isSet() && !deltaSync.isBusy())
            requestHints(hintHolder, List.of());
    }

    private void requestHints(NodeId hintHolder, List<Hint.Id> taken) {
        ctx.send(hintHolder, new RingMessage.TakeHints(taken));
        busy.set(RingContext.TICK_NANOS, () -> {});
    }

    void onHints(NodeId hintHolder, List<Hint> hints) {
        if (!ctx.acceptsRows()) return;
        List<Hint.Id> taken = new ArrayList<>();
        ctx.forAPage(
                hints,
                hint -> {
                    if (ctx.merger.merge(hint.key(), hint.row(), DotSet.NONE)
                            != RowMerger.Result.TOO_LARGE) taken.add(hint.id());
                });
        long pauseNanos = NANOS_PER_BYTE * hints.stream().mapToLong(Hint::bytes).sum();
        if (taken.isEmpty()) busy.cancel();
        else
            ctx.buffer.whenDurable(
                    () -> busy.set(pauseNanos, () -> requestHints(hintHolder, taken)));
    }
}
