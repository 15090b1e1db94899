package io.quorate.core.dynamo;

import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;

import java.util.Optional;

/**
 * Allocates this replica's dots. An incarnation is numbered by the second in which it begins, or higher if the
 * replica knows of such an incarnation already. So the wall clock matters only to a disk that has lost data.
 */
final class Lives {

    /** The start of 2025. The numbers last until 2091, and then go up by one with each start. */
    private static final long FIRST_SECOND = 1_735_689_600;

    private static final long BY_CLOCK_MAX = Dot.LIVES - (1 << 26);

    private final Site site;
    private long life;
    private Dots given = Dots.NONE;

    Lives(Site site) {
        this.site = site;
    }

    /** The dots that this serving replica will never give again. */
    Dots past() {
        renew();
        return Dots.before(site.seat(), life);
    }

    /** The next dot of this serving replica, unless its seat has none left. */
    Optional<Dot> next() {
        renew();
        if (life >= Dot.LIVES - 1) return Optional.empty();
        return Optional.of(given.isEmpty() ? Dot.first(site.seat(), life) : given.last().next());
    }

    /**
     * Whether a restart would begin a later incarnation than that of a dot, and so not give it again: the
     * disk has a dot of that incarnation, or its second is over.
     */
    boolean outlastsACrash(Dot dot) {
        return byClock() > dot.life()
                || site.draft.shown().clock().seen().meets(Dots.of(dot).gapless());
    }

    private long byClock() {
        return Math.clamp(site.wallMillis() / 1_000 - FIRST_SECOND, 1, BY_CLOCK_MAX);
    }

    void gave(Dot dot) {
        given = given.with(dot);
    }

    /** An incarnation lasts while the clock has exactly those of its dots that this process gave. */
    private void renew() {
        Clock clock = site.draft.clock();
        Dots own = Dots.ofSeat(site.seat());
        Dots current = own.without(Dots.before(site.seat(), life));
        if (life > 0 && clock.seen().within(current).equals(given)) return;
        Dots known = clock.seen().with(clock.strays()).with(given).within(own);
        life = Math.max(byClock(), known.isEmpty() ? life : known.last().life() + 1);
        given = Dots.NONE;
    }
}
