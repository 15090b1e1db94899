package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;

import java.util.List;

/** Proposes the next step of a ring's membership change to the directory, at each tick until it is made. */
final class Moving {

    /** A removed member that is silent for so many ticks is given up, with what only it has. */
    private static final int SILENT_BEATS_MAX = 4;

    private final Site site;
    private final Comparing comparing;
    private final Joining joining;

    Moving(Site site, Comparing comparing, Joining joining) {
        this.site = site;
        this.comparing = comparing;
        this.joining = joining;
    }

    void look() {
        Ring ring = site.ring();
        propose(new RingChange.Follow());
        if (site.is(Condition.SERVING)) propose(new RingChange.Joined(site.seat()));
        if (!ring.replicas().contains(site.self)) return;
        for (NodeId leaver : ring.at(Ring.Stage.LEAVING)) {
            if (hasHandedOver(leaver) || isGivenUp(leaver)) {
                propose(new RingChange.Left(ring.seatOf(leaver).orElseThrow()));
            }
        }
    }

    private boolean hasHandedOver(NodeId leaver) {
        Dots seen = site.draft.shown().clock().seen();
        return site.is(Condition.SERVING)
                && site.ring().at(Ring.Stage.NEW).isEmpty()
                && comparing.all(List.of(leaver), its -> seen.covers(its.seen()));
    }

    /**
     * A replica without the data gives nobody up: the keyspace would come back empty. Only the
     * operator may decide that.
     */
    private boolean isGivenUp(NodeId leaver) {
        return joining.hasData() && comparing.silentBeats(leaver) >= SILENT_BEATS_MAX;
    }

    private void propose(RingChange change) {
        if (!site.ring().isChangedBy(change, site.neighbours.members())) return;
        site.emit(new RingEffect.Propose(change));
        site.stir();
    }
}
