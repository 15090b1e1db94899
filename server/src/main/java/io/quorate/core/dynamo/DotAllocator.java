package io.quorate.core.dynamo;

import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.NodeClock;

import java.util.Optional;

/**
 * Allocates this replica's dots (write ids). Each start of the replica is an incarnation. Its
 * number is the second at which it starts, or higher if the replica already knows of an incarnation
 * that high. So uniqueness depends on the wall clock only after a disk has lost data.
 */
final class DotAllocator {

    /**
     * Incarnation numbers count seconds from here, the start of 2025. After 2091 they go up by one
     * with each start.
     */
    private static final long FIRST_SECOND = 1_735_689_600;

    private static final long BY_CLOCK_MAX = Dot.INCARNATIONS - (1 << 26);

    private final RingContext ctx;
    private long incarnation;
    private DotSet issued = DotSet.NONE;

    DotAllocator(RingContext ctx) {
        this.ctx = ctx;
    }

    /** The dots of this replica's earlier incarnations, which it will never issue again. */
    DotSet retiredDots() {
        renew();
        return DotSet.before(ctx.seat(), incarnation);
    }

    /**
     * The next dot of this serving replica; empty if its seat (replica slot) has used up all dots.
     */
    Optional<Dot> next() {
        renew();
        if (incarnation >= Dot.INCARNATIONS - 1) return Optional.empty();
        return Optional.of(
                issued.isEmpty() ? Dot.first(ctx.seat(), incarnation) : issued.last().next());
    }

    /**
     * Whether a restart cannot issue this dot again. That holds once the disk has a dot of the same
     * incarnation, or the wall clock has passed the incarnation's second.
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
     * Starts a new incarnation (series of dots), unless the current one is intact: the replica's
     * clock holds exactly those of its dots that this process issued.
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
