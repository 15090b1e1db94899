package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;

import java.util.ArrayList;
import java.util.List;

/**
 * The receiving side of hinted handoff. Fetches this replica's hints after anti-entropy, from one member at a time, and at its own pace.
 * A hint is merged like any row, so a late one revives nothing.
 */
final class HintTaking {

    /** About 4 MiB a second. */
    private static final long NANOS_PER_BYTE = 240;

    private final Site site;
    private final Merging merging;
    private final Pulling pulling;

    /** Set as long as a member's hints are being fetched. */
    private final Agenda.Timer busy;

    HintTaking(Site site, Merging merging, Pulling pulling) {
        this.site = site;
        this.merging = merging;
        this.pulling = pulling;
        this.busy = site.agenda.timer();
    }

    void offered(NodeId keeper) {
        if (site.is(Condition.SERVING) && !busy.isSet() && !pulling.isBusy())
            ask(keeper, List.of());
    }

    private void ask(NodeId keeper, List<Hint.Id> taken) {
        site.send(keeper, new Message.TakeHints(taken));
        busy.set(Site.BEAT_NANOS, () -> {});
    }

    void take(NodeId keeper, List<Hint> hints) {
        if (!site.takesRows()) return;
        List<Hint.Id> taken = new ArrayList<>();
        site.forAPage(
                hints,
                hint -> {
                    if (merging.merge(hint.key(), hint.row(), Dots.NONE)
                            != Merging.Result.TOO_LARGE) taken.add(hint.id());
                });
        long pauseNanos = NANOS_PER_BYTE * hints.stream().mapToLong(Hint::bytes).sum();
        if (taken.isEmpty()) busy.cancel();
        else site.draft.onceKept(() -> busy.set(pauseNanos, () -> ask(keeper, taken)));
    }
}
