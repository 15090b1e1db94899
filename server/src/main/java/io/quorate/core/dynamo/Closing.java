package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Ring;

import java.util.List;
import java.util.stream.Stream;

/**
 * Closes the gaps that past incarnations and former replicas leave in the clock, so that it keeps one run
 * for each seat. A write in a closed gap would count as deleted. So every member must have said,
 * for several ticks in a row, that it has none.
 */
final class Closing {

    /** Longer than any request keeps a row in memory. */
    private static final int QUIET_BEATS = 6;

    private final Site site;
    private final Merging merging;
    private final Comparing comparing;
    private final Lives lives;
    private Dots gaps = Dots.NONE;
    private int quietBeats;

    Closing(Site site, Merging merging, Comparing comparing, Lives lives) {
        this.site = site;
        this.merging = merging;
        this.comparing = comparing;
        this.lives = lives;
    }

    /** The members whose reports it waits for. */
    List<NodeId> witnesses() {
        if (gaps.isEmpty()) return List.of();
        return Stream.concat(site.peers().stream(), outsiders().stream()).toList();
    }

    private List<NodeId> outsiders() {
        return site.neighbours.outside(site.ring());
    }

    void beat() {
        Dots before = gaps;
        gaps = site.is(Condition.SERVING) ? past().without(site.draft.clock().seen()) : Dots.NONE;
        if (gaps.isEmpty()) return;
        site.stir();
        quietBeats = before.covers(gaps) && nobodyHasAny() ? quietBeats + 1 : 0;
        if (quietBeats >= QUIET_BEATS) merging.setClock(site.draft.clock().closing(gaps));
    }

    private Dots past() {
        Dots past = lives.past();
        for (int seat = 0; seat < site.ring().seats().size(); seat++) {
            if (site.ring().stage(seat) == Ring.Stage.GONE) past = past.with(Dots.ofSeat(seat));
        }
        return past;
    }

    private boolean nobodyHasAny() {
        return comparing.own(site.self).isCalm()
                && site.draft.clock().strays().isEmpty()
                && witnesses().stream().allMatch(member -> comparing.silentBeats(member) == 0)
                && comparing.all(site.peers(), its -> its.isCalm() && !its.seen().meets(gaps))
                && comparing.all(outsiders(), Report::isSettled);
    }
}
