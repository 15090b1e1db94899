package io.quorate.core.dynamo;

import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.NodeClock;

import java.util.Optional;

/**
 * Allocates this replica's dots. An incarnation is numbered by the second in which it begins, or
 * higher if the replica knows of such an incarnation already. So the wall clock matters only to a
 * disk that has lost data.
 */
final class DotAllocator {

    /** The start of 2025. The numbers last until 2091, and then go up by one with each start. */
    private static final long FIRST_SECOND = 1_735_689_600;

    private static final long BY_CLOCK_MAX = Dot.INCARNATIONS - (1 << 26);

    private final RingContext ctx;
    private long incarnation;
    private DotSet issued = DotSet.NONE;

    DotAllocator(RingContext ctx) {
        this.ctx = ctx;
    }

    /** The dots that this serving replica will never give again. */
    DotSet retiredDots() {
        renew();
        return DotSet.before(ctx.seat(), incarnation);
    }

    /** The next dot of this serving replica, unless its seat has none left. */
    Optional<Dot> next() {
        renew();
        if (incarnation >= Dot.INCARNATIONS - 1) return Optional.empty();
        return Optional.of(
                issued.isEmpty() ? Dot.first(ctx.seat(), incarnation) : issued.last().next());
    }

    /**
     * Whether a restart would begin a later incarnation than that of a dot, and so not give it
     * again: the disk has a dot of that incarnation, or its second is over.
     */
    boolean isUniqueAfterCrash(Dot dot) {
        return byClock() > dot.incarnation()
                || ctx.buffer.durable().clock().seen().intersects(DotSet.of(dot).gapless());
    }

    private long byClock() {
        return Math.clamp(ctx.wallMillis() / 1_000 - FIRST_SECOND, 1, BY_CLOCK_MAX);
    }

    void markIssued(Dot dot) {
        issued = issued.with(dot);
    }

    /**
     * An incarnation lasts while the clock has exactly those of its dots that this process gave.
     */
    private void renew() {
        NodeClock clock = ctx.buffer.clock();
        DotSet own = DotSet.ofSeat(ctx.seat());
        DotSet current = own.without(DotSet.before(ctx.seat(), incarnation));
        if (incarnation > 0 && clock.seen().intersect(current).equals(issued)) return;
        DotSet known = clock.seen().with(clock.strays()).with(issued).intersect(own);
        incarnation =
                Math.max(byClock(), known.isEmpty() ? incarnation : known.last().incarnation() + 1);
        issued = DotSet.NONE;
    }
}
