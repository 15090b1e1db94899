package io.quorate.core.dynamo;

import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.NodeClock;

import java.util.Optional;

/**
 * Allocates this replica's dots (write ids). Each start of the replica begins a new series of dots,
 * an incarnation. The incarnation's number is the current second, or higher if the stored dots
 * already reach that number. So uniqueness depends on the wall clock only after a disk has lost
 * data.
 */
final class DotAllocator {

    /**
     * The start of 2025 in Unix time. Each start of a replica is numbered by the seconds since
     * then. After 2091 the numbers go up by one with each start instead.
     */
    private static final long FIRST_SECOND = 1_735_689_600;

    private static final long BY_CLOCK_MAX = Dot.INCARNATIONS - (1 << 26);

    private final RingContext ctx;
    private long incarnation;
    private DotSet issued = DotSet.NONE;

    DotAllocator(RingContext ctx) {
        this.ctx = ctx;
    }

    /** The write ids of this replica's earlier starts, which it will never issue again. */
    DotSet retiredDots() {
        renew();
        return DotSet.before(ctx.seat(), incarnation);
    }

    /** This replica's next write id; empty if it has used up all of its ids. */
    Optional<Dot> next() {
        renew();
        if (incarnation >= Dot.INCARNATIONS - 1) return Optional.empty();
        return Optional.of(
                issued.isEmpty() ? Dot.first(ctx.seat(), incarnation) : issued.last().next());
    }

    /**
     * Whether this write id cannot be issued again after a crash. A restart picks a higher series
     * of ids if the disk has an id of this series, or if the wall clock has passed the second that
     * numbers the series.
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
     * Starts a new series of write ids, unless the current series is intact: the replica's version
     * vector has exactly those ids of the series that this process issued.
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
